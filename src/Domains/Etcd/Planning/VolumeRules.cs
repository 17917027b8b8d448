using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Volumes become larger in place: first each claim, then the StatefulSet around its pod, since its template can never be changed. The
/// members are restarted after that as for any other change, which some storage classes need to enlarge the file system. Smaller ones, and
/// those of another class, come with new members.
/// </summary>
internal static class VolumeRules
{
    /// <summary>It takes no member down, and may be what one that is down needs.</summary>
    public static Act? Grow(EtcdPlanningContext context) =>
        context.Accepted.Spec.Storage is EtcdStorage.Persistent { Size: var wanted }
        && context.Live.Members.FirstOrDefault(m =>
            m.Claim is { Terminating: false, Size: { } has } claim
            && has < wanted
            && !claim.IsRefused(wanted)
            && !IsOfOtherStorage(context, m)
        )
            is { Index: var index, Claim: { } small }
            ? new(new EtcdStep.GrowClaim(index, small.Uid, small.Size!.Value, wanted))
            : null;

    /// <summary>
    /// Makes the StatefulSet anew around the pod where the member keeps its volume. Where it does not, a restart that was announced before
    /// git asked for that is not carried out: the member is replaced.
    /// </summary>
    public static Decision<EtcdStep>? OtherTemplate(EtcdPlanningContext context)
    {
        if (
            context.Intent is EtcdIntent.Update { Pod: null, Index: var index }
            && context.Member(index) is { } restarted
            && IsOfOtherStorage(context, restarted)
        )
        {
            return Write(
                context,
                context.Record with
                {
                    Intent = null,
                },
                $"{context.Name(index)} is to be replaced by a member with another volume"
            );
        }

        if (context.Live.Members.FirstOrDefault(m => HasOtherTemplate(context, m)) is not { StatefulSet: { } set } member)
        {
            return null;
        }

        return set.Terminating
            ? new Progress($"StatefulSet {context.Name(member.Index)} to be gone before it is recreated")
            : new Act(new EtcdStep.OrphanStatefulSet(member.Index, set.Uid));
    }

    /// <summary>Everything else has been done by then, so that a class whose volumes do not grow holds up no other change.</summary>
    public static Decision<EtcdStep>? Grown(EtcdPlanningContext context)
    {
        if (
            context.Accepted.Spec.Storage is EtcdStorage.Persistent { Size: var wanted }
            && context.Live.Members.FirstOrDefault(m =>
                m.Claim is { Terminating: false } claim && (claim.Capacity ?? claim.Size) < wanted && !IsOfOtherStorage(context, m)
            )
                is { } small
        )
        {
            return !small.Claim!.IsRefused(wanted)
                ? new Progress($"the volume of {context.Name(small.Index)} to become {wanted}")
                : NotGrown(context, small, wanted);
        }

        return null;
    }

    /// <summary>No restart gives the member the volume that is desired: another one takes its place.</summary>
    public static bool IsOfOtherStorage(EtcdPlanningContext context, MemberLive member) =>
        context.Accepted.Spec.Storage is EtcdStorage.Persistent wanted
        && member.StatefulSet is { } set
        && !EtcdVolume.Keeps(member.Claim, set.Storage, wanted);

    /// <summary>The member keeps its volume, and its StatefulSet asks for another one.</summary>
    private static bool HasOtherTemplate(EtcdPlanningContext context, MemberLive member) =>
        member.StatefulSet is { ClaimSize: not null } set
        && context.Accepted.Spec.Storage is EtcdStorage.Persistent wanted
        && set.Storage != wanted
        && !IsOfOtherStorage(context, member)
        && member.Claim?.IsRefused(wanted.Size) != true;

    private static Blocked NotGrown(EtcdPlanningContext context, MemberLive member, Quantity wanted) =>
        new(
            EtcdBlockers.VolumeNotEnlarged,
            $"the volume of {context.Name(member.Index)} does not become {wanted}: {member.Claim!.GrowthFault!.Reason}",
            "Put the former size back in spec.storage; or name a storageClassName whose volumes can be enlarged, and new members take the "
                + "places of these. It is tried again automatically, less and less often"
        );

    /// <summary>Null where the change can be made, or there is none.</summary>
    public static Refused? Refusal(EtcdPlanningContext context, EtcdStorage was, EtcdStorage desired)
    {
        if (was == desired)
        {
            return null;
        }

        var change = $"{Text(was)} -> {Text(desired)}";
        if (desired is not EtcdStorage.Persistent { Size: var size })
        {
            return AreAllEphemeral(context) ? null : Refuse($"{change} would have every member lose its data with its pod");
        }

        var large = context.Voters.FirstOrDefault(m => MemberHealth.Status(m)?.DbSizeBytes + EtcdVolumeSizing.Log > (long)size.Units);
        return large is null ? null : Refuse($"{change} has no room for what {context.Name(large.Index)} has stored, and for etcd's log");
    }

    /// <summary>Whether no voter has a volume yet, so that a change to volumes can be taken back.</summary>
    private static bool AreAllEphemeral(EtcdPlanningContext context)
    {
        var voters = VersionChangeRules.Listed(context);
        return voters.Any(m => m.StatefulSet is not null) && voters.All(m => m.Claim is null && m.StatefulSet?.ClaimSize is null);
    }

    private static Refused Refuse(string why) =>
        new(
            ReconcileBlockers.StorageChange,
            $"spec.storage {why}; nothing of this commit is applied",
            "Put spec.storage back; a new cluster with the other storage can be made beside this one"
        );

    private static string Text(EtcdStorage storage) =>
        storage switch
        {
            EtcdStorage.Persistent { StorageClassName: { } name } persistent => $"{persistent.Size} of class {name}",
            EtcdStorage.Persistent persistent => $"{persistent.Size}",
            _ => "ephemeral",
        };
}
