using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.EndToEnd.Tests.Kustomize.KustomizeManifests;

namespace GitOpsOperator.EndToEnd.Tests.Kustomize;

/// <summary>
/// Tests a setup in which Flux applies the same manifests that the operator reads from Git. kubectl simulates Flux by using the same field
/// manager, labels and forced server-side apply. A real API server enforces the CRD and the admission policies.
/// </summary>
public sealed class FluxApplyTests
{
    private const string EtcdStatus = "status/default/orders.yaml";
    private const string PrometheusStatus = "status/default/prometheus-main.yaml";

    /// <summary>The operator writes this quota as a number of bytes, so the two tools disagree even at the same commit.</summary>
    private const string Quota = ", options: {quotaBackendBytes: 256Mi}";

    private const string UnquotedValues = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: unquoted}
        spec:
          size: 3
          version: 3.5.16
          storage: {size: 8589934592}
          resources: {requests: {cpu: 0.5}, limits: {cpu: 2}}
          tls: {rotate: 2}
          options:
            quotaBackendBytes: 4Gi
            autoCompaction: {mode: revision, retention: 10000}
            extraFlags: {max-txn-ops: 256, enable-pprof: true}
        """;

    [Fact]
    public async Task Flux_owns_the_spec_that_it_applies_while_only_Git_changes_the_clusters()
    {
        await using var run = await KustomizeRun.CreateAsync(kubeAssets: RealApiServer.Assets());
        await run.KubectlAsync("apply", "--server-side", "-f", Checkout.File("deploy", "admission", "policy.yaml"));
        await run.ApplyAsync(MonitoringCrds.Of("Prometheus", "prometheuses").GetRawText());
        await ApplyAsFluxAsync(run, UnquotedValues, "--dry-run=server");
        var first = await run.CommitAsync(
            ("clusters/kustomization.yaml", "resources: [orders.yaml, prometheus.yaml]"),
            ("clusters/orders.yaml", WriteEtcd(more: Quota)),
            ("clusters/prometheus.yaml", WritePrometheus())
        );
        run.StartOperator();
        await run.WaitForConvergedAsync(EtcdStatus, first, members: 1);
        await run.WaitForConvergedAsync(PrometheusStatus, first, members: 1);
        await WaitForObjectAsync(run, "orders", item => $"{item["status"]?["phase"]}" == "Converged");
        var workloads = await run.ListWorkloadsAsync();

        // Flux is at a different commit than the operator, so it applies different sizes.
        await ApplyAsFluxAsync(run, WritePrometheus("  replicas: 2"));
        await ApplyAsFluxAsync(run, WriteEtcd(size: 3, more: Quota));
        var applied = await WaitForObjectAsync(run, "orders", IsObserved);
        Assert.Equal("3 256Mi", $"{applied["spec"]!["size"]} {applied["spec"]!["options"]!["quotaBackendBytes"]}");
        Assert.Equal(["kustomize-controller"], ListSpecManagers(applied));

        // The operator reaches a commit before Flux does.
        var second = await run.CommitAsync(("clusters/orders.yaml", WriteEtcd(more: $"{Quota}, grace: 5m")));
        var later = await WaitForObjectAsync(run, "orders", item => $"{item["status"]?["revision"]}" == second);
        Assert.Equal($"{applied["metadata"]!["generation"]}", $"{later["metadata"]!["generation"]}");
        Assert.Equal("apps", $"{later["metadata"]!["labels"]!["kustomize.toolkit.fluxcd.io/name"]}");
        Assert.DoesNotContain("HandEditReverted", await run.KubectlAsync("get", "events"), StringComparison.Ordinal);
        Assert.Equal(workloads, await run.ListWorkloadsAsync());

        // Pruning deletes only the objects. The manifest is still in Git, so the operator creates its own EtcdCluster again.
        await run.KubectlAsync("delete", "etcdcluster/orders", "prometheuses.monitoring.coreos.com/main", "--wait=false");
        var recreated = await WaitForObjectAsync(run, "orders", item => IsObserved(item) && $"{item["spec"]!["size"]}" == "1");
        Assert.Equal(["gitops-operator"], ListSpecManagers(recreated));

        // Flux reaches a new manifest before the operator does.
        await ApplyAsFluxAsync(run, WriteEtcd("payments", more: Quota));
        await WaitForObjectAsync(run, "payments", item => $"{item["status"]?["phase"]}" == "Unmanaged");
        Assert.Equal(workloads, await run.ListWorkloadsAsync());
        await run.CommitAsync(
            ("clusters/kustomization.yaml", "resources: [orders.yaml, payments.yaml, prometheus.yaml]"),
            ("clusters/payments.yaml", WriteEtcd("payments", more: Quota))
        );
        var payments = await WaitForObjectAsync(run, "payments", item => $"{item["status"]?["phase"]}" == "Converged");
        Assert.Equal("1", $"{payments["metadata"]!["generation"]}");
        Assert.Equal(["kustomize-controller"], ListSpecManagers(payments));
        Assert.Subset((await run.ListWorkloadsAsync()).ToHashSet(), workloads.ToHashSet());
    }

    private static Task<string> ApplyAsFluxAsync(KustomizeRun run, string manifest, params string[] arguments)
    {
        const string Labels = "labels: {kustomize.toolkit.fluxcd.io/name: apps, kustomize.toolkit.fluxcd.io/namespace: flux-system}";
        var labeled = manifest.Replace("metadata: {", $"metadata: {{{Labels}, ", StringComparison.Ordinal);
        return run.ApplyAsync(labeled, ["--field-manager=kustomize-controller", .. arguments]);
    }

    private static async Task<JsonNode> WaitForObjectAsync(KustomizeRun run, string name, Func<JsonNode, bool> condition) =>
        JsonNode.Parse(
            await run.WaitAsync(
                () => run.KubectlAsync("get", "etcdcluster", name, "--ignore-not-found", "--show-managed-fields", "-o", "json"),
                json => json.Length > 0 && condition(JsonNode.Parse(json)!)
            )
        )!;

    private static bool IsObserved(JsonNode item) => $"{item["status"]?["observedGeneration"]}" == $"{item["metadata"]!["generation"]}";

    private static IEnumerable<string> ListSpecManagers(JsonNode item) =>
        item["metadata"]!["managedFields"]!
            .AsArray()
            .Where(entry => entry!["fieldsV1"]!["f:spec"] is not null)
            .Select(entry => $"{entry!["manager"]}");
}
