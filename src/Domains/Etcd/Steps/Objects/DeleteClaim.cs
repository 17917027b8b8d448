namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Deletes a member's PVC after the member's pod has terminated. This step runs if the member has been removed from etcd or the cluster
    /// is being deleted.
    /// </summary>
    public sealed record DeleteClaim(int Index, string ClaimUid) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"delete {GetNames(liveBefore).GetMemberName(Index)}'s PVC",
                ClientImpact = "",
                Risk = IsClaimUnused(liveBefore) || IsReplicated(liveBefore) ? RiskClass.None : RiskClass.Data,
                PermanentLoss = $"the keys on the PVC of {GetNames(liveBefore).GetMemberName(Index)} are deleted",
                Undo = IsClaimUnused(liveBefore) || IsReplicated(liveBefore) ? "add a member with a new PVC" : null,
                IsMinor = false,
                IsDisruptive = false,
            };

        /// <summary>
        /// Returns whether the PVC belongs to a new cluster's first member and that member never started. Such a PVC is empty or holds only
        /// data that can be restored again.
        /// </summary>
        private bool IsClaimUnused(EtcdLive liveBefore)
        {
            if (liveBefore.Record?.Successor is { } successor)
            {
                return successor.Seed == Index;
            }

            if (liveBefore.Record is not { ClusterId: null, Intent: EtcdIntent.Bootstrap bootstrap })
            {
                return false;
            }

            var isRestoreUnfinished = bootstrap is { From: not null, IsRestored: false };
            if (isRestoreUnfinished)
            {
                return bootstrap.Index == Index;
            }

            return bootstrap.EmptyClaim is { } emptyClaimUid && emptyClaimUid == ClaimUid;
        }

        /// <summary>Returns whether a healthy quorum keeps the data. A diverged member or an earlier cluster can have other data.</summary>
        private bool IsReplicated(EtcdLive liveBefore)
        {
            if (liveBefore.Membership is null || liveBefore.Record is not { } record)
            {
                return false;
            }

            var isClusterDeleted = record.Deleted is not null;
            if (isClusterDeleted)
            {
                return false;
            }

            var isRemovingDivergedMember = record.Intent is EtcdIntent.Remove { Reason: RemovalReason.Discarded or RemovalReason.Corrupt };
            var isDiscarded = record.Discarded is { } discarded && discarded.Members.Any(volume => volume.Index == Index);
            var isFromEarlierCluster = liveBefore.FormerVolumes.Any(volume => volume.Index == Index);
            var mayHaveOtherData = isRemovingDivergedMember || isDiscarded || isFromEarlierCluster;
            return EtcdModel.HasQuorum(liveBefore) && !mayHaveOtherData;
        }

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            [new EtcdWrite.ConfirmFresh(), new Write.Delete(V1PersistentVolumeClaim.KubeKind, inputs.Names.GetClaimName(Index), ClaimUid)];
    }
}
