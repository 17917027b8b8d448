using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Verifies that a node drain evicts at most one replica of a shard at a time.</summary>
public sealed class DisruptionBudgetTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public async Task Each_shard_with_multiple_replicas_has_a_disruption_budget(int replicas, bool hasBudget)
    {
        var live = await RunningAsync(Desired($"shards: 2\nreplicas: {replicas}"));

        Assert.Equal([hasBudget, hasBudget], live.Shards.Select(shard => shard.DisruptionBudgetHash is not null));
    }

    [Fact]
    public void Disruption_budget_selects_only_the_pods_of_its_shard()
    {
        var desired = Desired("shards: 2");

        var budget = PrometheusRendering.RenderDisruptionBudget(desired, shard: 1).Spec;

        Assert.Equal("1", budget.MaxUnavailable.Value);
        Assert.Equal([false, true], Enumerable.Range(0, 2).Select(Covers));

        bool Covers(int shard) =>
            budget.Selector.MatchLabels.All(
                PrometheusRendering.RenderStatefulSet(desired, shard, 2).Spec.Template.Metadata.Labels.Contains
            );
    }
}
