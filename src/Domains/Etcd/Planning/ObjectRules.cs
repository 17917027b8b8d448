using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Kubernetes objects that are missing or behind. These steps change no membership.</summary>
internal static class ObjectRules
{
    public static Decision<EtcdStep>? SharedObjects(EtcdPlanningContext context)
    {
        var live = context.Live.Shared;
        var wanted = context.Hashes.Shared(context.Accepted, context.MinAvailable);
        if (
            live == wanted
            || (RefusedClientService(context) is not null && live with { ClientServiceHash = wanted.ClientServiceHash } == wanted)
        )
        {
            return null;
        }

        if (RefusedClientService(context) is { IsForbidden: true })
        {
            return new Act(new EtcdStep.ApplyShared(context.MinAvailable) { SkipsClientService = true });
        }

        var isServiceChanged = live.ClientServiceHash is { } hash && hash != wanted.ClientServiceHash;
        return new Act(
            new EtcdStep.ApplyShared(context.MinAvailable)
            {
                ClientServiceType = isServiceChanged ? (context.Accepted.Spec.ClientService ?? EtcdClientService.Default).Type : null,
            }
        );
    }

    /// <summary>
    /// Says what is in the way of the Service for clients once all else is done: members are repaired and certificates renewed without it.
    /// </summary>
    public static Blocked? ClientServiceRefused(EtcdPlanningContext context) =>
        RefusedClientService(context) is { } refused ? new(refused.Why) : null;

    private static RefusedService? RefusedClientService(EtcdPlanningContext context) =>
        context.Live.RefusedClientService is { } refused
        && refused.Hash == context.Hashes.Shared(context.Accepted, context.MinAvailable).ClientServiceHash
            ? refused
            : null;

    /// <summary>Before any member runs: a port that is open for a moment is open.</summary>
    public static Decision<EtcdStep>? NetworkPolicy(EtcdPlanningContext context)
    {
        if (context.Live.NetworkPolicy is not { } policy)
        {
            return context.Accepted.Spec.Clients is null ? null : new Blocked(PoliciesNotManaged());
        }

        // Members of both clusters may have to reach each other, and nobody else is let in on the record's word.
        var isKept = policy.Hash is not null && ImportRules.IsNotAskedFor(context.Desired, context.Record);
        return isKept || policy.Hash == EtcdRendering.NetworkPolicyHash(context.Accepted)
            ? null
            : new Act(new EtcdStep.ApplyNetworkPolicy());
    }

    public static Blocker PoliciesNotManaged() =>
        new(
            EtcdBlockers.NetworkPoliciesNotManaged,
            "spec.networkPolicy says who may connect, and this operator is not told to make NetworkPolicies",
            "Set etcd.networkPolicies: true in the operator's configuration, and give it the rights that deploy/rbac.yaml has"
        );

    // As early as possible: a member that is wiped before it is sealed could come back under its old id having forgotten its votes.
    public static Act? Seal(EtcdPlanningContext context) =>
        context.Live.Members.FirstOrDefault(m => m is { Boot.Sealed: false } && HasStartedOnce(m)) is { } member
            ? new(new EtcdStep.SealMember(member.Index))
            : null;

    private static bool HasStartedOnce(MemberLive member) => member.Entry is { Started: true } || !MemberHealth.IsSilent(member);

    public static Act? RestoreMember(EtcdPlanningContext context) =>
        context.Live.Members.FirstOrDefault(m => IsKept(context, m) && m is { StatefulSet: null } or { Boot: null } && CanHoldData(m))
            is { } member
            ? new(new EtcdStep.RestoreMember(member.Index, member.Entry is not { IsLearner: true } && context.Intent is not EtcdIntent.Add))
            : null;

    /// <summary>
    /// It has started before and stays. Where etcd cannot be asked, whoever is to leave may still be listed, and whoever was joining may
    /// vote by now: either may be the missing quorum. Only one whose boot is not sealed, or is still to come, has never started.
    /// </summary>
    private static bool IsKept(EtcdPlanningContext context, MemberLive member) =>
        !HistoryChoice.IsDiscarded(context.Desired, context.Record, member)
        && !IsLeftBehind(context, member)
        && (
            context.Live.Membership is null
                ? context.Intent is not EtcdIntent.Add { Index: var joining }
                    || joining != member.Index
                    || (member.Boot is not { Sealed: false } && !AwaitsFirstBoot(member))
                : member.Entry is { Started: true }
                    && (context.Intent is not EtcdIntent.Remove { Index: var leaving } || leaving != member.Index)
        );

