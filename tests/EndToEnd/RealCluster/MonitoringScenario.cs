using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>Creates a Prometheus and an Alertmanager, adds a rule without a restart, and waits for the rule's alert.</summary>
internal static class MonitoringScenario
{
    private const string Namespace = ClusterRun.MonitoringNamespace;

    public static async Task RunAsync(ClusterRun run)
    {
        await KubectlAsync("apply", "-f", Checkout.File("examples", "prometheus", "access.yaml"));
        await run.CommitAsync("alertmanager.yaml", ClusterManifests.Alertmanager);
        await run.CommitAsync("prometheus.yaml", await ClusterManifests.PrometheusAsync());
        await UntilConvergedAsync(run, "alertmanager-main");
        await UntilConvergedAsync(run, "prometheus-main");
        var containers = await ListContainersAsync();

        await run.CommitAsync("rule.yaml", ClusterManifests.Rule);

        await run.Watchdog.UntilAsync(
            "the alert",
            async _ => (await GatewayPod.ReadAlertsAsync()).Contains($"firing {ClusterManifests.Alert}", StringComparison.Ordinal),
            TestContext.Current.CancellationToken
        );
        Assert.Equal(containers, await ListContainersAsync());
    }

    /// <summary>Also tries an impossible request, and ends with a valid restart, so that a trial passes on a real kubelet.</summary>
    public static async Task MisspellImageAsync(ClusterRun run)
    {
        var image = $"quay.io/prometheus/prometheus:v{Binaries.Prometheus(Binaries.Newest)}";
        var security = ClusterManifests.RestrictedContainer.ReplaceLineEndings(" ");
        var initContainer = $"initContainers: [{{name: prepare, image: '{image}', command: [sh, -c, exit], securityContext: {security}}}]";
        await CommitSingleReplicaAsync(run, "", IsConverged);
        var serving = await ReadPodAsync();

        // The misspelled image has a registry on the node itself, so that the failing pull does not leave the cluster.
        var typo = image.Replace("quay.io/prometheus/prometheus", "localhost:5000/promethues", StringComparison.Ordinal);
        await CommitSingleReplicaAsync(run, $"image: {typo}", status => Mentions(status.Blocked?.Reason, $"cannot pull image {typo}"));

        // The operator waits for an autoscaler before it blocks, and shows the scheduler's message until then.
        const string TooLarge = "containers: [{name: prometheus, resources: {requests: {cpu: '500'}, limits: {cpu: '500'}}}]";
        await CommitSingleReplicaAsync(run, TooLarge, status => Mentions(status.CurrentStep, "Insufficient cpu"));
        await CommitSingleReplicaAsync(run, "", IsConverged);
        Assert.Equal(serving, await ReadPodAsync());

        await CommitSingleReplicaAsync(run, initContainer, IsConverged);
        Assert.NotEqual(serving, await ReadPodAsync());
        Assert.DoesNotContain("pod/prometheus-main-check", await ListAsync("-n", Namespace, "get", "pods", "-o", "name"));

        static bool IsConverged(StatusFile status) => status.Phase == "Converged";
        static bool Mentions(string? message, string cause) => message?.Contains(cause, StringComparison.Ordinal) == true;
        static Task<string[]> ReadPodAsync() =>
            ListAsync("-n", Namespace, "get", "pod/prometheus-main-0", "-o", "jsonpath={.status.containerStatuses[*].containerID}");
    }

    private static async Task CommitSingleReplicaAsync(ClusterRun run, string field, Func<StatusFile, bool> isExpected)
    {
        var manifest = (await ClusterManifests.PrometheusAsync()).Replace(
            "  replicas: 2\n",
            $"  replicas: 1\n  {field}\n",
            StringComparison.Ordinal
        );
        var commit = await run.CommitAsync("prometheus.yaml", manifest);
        await run.UntilAsync($"{Namespace}/prometheus-main", $"the result of {field}", status =>
            status.Revision == commit && isExpected(status)
        );
    }

    private static Task<StatusFile> UntilConvergedAsync(ClusterRun run, string name) =>
        run.UntilAsync($"{Namespace}/{name}", "convergence", status => status.Phase == "Converged");

    private static Task<string[]> ListContainersAsync() =>
        ListAsync("-n", Namespace, "get", "pods", "-o", "jsonpath={.items[*].status.containerStatuses[*].containerID}");
}
