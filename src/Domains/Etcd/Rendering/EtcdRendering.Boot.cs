using GitOpsOperator.Domains.Etcd.Live;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    public static V1ConfigMap RenderNewClusterBoot(EtcdTarget desired, int index, string incarnation) =>
        RenderBoot(desired, index, "new", FormatSingleMemberList(desired, index), incarnation);

    /// <summary>
    /// Renders the boot ConfigMap for a learner's first start. <c>ETCD_INITIAL_CLUSTER</c> must exactly match the member list that
    /// MemberAdd returned, including the new member. Otherwise, etcd exits with "member count is unequal".
    /// </summary>
    public static V1ConfigMap RenderJoiningBoot(EtcdTarget desired, int index, ImmutableArray<MemberEntry> members, string incarnation)
    {
        var names = new EtcdNames(desired.Cluster);
        var initialCluster = members
            .OrderBy(member => names.ParsePeerIndex(member.PeerUrl) ?? int.MaxValue)
            .ThenBy(member => member.PeerUrl, StringComparer.Ordinal)
            .SelectMany(member => member.PeerUrl.Split(',').Select(url => $"{GetName(member)}={url}"));
        return RenderBoot(desired, index, "existing", string.Join(',', initialCluster), incarnation);

        // A member that has not started has no name in etcd's member list, so derive the name from its peer URL.
        string GetName(MemberEntry member)
        {
            if (member.Started)
            {
                return member.Name;
            }

            return names.ParsePeerIndex(member.PeerUrl) is { } memberIndex
                ? names.GetMemberName(memberIndex)
                : throw new InvalidOperationException(
                    $"{desired.Cluster}: cannot build the initial cluster list. The member at {member.PeerUrl} has no name, because it "
                        + "has never started and is not managed by the operator"
                );
        }
    }

    /// <summary>
    /// Renders the sealed boot ConfigMap, which lists no peers. A member uses this ConfigMap for every start except its first. A member
    /// with data ignores these settings, and a member without data finds no peers and exits. Without the sealed ConfigMap, a follower that
    /// lost its data would rejoin under its old ID with no memory of its Raft votes. Likewise, a first member that lost its data would
    /// create a new, empty cluster and acknowledge writes.
    /// </summary>
    public static V1ConfigMap RenderSealedBoot(EtcdTarget desired, int index, string incarnation) =>
        RenderBoot(desired, index, "existing", FormatSingleMemberList(desired, index), incarnation);

    private static V1ConfigMap RenderBoot(EtcdTarget desired, int index, string state, string initialCluster, string incarnation) =>
        WithHash(
            new V1ConfigMap
            {
                ApiVersion = "v1",
                Kind = "ConfigMap",
                Metadata = RenderMetadata(desired, new EtcdNames(desired.Cluster).GetBootName(index), GetMemberLabels(desired, index)),
                Data = new Dictionary<string, string>
                {
                    [EtcdBoot.InitialClusterKey] = initialCluster,
                    [EtcdBoot.StateKey] = state,
                    [EtcdBoot.TokenKey] = incarnation,
                },
            }
        );

    private static string FormatSingleMemberList(EtcdTarget desired, int index) =>
        EtcdBoot.FormatSingleMember(new EtcdNames(desired.Cluster), index, desired.Transport.IsEncrypted(index));
}
