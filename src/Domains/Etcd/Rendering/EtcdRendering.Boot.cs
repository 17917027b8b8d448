using static GitOpsOperator.Reconcile.Objects.Writing.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    public static V1ConfigMap RenderNewClusterBoot(EtcdTarget desired, int memberIndex, string incarnation) =>
        RenderBootConfigMap(desired, memberIndex, "new", FormatSingleMemberList(desired, memberIndex), incarnation);

    /// <summary>
    /// Renders the boot ConfigMap for a learner's first start. <c>ETCD_INITIAL_CLUSTER</c> must exactly match the member list that
    /// MemberAdd returned, including the new member. Otherwise, etcd exits with "member count is unequal".
    /// </summary>
    public static V1ConfigMap RenderJoiningBoot(
        EtcdTarget desired,
        int memberIndex,
        ImmutableArray<MemberEntry> members,
        string incarnation
    )
    {
        var names = new EtcdNames(desired.Cluster);
        var sortedMembers = members
            .OrderBy(member => names.ParsePeerIndex(member.PeerUrl) ?? int.MaxValue)
            .ThenBy(member => member.PeerUrl, StringComparer.Ordinal);
        var peers = new List<string>();
        foreach (var member in sortedMembers)
        {
            var memberName = GetOrDeriveMemberName(desired.Cluster, member);
            peers.AddRange(member.PeerUrl.Split(',').Select(url => $"{memberName}={url}"));
        }

        return RenderBootConfigMap(desired, memberIndex, "existing", initialCluster: string.Join(',', peers), incarnation);
    }

    /// <summary>A member that has not started has no name in etcd's member list, so its name is derived from its peer URL.</summary>
    private static string GetOrDeriveMemberName(ClusterKey cluster, MemberEntry member)
    {
        if (member.Started)
        {
            return member.Name;
        }

        var names = new EtcdNames(cluster);
        if (names.ParsePeerIndex(member.PeerUrl) is { } memberIndex)
        {
            return names.GetMemberName(memberIndex);
        }

        throw new InvalidOperationException(
            $"{cluster}: cannot build the initial cluster list. The member at {member.PeerUrl} has no name, because it "
                + "has never started and is not managed by the operator"
        );
    }

    /// <summary>
    /// Renders the sealed boot ConfigMap, which lists no peers. A member uses this ConfigMap for every start except its first. A member
    /// with data ignores these settings, and a member without data finds no peers and exits. Without the sealed ConfigMap, a follower that
    /// lost its data would rejoin under its old ID with no memory of its Raft votes. Likewise, a first member that lost its data would
    /// create a new, empty cluster and acknowledge writes.
    /// </summary>
    public static V1ConfigMap RenderSealedBoot(EtcdTarget desired, int memberIndex, string incarnation) =>
        RenderBootConfigMap(desired, memberIndex, "existing", FormatSingleMemberList(desired, memberIndex), incarnation);

    private static V1ConfigMap RenderBootConfigMap(
        EtcdTarget desired,
        int memberIndex,
        string initialClusterState,
        string initialCluster,
        string incarnation
    ) =>
        AddHashAnnotation(
            new V1ConfigMap
            {
                ApiVersion = "v1",
                Kind = "ConfigMap",
                Metadata = RenderMetadata(
                    desired,
                    new EtcdNames(desired.Cluster).GetBootName(memberIndex),
                    GetMemberLabels(desired, memberIndex)
                ),
                Data = new Dictionary<string, string>
                {
                    [EtcdBoot.InitialClusterKey] = initialCluster,
                    [EtcdBoot.StateKey] = initialClusterState,
                    [EtcdBoot.TokenKey] = incarnation,
                },
            }
        );

    private static string FormatSingleMemberList(EtcdTarget desired, int memberIndex) =>
        EtcdBoot.FormatSingleMember(new EtcdNames(desired.Cluster), memberIndex, desired.Transport.IsEncrypted(memberIndex));
}
