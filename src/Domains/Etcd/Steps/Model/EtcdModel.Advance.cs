using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Models the changes that Kubernetes and etcd make without the operator.</summary>
public sealed partial record EtcdModel
{
    /// <summary>
    /// Advances every ongoing process by one step, assuming no failures. Pods start, briefly unresponsive members reconnect, learners catch
    /// up, and a leader is elected. Returns the input state if the cluster is idle.
    /// </summary>
    public EtcdLive Advance(EtcdLive live)
    {
        if (live.MissingConnections is not null)
        {
            return live with { MissingConnections = null };
        }

        if (live.RetainedVolumes.Any(volume => volume.Claim.Terminating))
        {
            return live with { RetainedVolumes = live.RetainedVolumes.RemoveAll(volume => volume.Claim.Terminating) };
        }

        bool UsesAuth() => GetAccepted(live).Spec.Auth is not null || live.Record is { HasAuth: true };
        if (live is { Auth: null, Membership: not null } && UsesAuth() && AuthStatusSupport.IsSafe(live))
        {
            // The operator queries etcd's users only if the manifest or the cluster record refers to authentication.
            return live with { Auth = AuthLive.Untouched };
        }

        if (live.Certificates is { Authority: null } certificates && GetAccepted(live).Spec.Tls?.ExternalSecret is not null)
        {
            // Assume that the user has created the external Secret.
            return live with { Certificates = certificates with { Authority = CreateFirstCa() } };
        }

        return AdvanceMembersAndTools(live);
    }

    private EtcdLive AdvanceMembersAndTools(EtcdLive live)
    {
        var after = ElectLeader(live.Members.Select(member => member.Index).ToArray().Aggregate(live, AdvanceMember));
        after = after with { Certificates = MarkLoaded(after.Certificates) };
        var hasChanged =
            !after.Members.SequenceEqual(live.Members)
            || !after.ForeignVoters.SequenceEqual(live.ForeignVoters)
            || !ReferenceEquals(after.Certificates, live.Certificates);
        after = AdvanceSnapshot(after);
        if (hasChanged)
        {
            return after with { Settled = false };
        }

        var areToolsIdle =
            ReferenceEquals(after.Snapshot, live.Snapshot)
            && ReferenceEquals(after.SnapshotClaim, live.SnapshotClaim)
            && ReferenceEquals(after.Restore, live.Restore);
        return after.Settled && areToolsIdle ? live : after with { Settled = true };
    }

    /// <summary>
    /// Advances the snapshot or restore pod by one step. Returns the input state if no snapshot or restore is in progress.
    /// </summary>
    internal static EtcdLive AdvanceSnapshot(EtcdLive live) =>
        live switch
        {
            { Restore: { State: SnapshotState.InProgress } pod } => live with { Restore = pod with { State = SnapshotState.Verified } },
            { Snapshot.Terminating: true } => live with { Snapshot = null },
            { Snapshot: null, SnapshotClaim.Terminating: true } => live with { SnapshotClaim = null },
            { Snapshot: { State: SnapshotState.InProgress } pod } => live with { Snapshot = pod with { State = SnapshotState.Verified } },
            _ => live,
        };

    /// <summary>Advances one member by one step. Returns the input state if the member is idle.</summary>
    internal EtcdLive AdvanceMember(EtcdLive live, int index)
    {
        return live.Members.First(member => member.Index == index) switch
        {
            { Pod: not null, StatefulSet.Terminating: true } or { Pod.Terminating: true } => Change(current =>
                current with
                {
                    Pod = null,
                    Endpoint = new EndpointLive.Unreachable(false),
                }
            ),
            { StatefulSet.Terminating: true } => Change(current => current with { StatefulSet = null }),
            { Claim.Terminating: true, Pod: null } => Change(current => current with { Claim = null }),
            { StatefulSet: not null, Pod: null } => Change(current => CreatePod(live, current)),
            var member when IsStarting(live, member) && MayRun(live, member) => SimulateStartup(live, member),
            // A new member responds shortly before its name appears in the etcd member list.
            { Entry: { Started: false } entry, Endpoint: EndpointLive.Reachable } => WithMemberEntry(
                live,
                entry with
                {
                    Name = GetNames(live).GetMemberName(index),
                }
            ),
            // A promoted member sees its own promotion slightly later than the other members do.
            { Entry.IsLearner: false, Endpoint: EndpointLive.Reachable { Status: { IsLearner: true } staleStatus } } => SetStatus(
                staleStatus with
                {
                    IsLearner = false,
                }
            ),
            { Entry.IsLearner: true, Endpoint: EndpointLive.Reachable { Status: var status } }
                when status.LeaderId != 0 && status.RaftIndex < GetCommitIndex(live) => SetStatus(
                WithLog(status, AdvanceLogIndex(status.RaftIndex, GetCommitIndex(live)))
            ),
            { Endpoint: EndpointLive.Reachable { Status: { StorageVersion: { } storageVersion } status } }
                when FindClusterVersion(live) is { } release && release != storageVersion => SetStatus(
                status with
                {
                    StorageVersion = release,
                }
            ),
            { Claim: { ExpansionError: null } claim } when claim.Capacity < claim.Size => Change(current =>
                current with
                {
                    Claim = claim with { Capacity = claim.Size },
                }
            ),
            _ => live,
        };

        EtcdLive Change(Func<MemberLive, MemberLive> change) => ChangeMember(live, index, change);

        EtcdLive SetStatus(EndpointStatus next) => Change(current => current with { Endpoint = new EndpointLive.Reachable(next) });
    }

