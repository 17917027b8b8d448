using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Compacts the key history to discard superseded revisions when etcd has run out of space.</summary>
    public sealed record Compact : EtcdStep, IStep<EtcdLive>
    {
        TimeSpan? IStep<EtcdLive>.TimeLimit => EtcdEndpoint.LongStepLimit;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = "compact the key history, keeping only the current value of each key",
                ClientImpact = "clients that watch from a compacted revision must read their keys again",
                Risk = RiskClass.Data,
                PermanentLoss = "clients can no longer read or watch earlier revisions of their keys",
                Undo = null,
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken) =>
            CallVoterAsync(execution, voter => voter.CompactAsync(cancellationToken));

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => live with { HasHistory = false };
    }
}
