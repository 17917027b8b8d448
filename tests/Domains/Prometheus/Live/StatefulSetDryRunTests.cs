using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.TestKit.Drift;
using k8s;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>
/// The operator deletes a StatefulSet only if the API server accepts the replacement. Otherwise, the pods would be left without a
/// controller.
/// </summary>
public sealed class StatefulSetDryRunTests
{
    [Fact]
    public async Task Dry_run_validates_a_StatefulSet_without_creating_it()
    {
        var token = TestContext.Current.CancellationToken;
        var desired = Desired();
        await using var edits = await ManualEditRunner.StartAsync(desired.Owner, token);

        await edits.Client.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = "monitoring" } }, cancellationToken: token);

        await edits.Objects.DryRunReplacementAsync(PrometheusRendering.RenderStatefulSet(desired, shard: 0, replicas: 2), token);

        var refused = PrometheusRendering.RenderStatefulSet(desired, shard: 0, replicas: 2);
        refused.Spec.Selector.MatchLabels["nobody"] = "has this";
        await Assert.ThrowsAsync<KubernetesCallException>(() => edits.Objects.DryRunReplacementAsync(refused, token));
        Assert.Empty((await edits.Client.AppsV1.ListNamespacedStatefulSetAsync("monitoring", cancellationToken: token)).Items);
    }
}
