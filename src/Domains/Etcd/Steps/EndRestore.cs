using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Delete the pod that restored a snapshot. What it has written stays.</summary>
    public sealed record EndRestore(string PodUid) : EtcdStep
    {
        /// <summary>The copy is too old to be put in place, and is made again once that may follow: it waits for the same time.</summary>
        public bool PrecedesDisruption { get; init; }

        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = before.Cluster.Name,
                Sentence = "remove the pod that restored the snapshot; what it has written stays",
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "the snapshot is restored again",
                IsMinor = true,
                IsDisruptive = PrecedesDisruption,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            await execution.Objects.DeleteAsync(
                execution.Objects.Kinds.Pods,
                execution.Key(execution.Names.RestorePod),
                execution.Owner,
                PodUid,
                cancellationToken
            );
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => live with { Restore = null, IsRestoreOld = false };
    }
}
