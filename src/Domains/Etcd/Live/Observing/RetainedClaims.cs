namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Identifies the volumes of removed members. A replaced member's volume is deleted only after the replacement becomes a voter, so a failed
/// replacement loses no data. The operator never deletes the volumes of an earlier cluster with the same name.
/// </summary>
internal static class RetainedClaims
{
    public static EtcdLive SeparateVolumes(EtcdLive live)
    {
        var (retained, remainingMembers) = PartitionMembers(live, live.Record?.Retained, live.RetainedVolumes);
        var (former, members) = PartitionMembers(live with { Members = remainingMembers }, live.Record?.Former, live.FormerVolumes);
        var isUnchanged = members == live.Members && retained == live.RetainedVolumes && former == live.FormerVolumes;
        return isUnchanged ? live : live with { Members = members, RetainedVolumes = retained, FormerVolumes = former };
    }

    private static (ImmutableArray<RetainedVolumeLive> Volumes, ImmutableArray<MemberLive> Members) PartitionMembers(
        EtcdLive live,
        RetainedVolumes? recordedVolumes,
        ImmutableArray<RetainedVolumeLive> knownVolumes
    )
    {
        if (recordedVolumes is null)
        {
            return (knownVolumes.IsEmpty ? knownVolumes : [], live.Members);
        }

        var removedMembers = live
            .Members.Where(member => HasOnlyVolume(member) && recordedVolumes.Members.Any(volume => volume.BelongsTo(member)))
            .ToArray();
        var stillRecorded = knownVolumes.Where(retained => recordedVolumes.Members.Any(volume => volume.Index == retained.Index));
        var newlyRetained = removedMembers.Select(member => new RetainedVolumeLive(member.Index, member.Claim!));
        var volumes = stillRecorded.Concat(newlyRetained).DistinctBy(retained => retained.Index).OrderBy(retained => retained.Index);
        return ([.. volumes], live.Members.RemoveAll(removedMembers.Contains));
    }

    private static bool HasOnlyVolume(MemberLive member) =>
        member is { Entry: null, StatefulSet: null, Boot: null, Pod: null, Claim: not null };
}
