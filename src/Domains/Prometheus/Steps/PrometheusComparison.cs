using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>Compares the desired and observed state of one Prometheus. This class has no side effects.</summary>
public sealed class PrometheusComparison(PrometheusDesired desired, PrometheusLive live, PrometheusHashes hashes) : ServerComparison
{
    public override PrometheusDesired Desired { get; } = desired.WithMountsAndNodeCountFor(live);

    public override PrometheusLive Live => live;

    public override PrometheusNames Names => live.Names;

    public PrometheusHashes Hashes => hashes;

    public override ServerMessages Messages => PrometheusBlockers.Messages;

    public override PrometheusFileComparison Files => field ??= new(this);

    public override PrometheusPodComparison Pods => field ??= new(Desired, live, hashes);

    public override PrometheusProcessComparison Processes => field ??= new(this);

    public override ImmutableArray<DataEffect> Losses => PrometheusLosses.FindDataLosses(this);

    /// <summary>
    /// True if new shards have not discovered their targets yet. The existing shards keep scraping those targets in the meantime.
    /// </summary>
    public bool WaitsForShards => Desired.Replicas > 0 && live.HasNewShardWithoutTargets(Desired.Shards);

    protected override bool HasUnstoredState =>
        live.Confirmed is { Sources: null } or { Settings: null }
        || Processes.ReportedDigests.Any(podDigest =>
            live.ReportedDigests.GetValueOrDefault(podDigest.Key)?.InputDigest != podDigest.Value.InputDigest
        );

    public override PrometheusLive BuildConfirmedState(ServerFiles files, bool isFullyRolledOut, DateTimeOffset now)
    {
        var updatedLive = (PrometheusLive)base.BuildConfirmedState(files, isFullyRolledOut, now) with
        {
            ReportedDigests = Processes.ReportedDigests,
        };
        if (!isFullyRolledOut)
        {
            return updatedLive;
        }

        return updatedLive with
        {
            KeptHistory = KeptHistory.Create(PrometheusRendering.GetVersion(Desired), Desired.Retention, live.KeptHistory, now),
            Removed = Pods
                .ShardsWithWorkload.Where(shard => shard.Index >= Desired.Shards)
                .ToImmutableSortedDictionary(shard => shard.Index, shard => live.Removed.GetValueOrDefault(shard.Index, now)),
        };
    }
}
