using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Compacts the key history to discard superseded revisions when etcd has run out of space.</summary>
    public sealed record Compact : EtcdStep
    {
        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = before.Cluster.Name,
                Sentence = "compact: drop all values that were written over since; every key keeps the one that it has",
                ClientImpact = "clients that watch from an older revision are told to read anew",
                Risk = RiskClass.Data,
                Undo = null,
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken) =>
            AskVoterAsync(execution, voter => voter.CompactAsync(cancellationToken));

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => live with { HasHistory = false };
    }
}
