namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Deletes the snapshot PVC and all snapshots on it. This step requires a user's approval.</summary>
    public sealed record DeleteSnapshots(string ClaimUid) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = GetNames(liveBefore).SnapshotClaim,
                Sentence = $"delete PVC {GetNames(liveBefore).SnapshotClaim} and its snapshots so that a new PVC can be created (approved)",
                ClientImpact = "",
                Risk = RiskClass.Data,
                PermanentLoss = $"all snapshots on PVC {GetNames(liveBefore).SnapshotClaim} are deleted",
                Undo = null,
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            [new EtcdWrite.ConfirmFresh(), new Write.Delete(V1PersistentVolumeClaim.KubeKind, inputs.Names.SnapshotClaim, ClaimUid)];
    }
}
