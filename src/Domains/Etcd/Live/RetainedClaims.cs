using System.Collections.Immutable;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Identifies the volumes of removed members. A replaced member's volume is deleted only after the replacement becomes a voter, so a failed
/// replacement loses no data. The operator never deletes the volumes of an earlier incarnation.
/// </summary>
internal static class RetainedClaims
{
    /// <summary>Moves members that consist only of a retained PVC from the member list to the volume lists.</summary>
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

    /// <summary>Returns the recorded volumes that still exist, and the remaining members.</summary>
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
