using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Finds the manifest that a member's StatefulSet was rendered from. During a rollout, this is the previous manifest until the member is
/// updated. Drift is detected and reverted against this manifest, so that a revert never applies a Git change early.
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

        // The second candidate applies to a member that joined before the accepted version was tested.
        EtcdDesired[] former = [inForce.BeforeItsTurn(live, waiting, member.Index).WithVolumesOf(set), accepted.WithReleaseOf(waiting)];
        return Array.Find(former, document => hashes.Desired(document, member.Index) == set.DesiredHash) ?? accepted;
    }
}
