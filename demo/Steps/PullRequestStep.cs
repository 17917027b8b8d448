namespace GitOpsOperator.Demo.Steps;

/// <summary>Changes the cluster size on a branch, shows the plan that a reviewer would see, and merges the branch.</summary>
internal static class PullRequestStep
{
    private const string Branch = "another-size";

    public static async Task RunAsync(DemoContext context, int from, int to, CancellationToken cancellationToken)
    {
        await context.Clone.BranchAsync(Branch, cancellationToken);
        await context.Clone.ReplaceAsync(DemoContext.File, $"size: {from}", $"size: {to}", cancellationToken);
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
        var proposed = await context.Clone.PushAsync($"Scale orders from {from} to {to}", cancellationToken);
        await context.ShowBranchPlanAsync(Branch, cancellationToken);

        context.Terminal.Print("The reviewer approves the change and merges the branch.");
        await context.Clone.MergeAsync(Branch, cancellationToken);

        // The status names the commit that last changed the manifest. This is the branch's commit, not the merge commit.
        await context.ConvergedAsync(proposed, to, cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
    }
}
