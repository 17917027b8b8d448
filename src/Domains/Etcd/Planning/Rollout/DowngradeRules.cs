using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Members;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Downgrades a cluster to the previous minor release (https://etcd.io/docs/v3.6/downgrades/downgrade_3_6/). etcd migrates the data while
/// all members still run the newer release, and a normal rolling restart follows. Once any member runs the older release, canceling the
/// downgrade no longer raises the etcd cluster version. New members cannot join while a downgrade is enabled, so the operator cancels the
/// downgrade if a member has to join.
/// </summary>
internal static class DowngradeRules
{
    /// <summary>
    /// Cancels an enabled downgrade if the manifest does not request the downgrade or if a new member has to join. The downgrade is never
    /// canceled during a restart, because a member needs the migrated data to start with the older release.
    /// </summary>
    public static Act? CancelDowngrade(EtcdPlanningContext context)
    {
        if (FindDowngradeTarget(context) is not { } target || context.Intent is EtcdIntent.Update)
        {
            return null;
        }

        if (target != context.Accepted.Spec.Version.FirstOfMinor)
        {
            return new(new EtcdStep.CancelDowngrade(target, "because the manifest does not request it"));
        }

        return context.Intent is EtcdIntent.Add || context.Learners.Length > 0
            ? new(new EtcdStep.CancelDowngrade(target, "so that a new member can join"))
            : null;
    }

    /// <summary>
    /// Prepares the members' data before any member restarts with an older minor release. Returns a decision to enable the downgrade, to
    /// wait or to block. Returns null if the data of all members is ready.
    /// </summary>
    public static Decision<EtcdStep>? PrepareDowngrade(EtcdPlanningContext context)
    {
        var toVersion = context.Accepted.Spec.Version;
        if (context.Record.DowngradedFrom is not { Version: var fromVersion } || context.Intent is { IsRepair: true })
        {
            return null;
        }

        // Include unresponsive members that last ran the older release. Such a member may still be running, and etcd then cannot raise the
        // cluster version.
        var isEnabled = FindDowngradeTarget(context) is not null || !AreAllNewerThan(VersionChangeRules.ListVersions(context), toVersion);
        var unmigrated = ListUnmigrated(context);
        if (isEnabled && unmigrated.Length == 0)
        {
            return null;
        }

        // etcd does not migrate any data until it knows the version of every member.
        return RepairRules.AwaitHealthyVoters(context) ?? MigrateData();

        Decision<EtcdStep> MigrateData() =>
            isEnabled
                ? new Progress($"etcd to migrate the data on {context.JoinNames(unmigrated)} to version {toVersion.MinorRelease}")
                : new Act(new EtcdStep.EnableDowngrade(fromVersion, toVersion));
    }

    public static MemberLive[] ListUnmigrated(EtcdPlanningContext context) =>
        [
            .. context.Live.Members.Where(member =>
                MemberHealth.GetStatus(member)?.StorageVersion?.HasNewerMinorThan(context.Accepted.Spec.Version) == true
            ),
        ];

    public static Decision<EtcdStep>? CompleteDowngrade(EtcdPlanningContext context)
    {
        if (context.Intent is not null || context.Record.DowngradedFrom is not { } release)
        {
            return null;
        }

        var areAllDowngraded = context.Voters.All(member =>
            !context.IsOutdated(member) && MemberHealth.GetVersion(member) is { } version && release.Version.HasNewerMinorThan(version)
        );
        var reason = $"the downgrade from {release.Version.MinorRelease} is complete";
        return areAllDowngraded ? WriteRecord(context, context.Record with { DowngradedFrom = null }, reason) : null;
    }

    /// <summary>
    /// Returns the value of <c>DowngradedFrom</c> to record when the desired manifest is accepted. If a second downgrade directly follows
    /// the first, the value is the release that the first downgrade reached.
    /// </summary>
    /// <inheritdoc cref="EtcdRecord.DowngradedFrom"/>
    public static FormerRelease? FindSourceRelease(EtcdPlanningContext context) =>
        new[] { FormerRelease.FromSpec(GetRunningSpec(context)), context.Record.DowngradedFrom }.FirstOrDefault(release =>
            release?.Version is { } version
            && version.HasNewerMinorThan(context.Desired.Spec.Version)
            && EtcdReleases.Find(version)?.Downgrade is not null
        );

    private static EtcdSpec GetRunningSpec(EtcdPlanningContext context)
    {
        var accepted = context.Accepted.Spec;
        var isNoneUpdated = context.Live.Members.All(member =>
            !HasAnotherImageWaiting(member)
            && context.GetTarget(member).LastVersion is { } version
            && accepted.Version.HasNewerMinorThan(version)
        );
        return isNoneUpdated && context.Intent is not EtcdIntent.Update ? context.PreviousSpec : accepted;
    }

    private static bool HasAnotherImageWaiting(MemberLive member) =>
        member.Pod is { } pod && !EtcdImage.IsCreatedFrom(pod.Image, member.StatefulSet?.Image);

    public static Blocker? FindDowngradeBlocker(EtcdPlanningContext context, EtcdVersion[] running, EtcdVersion to)
    {
        if (!AreAllNewerThan(running, to))
        {
            return null;
        }

        if (context.Intent is EtcdIntent.Bootstrap)
        {
            return new(
                EtcdBlockers.VersionDowngrade,
                $"cannot downgrade to {to} during bootstrap: the data is from etcd {running.Min()}, "
                    + "and the members must be running to migrate the data to an older version",
                $"Revert spec.version to {running.Max()}. Once the cluster is running, downgrade to {to} in a separate commit"
            );
        }

        if (context.Accepted.Spec.Storage is MemberStorage.Ephemeral && context.Desired.Spec.Storage is MemberStorage.Ephemeral)
        {
            return new(
                EtcdBlockers.VersionDowngrade,
                "cannot downgrade a cluster with ephemeral storage: the members would have to be replaced, and a new member running "
                    + $"etcd {to} cannot join a {running.Min().MinorRelease} cluster",
                $"Revert spec.version to {running.Max()}. To use etcd {to.MinorRelease}, create a separate cluster"
            );
        }

        if (context.Record.DowngradedFrom is null && !context.Accepted.Spec.Version.HasNewerMinorThan(to))
        {
            return new(
                EtcdBlockers.VersionDowngrade,
                $"cannot downgrade to {to}: all members were upgraded to {running.Min().MinorRelease} outside of Git, "
                    + "and their data has not been migrated back to the older format",
                $"Set spec.version to {running.Max()}. Once the operator accepts that commit, downgrade to {to} in a separate commit"
            );
        }

        return null;
    }

    /// <summary>
    /// Returns whether all members run a newer minor release than the given one. If so, etcd can raise the cluster version above the given
    /// release.
    /// </summary>
    private static bool AreAllNewerThan(EtcdVersion[] running, EtcdVersion minor) =>
        running.Length > 0 && running.All(version => version.HasNewerMinorThan(minor));

    private static EtcdVersion? FindDowngradeTarget(EtcdPlanningContext context) =>
        context.Statuses.Select(status => status.DowngradeTarget).FirstOrDefault(target => target is not null);
}
