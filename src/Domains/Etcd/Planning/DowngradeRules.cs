using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Back to the minor release before (https://etcd.io/docs/v3.6/downgrades/downgrade_3_6/). While all members run the newer one, etcd makes
/// their data ready; then they are restarted as for any other change. The first that runs the older one keeps the cluster there, whether or
/// not the downgrade is still enabled. While it is, no new member can join, so it is cancelled where one has to.
/// </summary>
internal static class DowngradeRules
{
    /// <summary>
    /// Nobody in git asks for the downgrade that etcd has enabled, or it keeps a new member from joining. One that is on its way back with
    /// the older release needs it until it is there.
    /// </summary>
    public static Act? Cancel(EtcdPlanningContext context)
    {
        if (Target(context) is not { } target || context.Intent is EtcdIntent.Update)
        {
            return null;
        }

        if (target != context.Accepted.Spec.Version.FirstOfMinor)
        {
            return new(new EtcdStep.CancelDowngrade(target, "which git does not ask for"));
        }

        return context.Intent is EtcdIntent.Add || context.Learners.Length > 0
            ? new(new EtcdStep.CancelDowngrade(target, "so that a new member can join"))
            : null;
    }

    /// <summary>What comes before a member is restarted with an older minor; null where the data of all is ready for it.</summary>
    public static Decision<EtcdStep>? ReadyFirst(EtcdPlanningContext context)
    {
        var to = context.Accepted.Spec.Version;
        if (context.Record.DowngradedFrom is not { Version: var from })
        {
            return null;
        }

        // One that ran the older release and does not answer keeps the cluster there as well: it might run it still.
        var isKept = Target(context) is not null || !IsLeftByAll(VersionChangeRules.Versions(context), to);
        var unready = Unready(context);
        if (isKept && unready.Length == 0)
        {
            return null;
        }

        // Until it knows what every member runs, etcd makes nobody's data ready.
        return RepairRules.VotersAnswer(context)
            ?? (
                isKept
                    ? new Progress($"etcd to make the data of {context.NamesOf(unready)} ready for {to.MinorRelease}")
                    : new Act(new EtcdStep.EnableDowngrade(from, to))
            );
    }

    /// <summary>Members whose data what is accepted does not start on.</summary>
    public static MemberLive[] Unready(EtcdPlanningContext context) =>
        [
            .. context.Live.Members.Where(m =>
                MemberHealth.Status(m)?.StorageVersion?.IsOfNewerMinorThan(context.Accepted.Spec.Version) == true
            ),
        ];

    /// <summary>All members have gone back.</summary>
    public static Decision<EtcdStep>? Over(EtcdPlanningContext context) =>
        context is { Record.DowngradedFrom: { } former, Intent: null }
        && context.Voters.All(m =>
            !context.IsOutdated(m) && MemberHealth.VersionOf(m) is { } runs && former.Version.IsOfNewerMinorThan(runs)
        )
            ? Write(context, context.Record with { DowngradedFrom = null }, $"no member runs etcd {former.Version.MinorRelease} any more")
            : null;

    /// <summary>
    /// As the record is to have it once the desired document is accepted. Where the cluster has only just gone back once and is to go on,
    /// that is what it has gone back to.
    /// </summary>
    /// <inheritdoc cref="EtcdRecord.DowngradedFrom"/>
    public static FormerRelease? From(EtcdPlanningContext context) =>
        new[] { FormerRelease.FromSpec(Reached(context)), context.Record.DowngradedFrom }.FirstOrDefault(former =>
            former?.Version is { } version
            && version.IsOfNewerMinorThan(context.Desired.Spec.Version)
            && EtcdReleases.Find(version)?.Downgrade is not null
        );

    /// <summary>Returns the accepted document, or the one before it where no member has been given the accepted minor release.</summary>
    private static EtcdSpec Reached(EtcdPlanningContext context)
    {
        var accepted = context.Accepted.Spec;
        var isUntouched = context.Live.Members.All(member =>
            !HasAnotherImageWaiting(member)
            && VersionChangeRules.LastVersionOf(context, member) is { } last
            && accepted.Version.IsOfNewerMinorThan(last)
        );
        return isUntouched && context.Record is { Intent: not EtcdIntent.Update, Waiting: { } waiting }
            ? context.Desired.Ran(waiting)
            : accepted;
    }

    /// <summary>Returns whether the member's next pod would have another image than its present one.</summary>
    private static bool HasAnotherImageWaiting(MemberLive member) => member.Pod is { } pod && pod.Image != member.StatefulSet?.Image;

    /// <summary>Why members cannot go back though the releases could; null where they can.</summary>
    /// <param name="running">What the members run.</param>
    public static Blocker? NoWay(EtcdPlanningContext context, EtcdVersion[] running, EtcdVersion to)
    {
        if (!IsLeftByAll(running, to))
        {
            return null;
        }

        if (context.Intent is EtcdIntent.Bootstrap)
        {
            return new(
                EtcdBlockers.VersionDowngrade,
                $"the cluster begins with data of etcd {running.Min()}, and only members that run can make it ready for {to}",
                $"Put {running.Max()} back; once the cluster runs, {to} can be gone back to by another commit"
            );
        }

        if (context.Accepted.Spec.Storage is EtcdStorage.Ephemeral && context.Desired.Spec.Storage is EtcdStorage.Ephemeral)
        {
            return new(
                EtcdBlockers.VersionDowngrade,
                $"members without volumes are not restarted but replaced, and etcd {to} cannot join a cluster of "
                    + $"{running.Min().MinorRelease}",
                $"Put {running.Max()} back; a cluster of {to.MinorRelease} can be made beside this one"
            );
        }

        if (context.Record.DowngradedFrom is null && !context.Accepted.Spec.Version.IsOfNewerMinorThan(to))
        {
            return new(
                EtcdBlockers.VersionDowngrade,
                $"every member runs {running.Min().MinorRelease}, which git has not asked for, and its data is not ready for {to}",
                $"Commit {running.Max()}; once that is accepted, {to} can be gone back to by another commit"
            );
        }

        return null;
    }

    /// <summary>No member runs the minor, or one before it, so nothing keeps the cluster there.</summary>
    private static bool IsLeftByAll(EtcdVersion[] running, EtcdVersion minor) =>
        running.Length > 0 && running.All(version => version.IsOfNewerMinorThan(minor));

    /// <summary>The minor that etcd is to go back to, as any member says that can; null where none does.</summary>
    private static EtcdVersion? Target(EtcdPlanningContext context) =>
        context.Statuses.Select(status => status.DowngradeTarget).FirstOrDefault(target => target is not null);
}
