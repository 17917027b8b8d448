using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Compacts the key history to discard superseded revisions.</summary>
    /// <param name="Revision">The oldest revision to keep, or null to discard the whole history when etcd has run out of space.</param>
    public sealed record Compact(long? Revision = null) : EtcdStep, IStep<EtcdLive>
    {
        TimeSpan? IStep<EtcdLive>.TimeLimit => EtcdEndpoint.LongStepLimit;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = liveBefore.Cluster.Name,
                Sentence = Revision is null
                    ? "compact the key history, keeping only the current value of each key"
                    : "compact the older key history, because the database is approaching its quota",
                ClientImpact = "clients that watch from a compacted revision must read their keys again",
                // Like etcd's automatic compaction, a partial one is routine. It must not affect the verdict on an unrelated change.
                Risk = Revision is null ? RiskClass.Data : RiskClass.None,
                PermanentLoss = Revision is null ? "clients can no longer read or watch earlier revisions of their keys" : null,
                Undo = Revision is null ? null : "not needed, because the current values and recent revisions are kept",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new EtcdWrite.Compact(Revision)];
    }
}
