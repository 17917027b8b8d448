using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Enables an etcd downgrade, which converts each member's data to the format of the previous minor release. That release cannot start
    /// on unconverted data. The step waits for a maintenance window, because no member can join until the subsequent restarts are complete.
    /// </summary>
    /// <param name="From">The version that the members currently run.</param>
    public sealed record EnableDowngrade(EtcdVersion From, EtcdVersion To) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = before.Cluster.Name,
                Sentence = $"enable etcd's downgrade to {To.MinorRelease}: the members make their data ready for it",
                ClientImpact = $"what came with {From.MinorRelease} is no longer offered",
                Risk = RiskClass.None,
                Undo = "put the former version back in git, and the downgrade is cancelled",
                IsMinor = false,
                IsDisruptive = true,
            };

        internal override Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken) =>
            AskVoterAsync(execution, voter => voter.EnableDowngradeAsync(To, cancellationToken));

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) => EtcdModel.GoBackTo(live, To);
    }
}
