using GitOpsOperator.Reconcile.Decisions.Steps;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

/// <summary>The plan steps that Alertmanager shares with Prometheus but describes with its own wording.</summary>
public static partial class AlertmanagerStep
{
    public sealed record ApplyStatefulSet(int Shard, int Replicas, bool IsNew) : ServerStep.ApplySet(Shard, Replicas, IsNew)
    {
        protected override string WorkloadNoun => "the Alertmanager";

        protected override ClientImpact DescribeImpact(ServersLive liveBefore)
        {
            if (!HasPods(liveBefore))
            {
                return "";
            }

            if (Replicas == 0)
            {
                return "no notifications are sent, because no replica remains";
            }

            return IsNew ? DescribeKeptPods(liveBefore, Shard) : "";
        }
    }
}
