using GitOpsOperator.Demo.Environments;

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
        var title = $"Scale orders from {from} to {to}";
        var proposed = await context.Clone.PushAsync(title, cancellationToken);
        if (context.Gitea is { } gitea)
        {
            await ReviewAndMergeAsync(context, gitea, title, proposed, cancellationToken);
            await context.ConvergedAsync(proposed, to, cancellationToken);
            return;
        }

        await context.ShowBranchPlanAsync(Branch, cancellationToken);

        context.Terminal.Print("The reviewer approves the change and merges the branch.");
        await context.Clone.MergeAsync(Branch, cancellationToken);

        // The status names the commit that last changed the manifest. This is the branch's commit, not the merge commit.
        await context.ConvergedAsync(proposed, to, cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
    }

    private static async Task ReviewAndMergeAsync(
        DemoContext context,
        LocalGitea gitea,
        string title,
        string head,
        CancellationToken cancellationToken
    )
    {
        async Task ShowStatusAsync(string commit, string name) =>
            context.Terminal.Good($"{name}: {await gitea.UntilStatusAsync(commit, name, "success", cancellationToken)}");

        var number = await gitea.OpenPullAsync(Branch, title, LocalGitea.Owner, cancellationToken);
        context.Terminal.Print($"Opened {gitea.WebUrl}/pulls/{number}. The operator sets its check and posts the plan:");
        await ShowStatusAsync(head, "gitops-operator/default/clusters");
        context.Terminal.QuoteMarkdown($"{gitea.ListOperatorComments(number).Single()["body"]}");
        context.Terminal.Print("The reviewer merges the pull request. The merge commit's status is pending until the rollout ends.");
        await ShowStatusAsync(await gitea.MergeAsync(number, "merge", cancellationToken), "gitops-rollout/default/clusters");
        await context.Clone.PullMainAsync(cancellationToken);
    }
}
