namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record DeleteClaim(int Index, bool LosesData) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var description = DescribeHarmless(liveBefore, Index, $"delete PVC {liveBefore.Names.GetClaim(Index)}") with
        {
            Symbol = StepSymbol.Remove,
        };
        return LosesData
            ? description with
            {
                Risk = RiskClass.Data,
                PermanentLoss = $"the keys on PVC {liveBefore.Names.GetClaim(Index)} are deleted",
                Undo = null,
                IsDisruptive = !liveBefore.HasNothingToLose,
            }
            : description;
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [new Write.Delete(V1PersistentVolumeClaim.KubeKind, live.Names.GetClaim(Index), live.Slots[Index].Claim!.Uid)];
}
