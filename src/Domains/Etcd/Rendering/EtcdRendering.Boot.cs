using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using k8s.Models;
using static GitOpsOperator.Reconcile.Rendering.RenderedHash;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    /// <summary>Renders the boot ConfigMap with which the first member creates a new single-member cluster.</summary>
    public static V1ConfigMap NewClusterBoot(EtcdTarget desired, int index, string incarnation) =>
        Boot(desired, index, "new", Alone(desired, index), incarnation);

    /// <summary>
    /// Renders the boot ConfigMap for a learner's first start. <c>ETCD_INITIAL_CLUSTER</c> must exactly match the member list that
    /// MemberAdd returned, including the new member. Otherwise, etcd exits with "member count is unequal".
    /// </summary>
    public static V1ConfigMap JoiningBoot(EtcdTarget desired, int index, ImmutableArray<MemberEntry> members, string incarnation)
    {
        var names = new EtcdNames(desired.Cluster);
        var initialCluster = members
            .OrderBy(member => names.IndexOfPeerUrl(member.PeerUrl) ?? int.MaxValue)
            .ThenBy(member => member.PeerUrl, StringComparer.Ordinal)
            .SelectMany(member => member.PeerUrl.Split(',').Select(url => $"{NameOf(member)}={url}"));
        return Boot(desired, index, "existing", string.Join(',', initialCluster), incarnation);

        // A member that has not started has no name in etcd's member list, so derive the name from its peer URL.
        string NameOf(MemberEntry member)
        {
            if (member.Started)
            {
                return member.Name;
            }

            return names.IndexOfPeerUrl(member.PeerUrl) is { } known
                ? names.Member(known)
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
    public static V1ConfigMap SealedBoot(EtcdTarget desired, int index, string incarnation) =>
        Boot(desired, index, "existing", Alone(desired, index), incarnation);

    private static V1ConfigMap Boot(EtcdTarget desired, int index, string state, string initialCluster, string incarnation) =>
        WithHash(
            new V1ConfigMap
            {
                ApiVersion = "v1",
                Kind = "ConfigMap",
                Metadata = Metadata(desired, new EtcdNames(desired.Cluster).Boot(index), MemberLabels(desired, index)),
                Data = new Dictionary<string, string>
                {
                    [EtcdBoot.InitialClusterKey] = initialCluster,
                    [EtcdBoot.StateKey] = state,
                    [EtcdBoot.TokenKey] = incarnation,
                },
            }
        );

    private static string Alone(EtcdTarget desired, int index) =>
        EtcdBoot.Alone(new EtcdNames(desired.Cluster), index, desired.Transport.IsEncrypted(index));
}
