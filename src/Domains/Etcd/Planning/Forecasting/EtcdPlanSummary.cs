using GitOpsOperator.Domains.Etcd.Planning.Rollout;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning.Forecasting;

/// <summary>Describes what a plan changes, and counts the affected members.</summary>
internal static class EtcdPlanSummary
{
    public static ImmutableArray<string> DescribeChanges(EtcdDesired desired, EtcdLive start, ImmutableArray<EtcdStep> actions)
    {
        if (desired.Tombstone is not null && start.Record is { Deleted: null })
        {
            return ["the cluster will be deleted (tombstone annotation)"];
        }

        var spec = desired.Spec;
        var claimName = new EtcdNames(start.Cluster).SnapshotClaim;
        if (start.Record?.Accepted?.Spec is not { } previousSpec)
        {
            var origin = spec switch
            {
                { ImportFrom: { } import } => $", imported from the etcd cluster at {import.Endpoint}",
                { Restore: { } restore } => $", restored from {restore.Describe(claimName)}",
                _ => "",
            };
            return [$"new cluster of size {spec.Size}, etcd {spec.Version}{origin}"];
        }

        var restoreSource = actions.OfType<EtcdStep.RestoreSnapshot>().LastOrDefault()?.From ?? start.Record.Successor?.From;
        var specChanges = DescribeSpecChanges(previousSpec, spec);
        if (restoreSource is null || FindReplacingSeed(start, actions) is null)
        {
            return specChanges;
        }

        return [$"all data will be replaced with {restoreSource.Describe(claimName)}", .. specChanges];
    }

    public static PlanSummary CountAffectedMembers(EtcdLive start, ImmutableArray<EtcdStep> actions)
    {
        var addedCount = actions.Count(step => step is EtcdStep.AddLearner or EtcdStep.StartSeed);
        var restartedCount = actions.OfType<EtcdStep.UpdateMember>().DistinctBy(update => update.Index).Count();
        if (FindReplacingSeed(start, actions) is { } seed)
        {
            var oldCount = start.Members.Count(member => member.Index != seed.Index && MemberHealth.HasObjects(member));
            return CreateSummary(addedCount, removedCount: oldCount, replaceableCount: oldCount, restartedCount);
        }

        var isDeletion = actions.Any(step => step is EtcdStep.DeleteShared);
        var deletedCount = isDeletion ? actions.Count(step => step is EtcdStep.DeleteMember) : 0;
        var removedCount = deletedCount + actions.Count(step => step is EtcdStep.RemoveMember or EtcdStep.RemoveForeignMember);
        return CreateSummary(
            addedCount,
            removedCount,
            replaceableCount: actions.Count(step => step is EtcdStep.RemoveMember),
            restartedCount
        );
    }

    /// <summary>Counts an addition and a removal as one replacement, for at most <paramref name="replaceableCount"/> members.</summary>
    private static PlanSummary CreateSummary(int addedCount, int removedCount, int replaceableCount, int restartedCount)
    {
        var replacedCount = Math.Min(replaceableCount, addedCount);
        return new(addedCount - replacedCount, removedCount - replacedCount, replacedCount, restartedCount);
    }

    /// <summary>Returns the step that starts restored data in place of an existing cluster, or null if the plan has no such step.</summary>
    private static EtcdStep.StartSeed? FindReplacingSeed(EtcdLive start, ImmutableArray<EtcdStep> actions) =>
        start.Record?.ClusterId is null ? null : actions.OfType<EtcdStep.StartSeed>().FirstOrDefault(seed => seed.IsRestored);

    private static ImmutableArray<string> DescribeSpecChanges(EtcdSpec previousSpec, EtcdSpec desiredSpec) =>
        [
            .. DescribeChange("size", previousSpec.Size, desiredSpec.Size),
            .. DescribeChange("version", previousSpec.Version, desiredSpec.Version),
            .. DescribeImageChange(previousSpec, desiredSpec),
            .. MentionIf(!previousSpec.Storage.Equals(desiredSpec.Storage), "storage changes"),
            .. MentionIf(!previousSpec.Resources.Equals(desiredSpec.Resources), "resources change"),
            .. MentionIf(!previousSpec.Options.Equals(desiredSpec.Options), "options change"),
            .. PodChanges.DescribeChangedSettings(previousSpec.Pods, desiredSpec.Pods),
            .. MentionIf(previousSpec.Tls != desiredSpec.Tls, "TLS settings change"),
            .. MentionIf(previousSpec.Clients != desiredSpec.Clients, "network policy changes"),
            .. MentionIf(previousSpec.ClientService != desiredSpec.ClientService, "client Service changes"),
            .. MentionIf(previousSpec.Auth != desiredSpec.Auth, "users and roles change"),
            .. MentionIf(
                previousSpec.Size != desiredSpec.Size && RequiresRestart(previousSpec, desiredSpec),
                "the operator repairs any failed members and performs the rolling restart before resizing the cluster"
            ),
        ];

    private static string[] DescribeImageChange(EtcdSpec previousSpec, EtcdSpec desiredSpec)
    {
        var changesOnlyDetails =
            previousSpec.ImageRepository == desiredSpec.ImageRepository && previousSpec.ImageDetails != desiredSpec.ImageDetails;
        return changesOnlyDetails
            ? DescribeChange("image", previousSpec.Image, desiredSpec.Image)
            : DescribeChange("image.repository", previousSpec.ImageRepository, desiredSpec.ImageRepository);
    }

    private static string[] MentionIf(bool applies, string change) => applies ? [change] : [];

    private static bool RequiresRestart(EtcdSpec previousSpec, EtcdSpec desiredSpec) =>
        previousSpec.Version != desiredSpec.Version
        || previousSpec.ImageRepository != desiredSpec.ImageRepository
        || previousSpec.ImageDetails != desiredSpec.ImageDetails
        || !previousSpec.Resources.Equals(desiredSpec.Resources)
        || !previousSpec.Options.Equals(desiredSpec.Options)
        || !previousSpec.Pods.Equals(desiredSpec.Pods)
        || previousSpec.Tls != desiredSpec.Tls;

    public static string[] DescribeChange<T>(string field, T previous, T desired) =>
        EqualityComparer<T>.Default.Equals(previous, desired) ? [] : [$"{field} {previous} -> {desired}"];
}
