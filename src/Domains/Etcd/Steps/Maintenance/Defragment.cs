using GitOpsOperator.Domains.Etcd.Live.Access;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record Defragment(int Index) : EtcdStep, IStep<EtcdLive>, IGatedStep
    {
        TimeSpan? IStep<EtcdLive>.TimeLimit => EtcdEndpoint.LongStepLimit;

        int? IGatedStep.Subject => Index;

        // The member is unresponsive during defragmentation, so the quorum safety checks treat this step as a restart.
        GatedEffect IGatedStep.Effect => GatedEffect.Restarts;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"defragment {GetNames(liveBefore).GetMemberName(Index)} to reclaim unused disk space",
                ClientImpact = "the member is unavailable for a few seconds per gigabyte of data",
                Risk = liveBefore.Voters.Count() <= 2 ? RiskClass.Outage : RiskClass.Availability,
                Undo = "not needed, because defragmentation frees only unused space",
                IsMinor = false,
                // The manifest's maintenance schedule counts as a maintenance window.
                IsDisruptive = liveBefore.MaintenanceDueAt is null,
            };

        /// <remarks>
        /// The step stores the defragmentation in the cluster record. If another operator instance takes over, the record shows that the
        /// unresponsive member still has its data.
        /// </remarks>
        internal override ImmutableArray<Write> ListWrites(StepInputs inputs)
        {
            var record = inputs.Live.Record!;
            var isScheduledMaintenance = inputs.Live.MaintenanceDueAt is not null;
            var progress = isScheduledMaintenance ? (record.Defragmented ?? new([])).With(Index) : record.Defragmented;
            return
            [
                new EtcdWrite.ConfirmFresh(),
                new Write.Store(record with { Defragmented = progress, Defragmenting = Index }),
                new EtcdWrite.ConfirmVoters(record),
                new EtcdWrite.Defragment(Index),
                new Write.Store(record with { Defragmented = progress, Defragmenting = null }) { IsOptional = true },
            ];
        }
    }
}
