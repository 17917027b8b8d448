using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using static System.FormattableString;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Computes approval digests. A user adds such a digest to the manifest to approve an action that loses etcd data.</summary>
/// <remarks>
/// The strings in this class are hashed and never displayed. Do not reword them, because users' repositories contain the resulting digests.
/// </remarks>
internal sealed class EtcdApprovals(ClusterKey cluster)
{
    private EtcdNames Names => new(cluster);

    /// <summary>The digest applies to every etcd cluster with a member on the node, but only for the given outage.</summary>
    public static string HashNodeLoss(string node, string outage) => ContentDigest.Compute(["node gone for good", node, outage]);

    /// <summary>The digest is valid only for the member's current volume.</summary>
    public string HashUnlistedMemberDeletion(string incarnation, MemberLive member) =>
        ComputeDigest([incarnation, GetVolumeId(member)], ($"delete {Names.GetMemberName(member.Index)}", "not listed"));

    /// <summary>
    /// The digest includes the member ID and the volume UID. These IDs are never reused, so the approval works only once.
    /// </summary>
    public string HashMemberReplacement(string incarnation, MemberLive member) =>
        ComputeDigest(
            [incarnation, GetVolumeId(member)],
            ($"replace {Names.GetMemberName(member.Index)}", Invariant($"member {member.Entry!.Id:x}"))
        );

    public string HashImportWithout(string incarnation, IEnumerable<ulong> memberIds) =>
        ComputeDigest([incarnation], memberIds.Select(id => (Invariant($"go on without {id:x}"), "not listed")));

    public string HashHistoryDiscard(string incarnation, DiscardedHistory history)
    {
        var keptIdsText = $"kept: {string.Join(' ', history.KeptIds.Select(id => Invariant($"{id:x}")))}";
        return ComputeDigest(
            [incarnation, .. history.Members.Select(member => member.ClaimUid ?? "ephemeral")],
            history.Members.Select(member => (Invariant($"discard member {member.Index}"), keptIdsText))
        );
    }

    public string HashOlderHistory(string incarnation, IEnumerable<MemberLive> voters, LogPosition position) =>
        ComputeDigest(
            [incarnation, .. voters.Select(GetVolumeId)],
            ("go on with an older history", Invariant($"LogPosition {{ Term = {position.Term}, Index = {position.Index} }}"))
        );

    public string HashSnapshotVolumeReset(string claimUid) =>
        ComputeDigest([claimUid], ($"replace claim {Names.SnapshotClaim}", "snapshots"));

    public string HashBackupLoss(string incarnation, DataEffect loss) => ComputeDigest([incarnation], (loss.Name, loss.Before));

    public string HashDataDiscard(string incarnation) => ComputeDigest([incarnation], ("begin anew", "quorum lost"));

    public string HashLostClusterReset(string uid) => ComputeDigest([uid], ("found a new cluster", "lost"));

    public string HashLostClusterRestore(string uid, EtcdRestore restore) =>
        ComputeDigest([uid], ($"found a new cluster from {restore.GetStableKey(Names.SnapshotClaim)}", "lost"));

    public string HashStartWithoutRecord(MemberLive[] members) =>
        ComputeDigest(
            members.Select(GetVolumeId),
            members.Select(member => ($"start {Names.GetMemberName(member.Index)} with what its volume holds", "record lost"))
        );

    public string HashRecordRebuild(string incarnation, MemberLive[] members)
    {
        List<(string Name, string Before)> effects = [];
        foreach (var member in members)
        {
            var listing = member.Entry is null ? "not listed" : "listed";
            effects.Add(($"write the record of {Names.GetMemberName(member.Index)} anew", listing));
        }

        return ComputeDigest([incarnation, .. members.Select(GetVolumeId)], effects);
    }

    /// <summary>The digest changes if another member starts to respond, or if the surviving member's applied Raft index changes.</summary>
    public string HashMemberRecovery(string incarnation, int survivorIndex, ulong appliedIndex, IEnumerable<int> unresponsiveIndexes) =>
        ComputeDigest(
            [incarnation],
            (
                Invariant($"go on with {Names.GetMemberName(survivorIndex)} at index {appliedIndex}"),
                $"without {string.Join(", ", unresponsiveIndexes.Select(Names.GetMemberName))}"
            )
        );

    public string HashSnapshotRecovery(string incarnation, string name, KeptSnapshot snapshot) =>
        ComputeDigest(
            [incarnation],
            (Invariant($"go on with {name} {snapshot.Purpose} {snapshot.TakenAt?.ToUnixTimeSeconds()}"), "quorum lost")
        );

    /// <param name="snapshot">
    /// The cluster record's entry for the snapshot, if the snapshot is on the cluster's PVC. Snapshot rotation reuses file names, so the
    /// digest includes the snapshot's purpose and time.
    /// </param>
    public string HashRestore(string incarnation, EtcdRestore restore, KeptSnapshot? snapshot)
    {
        var identity = snapshot is { TakenAt: { } takenAt } ? Invariant($" {snapshot.Purpose} {takenAt.ToUnixTimeSeconds()}") : "";
        return ComputeDigest(
            [incarnation],
            ($"restore {restore.GetStableKey(Names.SnapshotClaim)}{identity}", "all that the cluster has stored")
        );
    }

    private static string GetVolumeId(MemberLive member) => member.Claim?.Uid ?? "ephemeral";

    private string ComputeDigest(IEnumerable<string> storageIds, params IEnumerable<(string Name, string Before)> effects) =>
        ApprovalDigest.Compute(
            cluster,
            storageIds,
            effects.Select(effect => new DataEffect(effect.Name, effect.Before, "")),
            usedApprovalCount: 0
        );
}
