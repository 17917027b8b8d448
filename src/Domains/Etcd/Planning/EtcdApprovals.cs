using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Specs;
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
    public static string AbandonNode(string node, string outage) => ContentDigest.Compute(["node gone for good", node, outage]);

    /// <summary>The digest is valid only for the member's current volume.</summary>
    public string DeleteUnlistedMember(string incarnation, MemberLive member) =>
        Compute([incarnation, VolumeId(member)], ($"delete {Names.Member(member.Index)}", "not listed"));

    /// <summary>
    /// The digest includes the member ID and the volume UID. These IDs are never reused, so the approval works only once.
    /// </summary>
    public string ReplaceMember(string incarnation, MemberLive member) =>
        Compute([incarnation, VolumeId(member)], ($"replace {Names.Member(member.Index)}", Invariant($"member {member.Entry!.Id:x}")));

    public string ImportWithout(string incarnation, IEnumerable<ulong> memberIds) =>
        Compute([incarnation], memberIds.Select(id => (Invariant($"go on without {id:x}"), "not listed")));

    public string DiscardHistory(string incarnation, DiscardedHistory history)
    {
        var kept = $"kept: {string.Join(' ', history.Kept.Select(id => Invariant($"{id:x}")))}";
        return Compute(
            [incarnation, .. history.Members.Select(member => member.ClaimUid ?? "ephemeral")],
            history.Members.Select(member => (Invariant($"discard member {member.Index}"), kept))
        );
    }

    public string AcceptOlderHistory(string incarnation, IEnumerable<MemberLive> voters, LogPosition reached) =>
        Compute(
            [incarnation, .. voters.Select(VolumeId)],
            ("go on with an older history", Invariant($"LogPosition {{ Term = {reached.Term}, Index = {reached.Index} }}"))
        );

    public string ReplaceSnapshotVolume(string claimUid) => Compute([claimUid], ($"replace claim {Names.SnapshotClaim}", "snapshots"));

    public string DiscardAllData(string incarnation) => Compute([incarnation], ("begin anew", "quorum lost"));

    public string ReplaceLostCluster(string uid) => Compute([uid], ("found a new cluster", "lost"));

    public string RestoreLostCluster(string uid, EtcdRestore from) =>
        Compute([uid], ($"found a new cluster from {from.GetStableKey(Names.SnapshotClaim)}", "lost"));

    public string StartWithoutRecord(MemberLive[] members) =>
        Compute(
            members.Select(VolumeId),
            members.Select(member => ($"start {Names.Member(member.Index)} with what its volume holds", "record lost"))
        );

    public string RebuildRecord(string incarnation, MemberLive[] members) =>
        Compute(
            [incarnation, .. members.Select(VolumeId)],
            members.Select(member =>
                ($"write the record of {Names.Member(member.Index)} anew", member.Entry is null ? "not listed" : "listed")
            )
        );

    /// <summary>The digest changes if another member starts to respond, or if the surviving member's applied Raft index changes.</summary>
    public string RecoverFromMember(string incarnation, int survivor, ulong appliedIndex, IEnumerable<int> unresponsive) =>
        Compute(
            [incarnation],
            (
                Invariant($"go on with {Names.Member(survivor)} at index {appliedIndex}"),
                $"without {string.Join(", ", unresponsive.Select(Names.Member))}"
            )
        );

    public string RecoverFromSnapshot(string incarnation, string name, KeptSnapshot snapshot) =>
        Compute([incarnation], (Invariant($"go on with {name} {snapshot.For} {snapshot.Taken?.ToUnixTimeSeconds()}"), "quorum lost"));

    /// <param name="snapshot">
    /// The cluster record's entry for the snapshot, if the snapshot is on the cluster's PVC. Snapshot rotation reuses file names, so the
    /// digest includes the snapshot's purpose and time.
    /// </param>
    public string Restore(string incarnation, EtcdRestore from, KeptSnapshot? snapshot)
    {
        var identity = snapshot is { Taken: { } taken } ? Invariant($" {snapshot.For} {taken.ToUnixTimeSeconds()}") : "";
        return Compute([incarnation], ($"restore {from.GetStableKey(Names.SnapshotClaim)}{identity}", "all that the cluster has stored"));
    }

    private static string VolumeId(MemberLive member) => member.Claim?.Uid ?? "ephemeral";

    private string Compute(IEnumerable<string> storageIds, params IEnumerable<(string Name, string Before)> effects) =>
        ApprovalDigest.Compute(cluster, storageIds, effects.Select(effect => new DataEffect(effect.Name, effect.Before, "")), used: 0);
}
