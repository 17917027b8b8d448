using GitOpsOperator.Monitoring.Live.Observing;
using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.Domains.Alertmanager.Drifts;

internal sealed class AlertmanagerDrift(ServerComparison context) : ServerStateDrift(context)
{
    protected override string ProcessTarget => "alertmanager/members";

    protected override (string? Published, string Loaded) GetConfigurationIds(ShardLive shard, ReplicaLive replica) =>
        (shard.ConfigurationDigest, "a different configuration");
}
