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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            execution.EnsureFresh();
            var claimKey = execution.GetKey(execution.Names.SnapshotClaim);
            await execution.Objects.DeleteAsync(execution.Objects.Kinds.Claims, claimKey, execution.Owner, ClaimUid, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            live with
            {
                SnapshotClaim = live is { SnapshotClaim: { } claim, Snapshot: not null } ? claim with { Terminating = true } : null,
            };
    }
}
