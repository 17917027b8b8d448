using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

public static partial class AlertmanagerStep
{
    /// <summary>Deletes a replica's pod so that the StatefulSet recreates it.</summary>
    public sealed record RestartMember(int Shard, int Ordinal, string PodUid) : ServerStep.Restart(Shard, Ordinal, PodUid)
    {
        /// <inheritdoc/>
        protected override string Impact(ServersLive before)
        {
            if (HasOthers(before))
            {
                return "none: the other replicas receive all alerts and share the notification log";
            }

            return "no notifications are sent while the only replica restarts"
                + (Forgets(before) ? ". The replica has no persistent volume, so silences are lost and firing alerts are sent again" : "");
        }

        /// <inheritdoc/>
        protected override RiskClass Risk(ServersLive before)
        {
            if (Forgets(before))
            {
                return RiskClass.Data;
            }

            return HasOthers(before) ? RiskClass.Availability : RiskClass.Outage;
        }

        private bool Forgets(ServersLive before) => !HasOthers(before) && before.Shard(Shard)!.Set?.Claim is null;
    }
}
