using System.Diagnostics;
using GitOpsOperator.EndToEnd.Tests.Prometheus;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>
/// Runs commands as a user on a laptop or a hosted CI runner would, with a kubeconfig and the manifests but without access to the pod
/// network. The tests compare the output with the operator's subsequent actions.
/// </summary>
public sealed class OutsideTests
{
    private const string Etcd = "etcd/orders";
    private const string Prometheus = "prometheus/main";

    private static readonly string[] Clusters = [Etcd, Prometheus];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Plan_from_a_kubeconfig_and_a_folder_matches_the_steps_of_the_operator()
    {
        await using var scene = await RemoteUserFixture.StartAsync();
        var few = await scene.Commands.PlanAccountAsync(Token, "rbac.yaml");
        Write(scene, members: 1, replicas: 1);
        await ConvergeAsync(scene, few);

        // Without permission to read Secrets, the command cannot plan clusters that depend on Secrets.
        var unread = await RunAsync(scene, few, 2, "plan", scene.Documents);
        Assert.Contains($"cannot inspect {Etcd}: its certificates are in Secrets", unread.Error, StringComparison.Ordinal);
        Assert.Contains($"cannot inspect {Prometheus}: its configuration is in Secrets", unread.Error, StringComparison.Ordinal);
        Assert.Contains("deploy/plan/secrets.yaml", unread.Error, StringComparison.Ordinal);

        var account = await scene.Commands.PlanAccountAsync(Token, "secrets.yaml");
        foreach (
            var command in (string[][])
                [
                    ["plan", scene.Documents],
                    ["plan"],
                ]
        )
        {
            var nothing = await RunAsync(scene, account, 0, command);
            Assert.Equal(2, nothing.Output.Split("No changes. The cluster matches the desired state.").Length - 1);
        }

        Assert.Contains($"{Etcd}: matches the desired state", (await RunAsync(scene, few, 0, "diff")).Output, StringComparison.Ordinal);
        Assert.StartsWith($"{Etcd}: Converged", (await RunAsync(scene, few, 0, "explain", Etcd)).Output, StringComparison.Ordinal);

        // The operator must run exactly the planned steps.
        Write(scene, members: 3, replicas: 2);
        var planned = GetSteps((await RunAsync(scene, account, 1, "plan", scene.Documents, "--output", "json")).Output);
        var before = await DoneAsync(scene, few);
        await ConvergeAsync(scene, few);
        var after = await DoneAsync(scene, few);
        foreach (var cluster in Clusters)
        {
            var done = after[cluster].Skip(after[cluster].ToList().LastIndexOf(before[cluster][^1]) + 1).SkipLast(1);
            Assert.NotEmpty(planned[cluster]);
            Assert.Equal(planned[cluster], done);
        }

        await AssertUnresponsiveAsync(scene, account);
    }

    [Fact]
    public async Task Sync_command_converges_a_cluster_from_outside_Kubernetes()
    {
        await using var scene = await RemoteUserFixture.StartAsync();
        var few = await scene.Commands.PlanAccountAsync(Token, "rbac.yaml");
        Write(scene, members: 1, replicas: 1);
        await ConvergeAsync(scene, few);
        await scene.KubectlAsync("-n", OperatorAccess.Namespace, "delete", "deployment", "gitops-operator", "--wait");
        Write(scene, members: 3, replicas: 1);
        await scene.PushAsync("Three members");
        const string Settings = "etcd: {tls: true, networkPolicies: true}\nprometheus: {enabled: false}";

        // Only a user can grant a missing permission, so the cluster is blocked after a few failed reconcile passes.
        string[] sync = ["sync", "--timeout", "20"];
        var account = await scene.Commands.OperatorAccountAsync(Token);
        var waited = Stopwatch.StartNew();
        ProgramRun.Result without;
        do
        {
            // Deleting the Deployment does not wait for its pod. The command refuses to run until the Lease is released or has expired.
            without = await scene.Commands.RunOnRepositoryAsync(account, sync, Token, Settings);
        } while (without.Error.Contains("holds its Lease", StringComparison.Ordinal) && waited.Elapsed < TimeSpan.FromMinutes(1));

        Assert.True(without.ExitCode == 4, $"exit code {without.ExitCode}: {without.Output}{without.Error}");
        Assert.Contains("permission to port-forward to pods in namespace default", without.Output, StringComparison.Ordinal);

        var pass = await scene.Commands.RunOnRepositoryAsync(scene.Commands.Administrator, ["sync"], Token, Settings);
        Assert.True(pass.ExitCode == 0, pass.Output + pass.Error);
        Assert.Contains("etcd/orders: Converged: 3/3 healthy", pass.Output, StringComparison.Ordinal);
    }

