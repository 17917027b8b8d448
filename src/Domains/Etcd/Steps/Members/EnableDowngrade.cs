namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Enables an etcd downgrade, which converts each member's data to the format of the previous minor release. That release cannot start
    /// on unconverted data. The step waits for a maintenance window, because no new member can join until all members have restarted with
    /// the older release.
    /// </summary>
    /// <param name="From">The version that the members currently run.</param>
    public sealed record EnableDowngrade(EtcdVersion From, EtcdVersion To) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = $"enable the downgrade to etcd {To.MinorRelease}, which converts each member's data to the older format",
                ClientImpact = $"features introduced in etcd {From.MinorRelease} become unavailable",
                Risk = RiskClass.None,
                Undo = "cancel the downgrade by reverting spec.version",
                IsMinor = false,
                IsDisruptive = true,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.EnableDowngrade(To)];
    }
}
