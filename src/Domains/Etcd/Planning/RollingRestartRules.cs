using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// A change of what the pods are made from: version, image, resources. Followers first; leadership moves to a member that has it already;
/// the old leader last; one member at a time, and the next only when the last one is back, healthy, caught up and as desired.
/// </summary>
internal static class RollingRestartRules
{
    public static Decision<EtcdStep>? Roll(EtcdPlanningContext context)
    {
        var outdated = context.Voters.Where(context.IsOutdated).ToArray();
        if (outdated.Length == 0 || (IsGrownFirst(context) && CertificateRules.NewcomerRefused(context) is not Progress))
        {
            return null;
        }

        if (RepairRules.VotersAnswer(context) is { } unhealthy)
        {
            return unhealthy;
        }

        if ((SnapshotRules.SnapshotFirst(context) ?? SnapshotRules.TakeAgainBeforeVersion(context)) is { } snapshot)
        {
            return snapshot;
        }

        if (context.Accepted.Spec.Storage is EtcdStorage.Ephemeral)
        {
            return Exchange(context, outdated);
        }

        if (outdated.Where(m => VolumeRules.IsOfOtherStorage(context, m)).ToArray() is { Length: > 0 } moving)
        {
            return Exchange(context, moving);
        }

        // Of two members both are needed, so that the one that is to leave does that first.
        if (context.Voters.Length == 2 && context.Size == 1)
        {
            return null;
        }

        if (DowngradeRules.ReadyFirst(context) is { } unready)
        {
            return unready;
        }

        var next = outdated.FirstOrDefault(m => m.Index != context.Leader?.Index) ?? outdated[0];
        return next.Index == context.Leader?.Index && Updated(context, next) is { Entry: { } to } successor
            ? Gated(context, new EtcdStep.MoveLeader(next.Index, next.Entry!.Id, successor.Index, to.Id))
            : Gated(
                context,
                Update(context, next),
                () =>
                    new EtcdStep.WriteRecord(
                        context.Record with
                        {
                            Intent = new EtcdIntent.Update(next.Index, MemberHealth.VersionOf(next)),
                        },
                        $"{context.Name(next.Index)} is restarted"
                    )
            );
    }

    /// <summary>
    /// Whether a member is added before others are restarted. Fewer than desired and an even number: one was lost, or an addition is half
    /// way. One or two can spare none, and four no more than three can.
    /// </summary>
    private static bool IsGrownFirst(EtcdPlanningContext context) =>
        context.Voters.Length < context.Size && (context.Voters.Length <= 2 || context.Voters.Length % 2 == 0);

    /// <summary>Whether members that keep their volumes are restarted before the cluster grows.</summary>
    public static bool IsDueBeforeGrowth(EtcdPlanningContext context) =>
        context.Accepted.Spec.Storage is EtcdStorage.Persistent
        && context.Voters.Length < context.Size
        && !IsGrownFirst(context)
        && context.Voters.Any(context.IsOutdated)
        && !context.Voters.Any(voter => VolumeRules.IsOfOtherStorage(context, voter));

    /// <summary>
    /// Without a claim a member's data goes with its pod, and a claim's class never changes, so members are exchanged instead: a new one
    /// joins, then one of the old leaves.
    /// There is one more of them meanwhile, never one fewer.
    /// </summary>
    private static Decision<EtcdStep>? Exchange(EtcdPlanningContext context, MemberLive[] outdated)
    {
        if (context.Voters.Length <= context.Size)
        {
            return ScalingRules.Add(context);
        }

        var victim = outdated.LastOrDefault(m => m.Index != context.Leader?.Index) ?? outdated[^1];
        return Gated(
            context,
            new EtcdStep.RemoveMember(victim.Index, victim.Entry!.Id),
            () =>
                new EtcdStep.WriteRecord(
                    context.Record with
                    {
                        Intent = new EtcdIntent.Remove(victim.Index, victim.Entry!.Id, RemovalReason.Shrink),
                    },
                    $"{context.Name(victim.Index)} leaves"
                )
        );
    }

