namespace GitOpsOperator.Demo.Steps;

/// <summary>Commits an invalid manifest. The operator reports the error's location and leaves the live cluster unchanged.</summary>
internal static class InvalidManifestStep
{
    public static async Task RunAsync(DemoContext context, CancellationToken cancellationToken)
    {
        await context.Clone.ReplaceAsync(DemoContext.File, "size: 3", "size: 0", cancellationToken);
        context.Terminal.Diff(await context.Clone.DiffAsync(cancellationToken));
        await context.ShowPlanAsync(cancellationToken);
        await context.Clone.PushAsync("Scale orders to 0", cancellationToken);
        var refused = await context.StatusUntilAsync(
            "the validation error with its rule, file and line",
            status => status.Findings.Any(finding => finding.StartsWith($"{DemoContext.File}:", StringComparison.Ordinal)),
            cancellationToken
        );
        foreach (var finding in refused.Findings)
        {
            context.Terminal.Quote(finding);
        }

        if (refused.HealthyVoters != 3)
        {
            throw new DemoFailedException(
                $"The cluster changed unexpectedly: expected 3 healthy voting members, got {refused.HealthyVoters}"
            );
        }

        await context.AsPlannedAsync(cancellationToken);
        context.Terminal.Good("the cluster still has 3 healthy voting members. The next commit corrects the manifest:");
        await context.Clone.ReplaceAsync(DemoContext.File, "size: 0", "size: 3", cancellationToken);
        await context.ShowPlanAsync(cancellationToken);
        var commit = await context.Clone.PushAsync("Scale orders back to 3", cancellationToken);
        await context.ConvergedAsync(commit, 3, cancellationToken);
        await context.AsPlannedAsync(cancellationToken);
    }
}
