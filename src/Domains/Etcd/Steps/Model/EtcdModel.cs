using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// Simulates the effect of each step and the normal reaction of Kubernetes and etcd, without side effects. The model is used to compute
/// plans, to run model checks and to verify real runs.
/// </summary>
public sealed partial record EtcdModel(EtcdDesired Desired, EtcdHashes Hashes)
{
    /// <summary>The ID of a new cluster in the model. Real cluster IDs are opaque hashes, so any constant works.</summary>
    public const ulong NewClusterId = 0xc1;

    /// <summary>Returns the state right after the step's API calls succeed, before Kubernetes or etcd reacts.</summary>
    public EtcdLive ApplyTo(EtcdLive live, EtcdStep step) => step.ApplyTo(live, this);

    internal static EtcdNames Names(EtcdLive live) => new(live.Cluster);

    internal static ulong NewMemberId(int index) => 0x1000 + (ulong)index;

    /// <summary>Returns the desired state from the last manifest that the operator accepted.</summary>
    internal EtcdTarget Accepted(EtcdLive live) => Desired.InForce(live);

    internal MemberTarget Target(EtcdLive live, int index) => new(Accepted(live), live, index, Hashes);

    internal StatefulSetLive Set(EtcdLive live, int index, bool voter) => Set(Target(live, index).OnCreation, index, voter);

    internal StatefulSetLive Set(EtcdTarget desired, int index, bool voter) =>
        new($"set-{index}", Hashes.StatefulSet(desired, index), voter, Terminating: false)
        {
            DesiredHash = Hashes.Desired(desired, index),
            ClaimSize = (desired.Spec.Storage as EtcdStorage.Persistent)?.Size,
            StorageClass = (desired.Spec.Storage as EtcdStorage.Persistent)?.StorageClassName,
            Image = desired.Spec.Image,
            HasPeerCertificates = desired.Transport.HasPeerCertificates,
            Clients = desired.Transport.Clients,
            Trusted = desired.Transport.TrustedKeys,
            TrustDigest = desired.Transport.TrustDigest,
            Trust = desired.Transport.Trust,
        };

    internal BootLive Sealed(EtcdLive live, int index) => new(true, $"{Names(live).Member(index)}={PeerUrl(live, index)}");

    internal string PeerUrl(EtcdLive live, int index) => Names(live).PeerUrl(index, Accepted(live).Transport.IsEncrypted(index));

    /// <summary>Updates a member's peer URL if the member is switching between plaintext and TLS.</summary>
    internal EtcdLive Move(EtcdLive live, int index) =>
        Accepted(live).Transport.Moving.Contains(index) && live.Members.FirstOrDefault(member => member.Index == index)?.Entry is { } entry
            ? List(live, entry with { PeerUrl = Names(live).PeerUrl(index, Accepted(live).Transport.Moved(index).IsEncrypted(index)) })
            : live;

    internal EtcdLive Start(EtcdLive live, int index, string initialCluster) =>
        Change(
            live,
            index,
            m => m with { Boot = new BootLive(false, initialCluster), StatefulSet = m.StatefulSet ?? Set(live, index, voter: false) }
        );

    internal static EtcdLive List(EtcdLive live, MemberEntry entry)
    {
        var membership = live.Membership ?? new MembershipLive(NewClusterId, []);
        var index =
            Names(live).IndexOfPeerUrl(entry.PeerUrl)
            ?? throw new InvalidOperationException($"{entry.PeerUrl} is not a peer URL of {live.Cluster}");
        var entries = membership.Entries.RemoveAll(e => Names(live).IndexOfPeerUrl(e.PeerUrl) == index).Add(entry);
        return Change(live, index, m => m with { Entry = entry }) with
        {
            Membership = membership with { Entries = entries },
            Settled = false,
        };
    }

    internal static EtcdLive Label(EtcdLive live, int index, bool voter) =>
        Change(
            live,
            index,
            m =>
                m with
                {
                    StatefulSet = m.StatefulSet is { } set ? set with { VoterRole = voter } : null,
                    Pod = m.Pod is { } pod ? pod with { VoterRole = voter } : null,
                }
        );

    internal static EtcdLive Grant(EtcdLive live, Func<EtcdAuth, EtcdAuth> change) =>
        live with
        {
            Auth = live.Auth! with { Granted = change(live.Auth.Granted) },
        };

    /// <summary>
    /// Returns the state after the grace period of every unresponsive member has expired. Returns the input instance if no member is within
    /// its grace period.
    /// </summary>
    internal static EtcdLive PastGrace(EtcdLive live) =>
        live
            .Members.Where(member => MemberHealth.IsUnresponsive(member) && !MemberHealth.IsUnresponsiveForLong(member))
            .Aggregate(live, (before, member) => Change(before, member.Index, UnresponsiveMember.ForLong));

    /// <summary>
    /// Marks the deleted pods on failed nodes as stuck, because only a running kubelet can confirm that a pod has stopped. Returns the
    /// input instance if there is no such pod.
    /// </summary>
    internal static EtcdLive MarkStuckPods(EtcdLive live) =>
        live
            .Members.Where(member => member.Pod is { Outage: not null, Node: not null, StuckOn: null })
            .Where(member => member is { Pod.Terminating: true } or { StatefulSet.Terminating: true })
            .Aggregate(
                live,
                (before, member) =>
                    Change(before, member.Index, m => m with { Pod = m.Pod! with { Terminating = true, StuckOn = m.Pod.Node } })
            );

    /// <summary>
    /// Restarts the grace period of all members if none of them has a StatefulSet or a pod, as in a hibernating cluster. The time during
    /// which the members were stopped does not show whether they can start.
    /// </summary>
    internal static EtcdLive ResetTimersIfStopped(EtcdLive live) =>
        live.Members.All(member => member is { StatefulSet: null, Pod: null, IsSetRefused: false })
            ? live with
            {
                Members = [.. live.Members.Select(member => member with { Endpoint = new EndpointLive.Unreachable(false) })],
            }
            : live;

    internal static EtcdLive Change(EtcdLive live, int index, Func<MemberLive, MemberLive> change)
    {
        var before = live.Members.FirstOrDefault(m => m.Index == index) ?? new MemberLive(index);
        var after = change(before);
        var others = live.Members.Where(m => m.Index != index);
        // A member exists only while it has an entry in the etcd member list or at least one Kubernetes object.
        var exists = after.Entry is not null || MemberHealth.HasObjects(after);
        return RetainedClaims.SetApart(live with { Members = [.. (exists ? others.Append(after) : others).OrderBy(m => m.Index)] });
    }
}
