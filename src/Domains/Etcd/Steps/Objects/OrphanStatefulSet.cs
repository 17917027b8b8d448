using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Deletes a member's StatefulSet but leaves its pod running. This is necessary because volume claim templates are immutable. The
    /// recreated StatefulSet adopts the same pod and PVC.
    /// </summary>
    public sealed record OrphanStatefulSet(int Index, string Uid) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(before).GetMemberName(Index),
                Sentence =
                    $"delete StatefulSet {GetNames(before).GetMemberName(Index)} in order to recreate it, keeping its pod and volume",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes object",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var podKey = execution.GetKey(execution.Names.GetPodName(Index));
            await execution.Objects.ProtectPodAsync(podKey, execution.Owner, cancellationToken);
            var setKey = execution.GetKey(execution.Names.GetMemberName(Index));
            await execution.Objects.DeleteAsync(
                execution.Objects.Kinds.StatefulSets,
                setKey,
                execution.Owner,
                Uid,
                cancellationToken,
                orphanDependents: true
            );
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.ChangeMember(live, Index, member => member with { StatefulSet = null });
    }
}
