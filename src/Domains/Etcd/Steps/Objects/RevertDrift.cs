using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Reapplies an object that was modified outside Git. Fields that the operator manages are reverted, and other fields are kept.
    /// </summary>
    /// <param name="Target">The object's kind and name, as in <see cref="GitOpsOperator.Drift.Comparison.DriftFact.Target"/>.</param>
    /// <param name="Index">The index of the member that the object belongs to. Null for a shared object.</param>
    public sealed record RevertDrift(string Target, int? Index) : EtcdStep, IRevertStep
    {
        public override StepDescription Describe(EtcdLive before) => CommonSteps.DescribeRevert(Target);

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var expected = new EtcdExpectedObjects(execution.Accepted, execution.Live, EtcdHashes.Rendered).List();
            if (expected.Render(execution.Objects.View, Target) is not { } rendered)
            {
                return new StepOutcome.NotYet($"{Target} is no longer part of the cluster");
            }

            await execution.Objects.RevertAsync(rendered, execution.Live.Drifts, execution.Owner, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var reverted = live with { Drifts = live.Drifts.RemoveAll(fact => fact.Target == Target) };
            return Index is { } index && Target == $"StatefulSet/{new EtcdNames(live.Cluster).GetMemberName(index)}"
                ? EtcdModel.ChangeMember(reverted, index, member => MarkEditedPod(ScaleUp(member), live))
                : reverted;
        }

        private MemberLive MarkEditedPod(MemberLive member, EtcdLive live) =>
            member.Pod is { } pod && live.Drifts.Any(fact => fact.Workload == Target && fact.PodToRestart is not null)
                ? member with
                {
                    Pod = pod with { IsRestartDue = true },
                }
                : member;

        /// <summary>A member that was scaled to zero gets a new grace period, as it does in <see cref="EtcdHistory"/>.</summary>
        private static MemberLive ScaleUp(MemberLive member) =>
            member.StatefulSet is { IsScaledToZero: true } set
                ? member with
                {
                    StatefulSet = set with { IsScaledToZero = false },
                    Endpoint = member.Pod is null ? new EndpointLive.Unreachable(false) : member.Endpoint,
                }
                : member;
    }
}
