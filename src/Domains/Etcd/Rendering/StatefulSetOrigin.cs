using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Finds the manifest from which a member's StatefulSet was rendered. During a rollout, a member that has not been updated yet still uses
/// the previous manifest. The operator compares each member with the manifest that the member currently uses. Reverting drift therefore
/// never applies a Git change before the rollout reaches the member.
/// </summary>
internal static class StatefulSetOrigin
{
    public static EtcdDesired Document(EtcdDesired inForce, EtcdLive live, MemberLive member, EtcdHashes hashes)
    {
        if (member.StatefulSet is not { } set)
        {
            return inForce;
        }

        // Volume claim templates are immutable, so a difference in them is never drift.
        var accepted = inForce.WithVolumesOf(set);
        if (live.Record?.Waiting is not { } waiting || hashes.Desired(accepted, member.Index) == set.DesiredHash)
        {
            return accepted;
        }

        // The second candidate combines the accepted manifest with the previous etcd release. A member uses that combination if the member
        // joined before the new release was tested.
        EtcdDesired[] former = [inForce.BeforeItsTurn(live, waiting, member.Index).WithVolumesOf(set), accepted.WithReleaseOf(waiting)];
        return Array.Find(former, document => hashes.Desired(document, member.Index) == set.DesiredHash) ?? accepted;
    }
}
