using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Identifies the volumes of removed members. A replaced member's volume is deleted only after the replacement becomes a voter, so a failed
/// replacement loses no data. The operator never deletes the volumes of an earlier cluster with the same name.
/// </summary>
internal static class RetainedClaims
{
    /// <summary>
    /// Finds the removed members that have no Kubernetes objects left except a retained PVC. Moves those members from <c>Members</c> to
    /// <c>RetainedVolumes</c> or <c>FormerVolumes</c>.
    /// </summary>
    public static EtcdLive SetApart(EtcdLive live)
    {
        var (retained, left) = Find(live, live.Record?.Retained, live.RetainedVolumes);
        var (former, members) = Find(live with { Members = left }, live.Record?.Former, live.FormerVolumes);
        return members == live.Members && retained == live.RetainedVolumes && former == live.FormerVolumes
            ? live
            : live with
            {
                Members = members,
                RetainedVolumes = retained,
                FormerVolumes = former,
            };
    }

    /// <summary>
    /// Splits the members into two groups: the retained volumes that the cluster record lists, and all remaining members.
    /// </summary>
    private static (ImmutableArray<RetainedVolumeLive> Volumes, ImmutableArray<MemberLive> Members) Find(
        EtcdLive live,
        RetainedVolumes? named,
        ImmutableArray<RetainedVolumeLive> known
    )
    {
        if (named is null)
        {
            return (known.IsEmpty ? known : [], live.Members);
        }

        var apart = live.Members.Where(member => IsVolumeAlone(member) && named.Members.Any(volume => volume.IsOf(member))).ToArray();
        return (
            [
                .. known
                    .Where(kept => named.Members.Any(volume => volume.Index == kept.Index))
                    .Concat(apart.Select(member => new RetainedVolumeLive(member.Index, member.Claim!)))
                    .DistinctBy(kept => kept.Index)
                    .OrderBy(kept => kept.Index),
            ],
            live.Members.RemoveAll(apart.Contains)
        );
    }

    private static bool IsVolumeAlone(MemberLive member) =>
        member is { Entry: null, StatefulSet: null, Boot: null, Pod: null, Claim: not null };
}