    /// <summary>
    /// Returns whether a joining member may be waiting for its name in DNS (<see cref="EtcdStep.StartMember"/>). A sealed boot would keep
    /// it from joining. That wait ends with the grace period, so one whose boot was deleted instead gets it back then.
    /// </summary>
    private static bool AwaitsFirstBoot(MemberLive member) =>
        member is { Boot: null, StatefulSet.HasPeerCertificates: true, Pod: null or { Phase: PodPhase.Pending } }
        && !MemberHealth.IsSilentForLong(member);

    /// <summary>
    /// Returns whether a member that is to leave has left, whether or not etcd can be asked: the others' data has moved on to a newer
    /// minor, which it does not while a member of the older one is listed.
    /// </summary>
    private static bool IsLeftBehind(EtcdPlanningContext context, MemberLive member)
    {
        if (context.Intent is not EtcdIntent.Remove { Index: var leaving } || leaving != member.Index)
        {
            return false;
        }

        var version = context.Accepted.Starting(context.Live, member.Index).Spec.Version;
        return context.Live.Members.Any(other => MemberHealth.Status(other)?.StorageVersion?.IsOfNewerMinorThan(version) == true);
    }

    private static bool CanHoldData(MemberLive member) =>
        member.StatefulSet is not { Terminating: true }
        && (member.Claim is { Terminating: false } || member.Pod is { Terminating: false, Phase: PodPhase.Running });

    /// <summary>
    /// What is left of a member goes: its StatefulSet, then, when nothing of it writes any more, its volume. Null where nothing is left to
    /// delete.
    /// </summary>
    /// <param name="whose">What is said of a pod that nothing stops.</param>
    public static Decision<EtcdStep>? DeleteObjects(EtcdPlanningContext context, MemberLive member, bool withClaim, string whose) =>
        member switch
        {
            { StatefulSet: { Terminating: false } or null } when member is { StatefulSet: not null } or { Boot: not null } => new Act(
                new EtcdStep.DeleteMember(member.Index, member.StatefulSet?.Uid)
            ),
            { StatefulSet: null, Pod.Terminating: false } => new Blocked(
                EtcdBlockers.PodWithoutStatefulSet,
                $"pod {context.Names.Pod(member.Index)} {whose}, and nothing stops it: its StatefulSet was deleted without it",
                $"Delete the pod: {new Cure.DeletePod(context.Names.Cluster.Namespace, context.Names.Pod(member.Index))}"
            ),
            { Entry: null, Pod: { Terminating: true, Uid: var uid } pod }
                when pod is { StuckOn: not null } or { NodeNotReadyReason: not null }
                    && context.Intent is EtcdIntent.Remove { GivenUp: true, Index: var given }
                    && given == member.Index => new Act(new EtcdStep.GiveUpPod(member.Index, uid)),
            { Pod.StuckOn: { } node } => new Blocked(
                EtcdBlockers.PodDoesNotEnd,
                $"pod {context.Names.Pod(member.Index)} was told to end, and node {node} does not say that it has: the node is lost or cut "
                    + "off, and the pod may still run there",
                $"Bring the node back; or if it is gone for good: "
                    + $"{new Cure.DeletePod(context.Names.Cluster.Namespace, context.Names.Pod(member.Index), IsForced: true)}"
            ),
            { StatefulSet: not null } or { Pod: not null } => new Progress($"pod {context.Names.Pod(member.Index)} to end"),
            { Claim: { Terminating: false } claim } => withClaim ? new Act(new EtcdStep.DeleteClaim(member.Index, claim.Uid)) : null,
            { Claim: not null } => new Progress($"claim {context.Names.Claim(member.Index)} to be gone"),
            _ => null,
        };

    /// <summary>The same for one after the other; null where nothing is left of any.</summary>
    public static Decision<EtcdStep>? DeleteObjects(EtcdPlanningContext context, IEnumerable<MemberLive> members, bool withClaims) =>
        members.Select(member => DeleteObjects(context, member, withClaims, "runs")).FirstOrDefault(step => step is not null);

    public static Act? ClientLabels(EtcdPlanningContext context)
    {
        var admit = context.Voters.FirstOrDefault(m =>
            MemberHealth.IsHealthyVoter(m)
            && m is { Boot.Sealed: true, StatefulSet: { Terminating: false }, Pod: { Terminating: false } }
            && !(m.StatefulSet.VoterRole && m.Pod.VoterRole)
        );
        var withdraw = context.Learners.FirstOrDefault(m => m.StatefulSet is { VoterRole: true } || m.Pod is { VoterRole: true });
        if (admit is not null)
        {
            return new(new EtcdStep.AddToClientService(admit.Index));
        }

        return withdraw is not null ? new(new EtcdStep.RemoveFromClientService(withdraw.Index)) : null;
    }
}
