using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>
/// Plans a pull request that upgrades a followed <see cref="StackRelease"/>. The plan runs in the operator's pod, so it uses the image's
/// Helm, and the chart's permissions and security context.
/// </summary>
internal static class HelmPlanScenario
{
    private const string Branch = "upgrade-chart";
    private const string ReleaseFile = "apps/release.yaml";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task RunAsync(ClusterRun run)
    {
        await OperatorChart.EnableHelmAsync();
        await CommitReleaseAsync(run.Clone);
        await run.Clone.BranchAsync(Branch, Token);
        await run.Clone.ReplaceAsync("stack/Chart.yaml", "version: 1.0.0", "version: 2.0.0", Token);
        await run.Clone.ReplaceAsync(ReleaseFile, "\"retention\":\"10d\"", "\"retention\":\"4d\"", Token);
        await run.Clone.PushAsync("Upgrade the chart", Token);
        await run.Clone.SwitchAsync("main", Token);

        var plan = await ProgramRun.RunAsync(
            KubectlCommand(OperatorChart.CreateExecArguments("plan", "--revision", $"refs/heads/{Branch}")),
            null,
            Token
        );

        ClusterRun.Log(plan.Output + plan.Error);
        Assert.Contains("1.0.0 → 2.0.0", plan.Output);
        Assert.Contains("to 4d", plan.Output);
        Assert.Contains("Needs approval: reducing the retention", plan.Output);
        Assert.Equal(4, plan.ExitCode);
    }

    /// <summary>Describes the installed release as Flux would deploy it, with the chart in the repository.</summary>
    private static async Task CommitReleaseAsync(DesiredStateClone clone)
    {
        var values = await HelmAsync("get", "values", StackRelease.Name, "-n", StackRelease.Namespace, "-o", "json");
        await ProgramRun.OutputAsync(["cp", "-r", StackRelease.Chart, "stack"], clone.Folder, Token);
        Directory.CreateDirectory(Path.Combine(clone.Folder, "apps"));
        await File.WriteAllTextAsync(
            Path.Combine(clone.Folder, ReleaseFile),
            $$"""
            apiVersion: helm.toolkit.fluxcd.io/v2
            kind: HelmRelease
            metadata: {name: {{StackRelease.Name}}, namespace: {{StackRelease.Namespace}} }
            spec:
              interval: 1h
              chart:
                spec: {chart: ./stack, sourceRef: {kind: GitRepository, name: flux-system, namespace: flux-system} }
              values: {{values}}
            """,
            Token
        );
        await clone.PushAsync("Add the release", Token);
    }
}