    private MemberLive CreatePod(EtcdLive live, MemberLive member)
    {
        var isPersistent = GetAccepted(live).Spec.Storage is MemberStorage.Persistent;
        // On an empty volume, a member with a sealed boot ConfigMap exits immediately. A member that has never run starts normally.
        var dataLost = member.Boot is { Sealed: true } && member.Claim is null;
        return member with
        {
            Claim = isPersistent
                ? member.Claim ?? new ClaimLive($"claim-{member.Index}", Terminating: false) { Size = member.StatefulSet!.ClaimSize }
                : null,
            Pod = new PodLive(
                CreatePodUid(live, member.Index),
                PodPhase.Running,
                false,
                0,
                member.StatefulSet!.VoterRole,
                Terminating: false,
                dataLost
            )
            {
                SpecHash = member.StatefulSet.SpecHash,
                DesiredHash = member.StatefulSet.DesiredHash,
                Image = member.StatefulSet.Image,
                HasPeerCertificates = member.StatefulSet.HasPeerCertificates,
                Trusted = member.StatefulSet.Trusted,
            },
            Endpoint = new EndpointLive.Unreachable(false),
        };
    }

    /// <summary>Returns the UID for a new pod. The UID must differ from the UID of the member's previous pod.</summary>
    private static string CreatePodUid(EtcdLive live, int index)
    {
        var uid = string.Create(CultureInfo.InvariantCulture, $"pod-{index}");
        return live.Record?.Intent is EtcdIntent.Update { Pod: { } oldUid } && oldUid == uid ? $"{uid}-again" : uid;
    }

    private EtcdVersion GetImageVersion(EtcdLive live, string? image)
    {
        var spec = GetAccepted(live).Spec;
        return image is not null && image != spec.Image && EtcdImage.ParseImageVersion(image) is { } version ? version : spec.Version;
    }

    /// <summary>Returns whether an unresponsive member is expected to respond soon.</summary>
    private bool IsStarting(EtcdLive live, MemberLive member) =>
        member is { Boot: not null, Pod: { DataLost: false, NodeNotReadyReason: null } }
        && MemberHealth.IsUnresponsive(member)
        && !MemberHealth.IsUnresponsiveForLong(member)
        && MayStart(live, member);

    private static bool MayRun(EtcdLive live, MemberLive member) => member.Entry is not null || live.Record is { ClusterId: null };

    private EtcdLive SimulateStartup(EtcdLive live, MemberLive member)
    {
        var name = GetNames(live).GetMemberName(member.Index);
        var entry = member.Entry ?? new MemberEntry(CreateMemberId(member.Index), name, GetPeerUrl(live, member.Index), IsLearner: false);
        var logIndex = entry.Started || !entry.IsLearner ? GetCommitIndex(live) : 0;
        var withEntry = entry.Started && member.Entry is not null ? live : WithMemberEntry(live, entry with { Name = name });
        return ChangeMember(withEntry, member.Index, MarkRunning);

        MemberLive MarkRunning(MemberLive current)
        {
            var pod = current.Pod! with { Ready = !entry.IsLearner, Problem = null, WaitingReason = null };
            var version = GetImageVersion(live, pod.Image);
            var status = new EndpointStatus(
                withEntry.Membership?.ClusterId ?? withEntry.Record?.ClusterId ?? NewClusterId,
                entry.Id,
                LeaderId: 0,
                GetRaftTerm(live),
                logIndex,
                logIndex,
                entry.IsLearner,
                LinearizableRead: false,
                version.ToString(),
                DbSizeBytes: 0,
                Alarms: []
            );
            return current with { Pod = pod, Endpoint = new EndpointLive.Reachable(WithStorageVersion(live, status, version)) };
        }
    }
}