    /// <summary>Verifies that <c>plan</c> distinguishes an unresponsive member from a member that the command cannot reach.</summary>
    private static async Task AssertUnresponsiveAsync(RemoteUserFixture scene, string account)
    {
        await scene.FaultAsync("stop", "orders-1-0");
        var planResult = await scene.Commands.RunAsync(account, ["plan", scene.Documents], Token);
        Assert.Contains("orders-1 is not responding to requests forwarded", planResult.Output, StringComparison.Ordinal);

        // The command can no longer query the members through the operator, and this account has no permission to forward ports.
        await scene.KubectlAsync("-n", OperatorAccess.Namespace, "delete", "deployment", "gitops-operator", "--wait");
        var closed = await RunAsync(scene, await scene.Commands.OperatorAccountAsync(Token), 2, "plan", scene.Documents);
        Assert.Equal("", closed.Output);
        Assert.Contains("Assuming these settings: etcd.tls: true", closed.Error, StringComparison.Ordinal);
        Assert.Contains(
            "permission to port-forward to pods in namespace default. Grant get and create on pods/portforward",
            closed.Error,
            StringComparison.Ordinal
        );
    }

    private static void Write(RemoteUserFixture scene, int members, int replicas)
    {
        scene.Write(
            "orders.yaml",
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders}
            spec: {size: {{members}}, version: {{Binaries.Etcd(Binaries.Newest)}}, storage: {size: 1Gi}, tls: {} }
            """
        );
        scene.Write("main.yaml", PrometheusManifests.WritePrometheus(Binaries.Prometheus(Binaries.Newest), replicas));
    }

    /// <summary>Pushes the edited manifests, and waits until the operator reports that both clusters have converged.</summary>
    private static async Task ConvergeAsync(RemoteUserFixture scene, string kubeconfig)
    {
        var commit = await scene.PushAsync("As wanted");
        foreach (var cluster in Clusters)
        {
            await RunAsync(scene, kubeconfig, 0, "wait", cluster, "--revision", commit, "--timeout", "3m");
        }
    }

    private static async Task<Dictionary<string, IReadOnlyList<string>>> DoneAsync(RemoteUserFixture scene, string kubeconfig)
    {
        var done = new Dictionary<string, IReadOnlyList<string>>();
        foreach (var cluster in Clusters)
        {
            done[cluster] = await scene.StepsAsync(kubeconfig, cluster);
        }

        return done;
    }

    /// <summary>Returns the planned steps of each cluster, excluding minor steps.</summary>
    private static Dictionary<string, List<string>> GetSteps(string json)
    {
        using var plan = JsonDocument.Parse(json);
        return plan
            .RootElement.GetProperty("clusters")
            .EnumerateArray()
            .ToDictionary(
                view => $"{view.GetProperty("cluster").GetProperty("domain")}/{view.GetProperty("cluster").GetProperty("name")}",
                view =>
                    view.GetProperty("steps")
                        .EnumerateArray()
                        .Where(step => !step.GetProperty("minor").GetBoolean())
                        .Select(step => step.GetProperty("sentence").GetString()!)
                        .ToList()
            );
    }

    private static async Task<ProgramRun.Result> RunAsync(RemoteUserFixture scene, string kubeconfig, int code, params string[] arguments)
    {
        var output = await scene.Commands.RunAsync(kubeconfig, arguments, Token);
        TestContext.Current.TestOutputHelper?.WriteLine($"{string.Join(' ', arguments)}: {output.ExitCode}\n{output.Output}{output.Error}");
        Assert.True(output.ExitCode == code, $"{string.Join(' ', arguments)}: {output.ExitCode}\n{output.Output}{output.Error}");
        return output;
    }
}
