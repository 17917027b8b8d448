namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    public sealed record MoveLeader(int FromIndex, ulong FromId, int ToIndex, ulong ToId) : EtcdStep, IGatedStep
    {
        /// <summary>Whether the transfer precedes a scheduled defragmentation of the leader.</summary>
        public bool IsMaintenance { get; init; }

        int? IGatedStep.Subject => FromIndex;

        GatedEffect IGatedStep.Effect => GatedEffect.MovesLeader;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            DescribeLeadershipMove(
                GetNames(liveBefore).GetMemberName(FromIndex),
                $"from {GetNames(liveBefore).GetMemberName(FromIndex)} to {GetNames(liveBefore).GetMemberName(ToIndex)}"
            ) with
            {
                // The manifest's maintenance schedule counts as a maintenance window, as it does for the defragmentation itself.
                IsDisruptive = !IsMaintenance,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            [new EtcdWrite.MoveLeader(inputs.Names.GetClientUrl(FromIndex), ToId)];
    }

    private static StepDescription DescribeLeadershipMove(string subject, string direction) =>
        new()
        {
            Symbol = StepSymbol.Change,
            Subject = subject,
            Sentence = $"move leadership {direction}",
            ClientImpact = "writes pause during the leadership transfer, usually for much less than a second",
            Risk = RiskClass.Availability,
            Undo = "move leadership back",
            IsMinor = false,
            IsDisruptive = true,
        };
}
