using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.Domains.Prometheus.Steps;

public sealed class PrometheusPodComparison(PrometheusDesired desired, PrometheusLive live, PrometheusHashes hashes)
    : PodComparison(desired, live, hashes)
{
    private readonly PrometheusDesired _desired = desired;
    private readonly PrometheusLive _live = live;

    public override string DesiredVersion => PrometheusRendering.GetVersion(_desired).ToString();

    public override string? ConfirmedVersion => _live.KeptHistory?.Version.ToString();

    public override bool IsServiceOwned => PrometheusRendering.IsGoverningServiceHash(_desired, _live.ServiceHash);

    public override string PodManagement => PrometheusRendering.GetPodManagement(_desired);

    public override bool IsRestartManual => _desired.Spec["updateStrategy"]["type"].Text == "OnDelete";

    public override ShardSetLive PredictSet(int shard, int replicas, string uid) =>
        base.PredictSet(shard, replicas, uid) with
        {
            Arguments = [.. PrometheusArguments.RenderRetentionFlags(_desired)],
        };

    public override ServerStep.Restart CreateRestartStep(ShardLive shard, ReplicaLive replica) =>
        new PrometheusStep.RestartReplica(shard.Index, replica.Ordinal, replica.PodUid) { OnEachNode = _desired.OnEachNode };

    public override ServerStep.ApplySet CreateApplyStep(int shard, int replicas, bool isNew) =>
        new PrometheusStep.ApplyShard(shard, replicas, isNew)
        {
            OnEachNode = _desired.OnEachNode,
            KeepsVolumes = KeptVolumes.SurviveScaleDown(_desired.Spec),
        };
}
