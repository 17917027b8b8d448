using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Deletes a member's PVC after the member's pod has terminated. This step runs if the member has been removed from etcd or the cluster
    /// is being deleted.
    /// </summary>
    public sealed record DeleteClaim(int Index, string ClaimUid) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Remove,
                Subject = GetNames(before).GetMemberName(Index),
                Sentence = $"delete {GetNames(before).GetMemberName(Index)}'s PVC",
                ClientImpact = "",
                Risk = IsEmpty(before) || IsReplicated(before) ? RiskClass.None : RiskClass.Data,
                Undo = IsEmpty(before) || IsReplicated(before) ? "add a member with a new PVC" : null,
                IsMinor = false,
                IsDisruptive = false,
            };

        /// <summary>
        /// Returns whether the PVC belongs to a new cluster's first member and that member never started. Such a PVC is empty or holds only
        /// data that can be restored again.
        /// </summary>
        private bool IsEmpty(EtcdLive before) =>
            before.Record switch
            {
                { Successor: { Seed: var seed } } => seed == Index,
                { ClusterId: null, Intent: EtcdIntent.Bootstrap { From: not null, IsRestored: false, Index: var seed } } => seed == Index,
                { ClusterId: null, Intent: EtcdIntent.Bootstrap { EmptyClaim: { } emptyUid } } => emptyUid == ClaimUid,
                _ => false,
            };

        /// <summary>Returns whether a healthy quorum keeps the data. A diverged member or an earlier cluster can have other data.</summary>
        private bool IsReplicated(EtcdLive before)
        {
            if (before is not { Membership: not null, Record: { Deleted: null } record })
            {
                return false;
            }

            var mayHaveOtherData =
                record.Intent is EtcdIntent.Remove { Reason: RemovalReason.Discarded or RemovalReason.Corrupt }
                || record.Discarded?.Members.Any(volume => volume.Index == Index) == true
                || before.FormerVolumes.Any(volume => volume.Index == Index);
            return EtcdModel.HasQuorum(before) && !mayHaveOtherData;
        }

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            execution.EnsureFresh();
            var claimKey = execution.GetKey(execution.Names.GetClaimName(Index));
            await execution.Objects.DeleteAsync(execution.Objects.Kinds.Claims, claimKey, execution.Owner, ClaimUid, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            live.RetainedVolumes.Concat(live.FormerVolumes).Any(volume => volume.Index == Index)
                ? live with
                {
                    RetainedVolumes = live.RetainedVolumes.RemoveAll(volume => volume.Index == Index),
                    FormerVolumes = live.FormerVolumes.RemoveAll(volume => volume.Index == Index),
                }
                : EtcdModel.ChangeMember(live, Index, MarkClaimDeleted);

        private static MemberLive MarkClaimDeleted(MemberLive member) =>
            member with
            {
                Claim = member is { Claim: { } claim, Pod: not null } ? claim with { Terminating = true } : null,
            };
    }
}
