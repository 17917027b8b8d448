using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Domains.Etcd.Live.Timers;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Reapplies an object that was modified outside Git. Fields that the operator manages are reverted, and other fields are kept.
    /// </summary>
    /// <param name="Target">The object's kind and name, as in <see cref="Drift.Comparison.DriftFact.Target"/>.</param>
    /// <param name="Index">The index of the member that the object belongs to. Null for a shared object.</param>
    public sealed record RevertDrift(string Target, int? Index) : EtcdStep, IRevertStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) => CommonSteps.DescribeRevert(Target);

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var expectedObjects = new EtcdExpectedObjects(execution.Accepted, execution.Live, EtcdHashes.Rendered).List();
            if (expectedObjects.RenderRevertTarget(execution.Objects.View, Target) is not { } renderedObject)
            {
                return new StepOutcome.NotYet($"{Target} is no longer part of the cluster");
            }

            await execution.Objects.RevertAsync(renderedObject, execution.Live.Drifts, execution.Owner, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var withoutDrift = live with { Drifts = live.Drifts.RemoveAll(drift => drift.Target == Target) };
            if (Index is { } index && Target == $"StatefulSet/{GetNames(live).GetMemberName(index)}")
            {
                return EtcdModel.ChangeMember(withoutDrift, index, member => MarkEditedPodForRestart(ScaleUp(member), live));
            }

            return withoutDrift;
        }

        private MemberLive MarkEditedPodForRestart(MemberLive member, EtcdLive live)
        {
            if (member.Pod is not { } pod)
            {
                return member;
            }

            var needsRestart = live.Drifts.Any(drift => drift.Workload == Target && drift.PodToRestart is not null);
            return needsRestart ? member with { Pod = pod with { IsRestartDue = true } } : member;
        }

        /// <summary>A member that was scaled to zero gets a new grace period, as it does in <see cref="EtcdHistory"/>.</summary>
        private static MemberLive ScaleUp(MemberLive member)
        {
            if (member.StatefulSet is not { IsScaledToZero: true } statefulSet)
            {
                return member;
            }

            var endpoint = member.Pod is null ? new EndpointLive.Unreachable(IsBeyondGrace: false) : member.Endpoint;
            return member with { StatefulSet = statefulSet with { IsScaledToZero = false }, Endpoint = endpoint };
        }
    }
}
