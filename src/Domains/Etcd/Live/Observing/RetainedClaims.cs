namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>
/// Identifies the volumes of removed members. A replaced member's volume is deleted only after the replacement becomes a voter, so a failed
/// replacement loses no data. The operator never deletes the volumes of an earlier cluster with the same name.
/// </summary>
internal static class RetainedClaims
{
    public static EtcdLive SeparateVolumesFromMembers(EtcdLive live)
    {
        var (retainedVolumes, membersWithoutRetainedVolumes) = PartitionMembers(live.Members, live.Record?.Retained, live.RetainedVolumes);
        var (formerVolumes, currentMembers) = PartitionMembers(membersWithoutRetainedVolumes, live.Record?.Former, live.FormerVolumes);
        var isUnchanged = currentMembers == live.Members && retainedVolumes == live.RetainedVolumes && formerVolumes == live.FormerVolumes;
        return isUnchanged
            ? live
            : live with
            {
                Members = currentMembers,
                RetainedVolumes = retainedVolumes,
                FormerVolumes = formerVolumes,
            };
    }

    private static (ImmutableArray<RetainedVolumeLive> Volumes, ImmutableArray<MemberLive> Members) PartitionMembers(
        ImmutableArray<MemberLive> members,
        RetainedVolumes? recordedVolumes,
        ImmutableArray<RetainedVolumeLive> knownVolumes
    )
    {
        if (recordedVolumes is null)
        {
            return (ClearUnlessEmpty(knownVolumes), members);
        }

        bool HasRecordedVolume(MemberLive member) => recordedVolumes.Members.Any(volume => volume.BelongsTo(member));

        var recordedIndexes = recordedVolumes.Members.Select(volume => volume.Index);
        var removedMembers = members.Where(HasOnlyVolume).Where(HasRecordedVolume).ToArray();
        var stillRecordedVolumes = knownVolumes.Where(volume => recordedIndexes.Contains(volume.Index));
        var newVolumes = removedMembers.Select(member => new RetainedVolumeLive(member.Index, member.Claim!));
        var volumes = stillRecordedVolumes.Concat(newVolumes).DistinctBy(volume => volume.Index).OrderBy(volume => volume.Index);
        return ([.. volumes], members.RemoveAll(removedMembers.Contains));
    }

    /// <summary>Reuses an array that is already empty, because changes are detected by comparing arrays by reference.</summary>
    private static ImmutableArray<RetainedVolumeLive> ClearUnlessEmpty(ImmutableArray<RetainedVolumeLive> volumes) =>
        volumes.IsEmpty ? volumes : [];

    private static bool HasOnlyVolume(MemberLive member) =>
        member is { Entry: null, StatefulSet: null, Boot: null, Pod: null, Claim: not null };
}
