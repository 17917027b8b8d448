using GitOpsOperator.EndToEnd.Tests.Installation;
using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>Runs the steps of the quick start that need no repository.</summary>
internal static class QuickStartScenario
{
    private const int LastStep = 4;
    private const string Objects = "statefulsets,pods,pvc,services,configmaps,secrets,poddisruptionbudgets,networkpolicies";
    private const string Selector = "app.kubernetes.io/instance=orders";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task RunAsync()
    {
        string[] existing =
        [
            .. await ListAsync("get", "namespace", OperatorAccess.Namespace, "--ignore-not-found", "-o", "name"),
            .. await ListAsync("get", Objects, "-l", Selector, "-o", "name"),
        ];
        Assert.True(existing.Length == 0, $"cannot run the test, because it would delete {string.Join(", ", existing)}. Use a new cluster");
        var home = Directory.CreateTempSubdirectory("quick-start-").FullName;
        RunFolderCleanupAttribute.Schedule(home);

        // The page uses the chart's default image, which the caller of the tests can replace.
        var script = $$"""
            exec 2>&1
            export KUBECONFIG='{{Kubeconfig}}'
            helm() { command helm "$@" {{string.Join(' ', OperatorChart.Select(OperatorImage))}}; }
            {{QuickStartPage.WriteScript(home, LastStep)}}
            """;
        var output = await ProgramRun.OutputAsync(["bash", "-c", script], null, Token);

        ClusterRun.Log(output);
        QuickStartPage.AssertSampleOutput(output, LastStep);
        var members = await KubectlAsync("exec", "orders-0-0", "--", "etcdctl", "member", "list");
        Assert.Equal(5, members.AsSpan().Count(", started, "));
        ClusterRun.Log(await OperatorChart.CheckAsync());
        await ClearAsync();
    }

    private static async Task ClearAsync()
    {
        await KubectlAsync("delete", "etcdcluster/orders");
        await KubectlAsync("wait", "--for=delete", "pods", "-l", Selector, WaitLimit);
        Assert.Equal(5, (await ListAsync("get", "pvc", "-l", $"{Selector},gitops-operator.dev/member", "-o", "name")).Length);
        await OperatorChart.UninstallAsync();
        await KubectlAsync("delete", Objects, "-l", Selector, WaitLimit);
        await KubectlAsync("delete", $"namespace/{OperatorAccess.Namespace}", "crd/etcdclusters.gitops-operator.dev", WaitLimit);
    }
}
