using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Finds what a member's StatefulSet was made from: the accepted document, or until its turn the one before. What somebody has changed of
/// the object is told by that, and reverted to it, so that nothing of git's own change comes early.
/// </summary>
internal static class StatefulSetOrigin
{
    public static EtcdDesired Document(EtcdDesired inForce, EtcdLive live, MemberLive member, EtcdHashes hashes)
    {
        if (member.StatefulSet is not { } set)
        {
            return inForce;
        }

        // Its volumes can never be changed, so they are nobody's change either.
        var accepted = inForce.WithVolumesOf(set);
        if (live.Record?.Waiting is not { } waiting || hashes.Desired(accepted, member.Index) == set.DesiredHash)
        {
            return accepted;
        }

        // The second is what a member gets that joins before the accepted version was tried.
        EtcdDesired[] former = [inForce.BeforeItsTurn(live, waiting, member.Index).WithVolumesOf(set), accepted.WithReleaseOf(waiting)];
        return Array.Find(former, document => hashes.Desired(document, member.Index) == set.DesiredHash) ?? accepted;
    }
}