    public static Decision<EtcdStep>? UpdateInFlight(EtcdPlanningContext context)
    {
        if (context.Intent is not EtcdIntent.Update { Index: var index })
        {
            return null;
        }

        var version = context.Accepted.Spec.Version;
        return context.Voters.FirstOrDefault(m => m.Index == index) switch
        {
            null => Write(context, context.Record with { Intent = null }, $"{context.Name(index)} is no longer a voter"),
            var member when IsToRestart(context, member) && context.Voters.Length > 1 && context.Leader?.Index == index => LeadsNow(
                context,
                member
            ),
            var member when IsToRestart(context, member) => DowngradeRules.ReadyFirst(context) ?? Gated(context, Update(context, member)),
            var member when !MemberHealth.IsHealthyVoter(member) => new Progress($"{context.Name(index)} to come back with {version}"),
            var member when MemberHealth.VersionOf(member) != version => AnotherVersionAnswers(context, member),
            var member when !context.IsCaughtUp(member) => new Progress($"{context.Name(index)} to catch up with the leader"),
            _ => Write(context, context.Record with { Intent = null, HasBegun = true }, $"{context.Name(index)} is back with {version}"),
        };
    }

    /// <summary>
    /// A tag may be of any form and a digest names no version, so only etcd can say what an image holds. Each rule for versions builds on
    /// what the document says of it.
    /// </summary>
    public static Decision<EtcdStep>? AnotherVersion(EtcdPlanningContext context) =>
        context.Voters.FirstOrDefault(member =>
            !context.IsOutdated(member) && MemberHealth.VersionOf(member) is { } runs && runs != context.Accepted.Spec.Version
        )
            is { } other
            ? AnotherVersionAnswers(context, other)
            : null;

    private static Blocked AnotherVersionAnswers(EtcdPlanningContext context, MemberLive member) =>
        new(
            EtcdBlockers.AnotherVersionAnswers,
            $"{context.Name(member.Index)} runs {member.Pod?.Image ?? "its image"} and answers as etcd "
                + $"{MemberHealth.Status(member)!.Version}, not as {context.Accepted.Spec.Version}",
            "Give the version that this image holds, or an image that holds this version"
        );

    /// <summary>
    /// It has come to lead since its turn was announced. Nothing of it has been taken down, so its turn can be given to another.
    /// </summary>
    private static Decision<EtcdStep> LeadsNow(EtcdPlanningContext context, MemberLive member) =>
        Updated(context, member) is { Entry: { } to } successor
            ? Gated(context, new EtcdStep.MoveLeader(member.Index, member.Entry!.Id, successor.Index, to.Id))
            : Write(context, context.Record with { Intent = null }, $"{context.Name(member.Index)} leads now, so its turn comes later");

    /// <summary>It is not as desired, or the record announces that just this pod goes.</summary>
    public static bool IsToRestart(EtcdPlanningContext context, MemberLive member) =>
        context.IsOutdated(member)
        || (context.Intent is EtcdIntent.Update { Pod: { } uid } && member.Pod is { Terminating: false } pod && pod.Uid == uid);

    public static EtcdStep.UpdateMember Update(EtcdPlanningContext context, MemberLive member)
    {
        var from = MemberHealth.VersionOf(member);
        var to = context.Accepted.Spec.Version;
        var others = context.Voters.Where(m => m.Index != member.Index).Select(MemberHealth.VersionOf).OfType<EtcdVersion>();
        var last =
            from is { } old
            && EtcdVersionRules.RaisesClusterVersion(old, to)
            && EtcdReleases.Find(to) is { Downgrade: null }
            && others.All(other => !EtcdVersionRules.RaisesClusterVersion(other, to));
        return new(member.Index, from, to, last) { Pod = (context.Intent as EtcdIntent.Update)?.Pod };
    }

    /// <summary>A voter that has the change already.</summary>
    private static MemberLive? Updated(EtcdPlanningContext context, MemberLive except) =>
        context.Heir(context.Voters.Where(m => m.Index != except.Index && !context.IsOutdated(m)));
}
