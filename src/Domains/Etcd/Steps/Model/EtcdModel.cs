using GitOpsOperator.Domains.Etcd.Live.Observing;

namespace GitOpsOperator.Domains.Etcd.Steps.Model;

/// <summary>
/// Simulates the effect of each step and the normal reaction of Kubernetes and etcd, without side effects. The model is used to compute
/// plans, to run model checks and to verify real runs.
/// </summary>
public sealed partial record EtcdModel(EtcdDesired Desired, EtcdHashes Hashes)
{
    /// <summary>The ID of a new cluster in the model. Real cluster IDs are opaque hashes, so any constant works.</summary>
    public const ulong NewClusterId = 0xc1;

    /// <summary>Returns the state right after the step's API calls succeed, before Kubernetes or etcd reacts.</summary>
    public EtcdLive ApplyTo(EtcdLive live, EtcdStep step) => step.ListWrites(new(Desired, live, Hashes)).Aggregate(live, Predict);

    internal static EtcdNames GetNames(EtcdLive live) => new(live.Cluster);

    internal static ulong CreateMemberId(int memberIndex) => 0x1000 + (ulong)memberIndex;

    internal EtcdTarget GetAccepted(EtcdLive live) => Desired.GetEffectiveTarget(live);

    internal StatefulSetLive CreateStatefulSet(EtcdTarget target, int memberIndex, bool isVoter) =>
        new($"set-{memberIndex}", Hashes.StatefulSet(target, memberIndex), isVoter, Terminating: false)
        {
            DesiredHash = Hashes.MemberSettings(target, memberIndex),
            ClaimSize = (target.Spec.Storage as MemberStorage.Persistent)?.Size,
            StorageClass = (target.Spec.Storage as MemberStorage.Persistent)?.StorageClassName,
            Image = target.Spec.Image,
            HasPeerCertificates = target.Transport.HasPeerCertificates,
            ClientTlsMode = target.Transport.Clients,
            TrustedKeys = target.Transport.TrustedKeys,
            TrustDigest = target.Transport.TrustDigest,
            TrustBundle = target.Transport.TrustBundle,
        };

    internal string GetPeerUrl(EtcdLive live, int memberIndex) =>
        GetNames(live).GetPeerUrl(memberIndex, GetAccepted(live).Transport.IsEncrypted(memberIndex));

    internal static EtcdLive WithMemberEntry(EtcdLive live, MemberEntry memberEntry)
    {
        var membership = live.Membership ?? new MembershipLive(NewClusterId, []);
        var index = GetNames(live).ParsePeerIndex(memberEntry.PeerUrl)
            ?? throw new InvalidOperationException($"{memberEntry.PeerUrl} is not a peer URL of {live.Cluster}");
        var entries = membership.Entries.RemoveAll(existing => GetNames(live).ParsePeerIndex(existing.PeerUrl) == index).Add(memberEntry);
        return ChangeMember(live, index, member => member with { Entry = memberEntry }) with
        {
            Membership = membership with { Entries = entries },
            IsSettled = false,
        };
    }

    /// <summary>
    /// Returns the state after the grace period of every unresponsive member has expired. Returns the input instance if no member is within
    /// its grace period.
    /// </summary>
    internal static EtcdLive ExpireGracePeriods(EtcdLive live) =>
        live
            .Members.Where(member => MemberHealth.IsUnresponsive(member) && !MemberHealth.IsUnresponsiveForLong(member))
            .Aggregate(live, (liveBefore, member) => ChangeMember(liveBefore, member.Index, UnresponsiveMember.MakeUnresponsiveForLong));

    /// <summary>
    /// Marks the deleted pods on failed nodes as stuck, because only a running kubelet can confirm that a pod has stopped. Returns the
    /// input instance if there is no such pod.
    /// </summary>
    internal static EtcdLive MarkStuckPods(EtcdLive live) =>
        live.Members.Where(IsPodNewlyStuck).Aggregate(live, (liveBefore, member) => ChangeMember(liveBefore, member.Index, MarkPodStuck));

    private static bool IsPodNewlyStuck(MemberLive member)
    {
        var isOnFailedNode = member.Pod is { OutageId: not null, Node: not null };
        var isBeingDeleted = member is { Pod.Terminating: true } or { StatefulSet.Terminating: true };
        var isAlreadyMarked = member.Pod is { StuckOnNode: not null };
        return isOnFailedNode && isBeingDeleted && !isAlreadyMarked;
    }

    private static MemberLive MarkPodStuck(MemberLive member) =>
        member with
        {
            Pod = member.Pod! with { Terminating = true, StuckOnNode = member.Pod.Node },
        };

    /// <summary>
    /// Restarts the grace period of all members if none of them has a StatefulSet or a pod, as in a hibernating cluster. The time during
    /// which the members were stopped does not show whether they can start.
    /// </summary>
    internal static EtcdLive RestartGracePeriodsIfAllStopped(EtcdLive live)
    {
        var areAllMembersStopped = live.Members.All(member => member is { StatefulSet: null, Pod: null, IsSetRefused: false });
        if (!areAllMembersStopped)
        {
            return live;
        }

        return live with
        {
            Members = [.. live.Members.Select(member => member with { Endpoint = new EndpointLive.Unreachable(IsBeyondGrace: false) })],
        };
    }

    internal static EtcdLive ChangeMember(EtcdLive live, int memberIndex, Func<MemberLive, MemberLive> change)
    {
        var oldMember = live.Members.FirstOrDefault(member => member.Index == memberIndex) ?? new MemberLive(memberIndex);
        var newMember = change(oldMember);
        var otherMembers = live.Members.Where(member => member.Index != memberIndex);
        // A member exists only while it has an entry in the etcd member list or at least one Kubernetes object.
        var exists = newMember.Entry is not null || MemberHealth.HasObjects(newMember);
        var members = exists ? otherMembers.Append(newMember) : otherMembers;
        return RetainedClaims.SeparateVolumesFromMembers(live with { Members = [.. members.OrderBy(member => member.Index)] });
    }
}
