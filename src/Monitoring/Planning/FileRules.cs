using GitOpsOperator.Monitoring.Steps;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>
/// Rules that roll out a configuration. The operator publishes the files, reloads every server and then stores the configuration as last
/// known good. If one server rejects the configuration, the operator rolls back all servers. These rules never wait for a pod rollout. If a
/// newer commit arrives during a configuration rollout, the operator switches to the newer configuration without waiting for the result.
/// </summary>
internal static class FileRules
{
    /// <summary>
    /// Publishes the desired configuration for the first pods to start with. This rule applies only if no last known good configuration
    /// exists yet.
    /// </summary>
    public static Act? DecideInitialPublish(ServerComparison context)
    {
        var files = context.FilePlan.DesiredFiles;
        if (files is null || context.Live.Confirmed is not null || context.Live.PublishedDigest == files.Digest)
        {
            return null;
        }

        var shards = context.Files.ListChangedShards(files, Enumerable.Range(0, files.ShardCount));
        return new(new ServerStep.Publish(files, shards, PublishReason.Change));
    }

    /// <summary>
    /// Restores the last known good configuration if a server rejected the configuration in Git and no fallback configuration is available.
    /// The restored files overwrite any other configuration that is published.
    /// </summary>
    public static Act? DecideRollback(ServerComparison context)
    {
        var filePlan = context.FilePlan;
        var rollbackFiles = filePlan.RollbackFiles;
        var rejection = context.Live.Rejected;
        if (rollbackFiles is null || rejection is null || context.Files.IsPublished(rollbackFiles))
        {
            return null;
        }

        var usesFallback = filePlan.IsRejected && filePlan.FilesToPublish is { } fallback && fallback.Digest != rollbackFiles.Digest;
        if (usesFallback)
        {
            return null;
        }

        var areRejectedFilesPublished = context.Live.PublishedDigest == rejection.Digest;
        var hasObsoleteRejectedFiles = areRejectedFilesPublished && filePlan.PreferredFiles?.Digest != rejection.Digest;
        return filePlan.IsRejected || hasObsoleteRejectedFiles ? CreatePublishAction(context, rollbackFiles, PublishReason.RollBack) : null;
    }

    public static Act? DecideRejectionRecording(ServerComparison context)
    {
        if (context.Live.Confirmed is not { } confirmedFiles)
        {
            return null;
        }

        var rejectedFiles = FindRejection(context)?.Record;
        if (rejectedFiles is null || rejectedFiles.Digest == confirmedFiles.Digest)
        {
            return null;
        }

        var isFallbackRejected =
            context.FilePlan.IsRejected && context.FilePlan.Candidates.All(files => files.Digest != rejectedFiles.Digest);
        var rejectionToStore = isFallbackRejected ? context.Live.Rejected! with { FallbackDigest = rejectedFiles.Digest } : rejectedFiles;
        return new(new ServerStep.Reject(rejectionToStore));
    }

    public static Blocked? DecideBlockWithoutRollback(ServerComparison context)
    {
        if (!context.FilePlan.HasNoEarlierFiles)
        {
            return null;
        }

        var rejection = FindRejection(context);
        if (rejection is null || !context.Pods.IsTemplateAsDesired(rejection.Shard))
        {
            return null;
        }

        return new(
            context.Messages.RefusedByServer,
            rejection.Record.Error,
            $"Correct {context.Messages.FixTarget}, or change the version, image or arguments. "
                + "No earlier configuration exists to roll back to"
        );
    }

    public static Act? DecideFilePublish(ServerComparison context) =>
        context.FilePlan.FilesToPublish is { } files && !context.Files.IsPublished(files)
            ? CreatePublishAction(context, files, PublishReason.Change)
            : null;

    /// <summary>
    /// Reloads a server that does not run the published configuration. Pods that are due for a restart are also reloaded, because the
    /// restart may be delayed. If scrape targets move between shards, the new shard must scrape them before the old shard drops them.
    /// </summary>
    public static Act? DecideReplicaReload(ServerComparison context)
    {
        foreach (var (shard, replica) in context.FilePlan.ReplicasToReload)
        {
            if (!context.FilePlan.WouldDropTargets(shard, replica))
            {
                return new(context.FilePlan.CreateReloadStep(shard, replica));
            }
        }

        return null;
    }

    /// <summary>
    /// Stores a configuration as last known good after every responsive replica has loaded it. A rollback restores this configuration. The
    /// rule does not wait for unavailable replicas, unavailable shards or a pending pod rollout, because such a wait can last for weeks.
    /// </summary>
    public static Act? DecideLoadedFilesConfirmation(ServerComparison context)
    {
        var files = context.FilePlan.FilesToLoad;
        if (files is null || context.Live.Confirmed?.Digest == files.Digest)
        {
            return null;
        }

        // A shard that is retained only for queries runs no scrape jobs. A successful reload of that shard therefore does not prove that
        // the jobs are valid.
        var servingShards = context
            .Live.Shards.Where(shard => !context.Desired.IsBeingRemoved(shard) && shard.Replicas.Any(ProcessComparison.IsServing))
            .ToList();
        var isDesiredShardServing = servingShards.Exists(shard => shard.Index < context.Desired.Shards);
        return isDesiredShardServing && servingShards.TrueForAll(shard => HasLoadedPublishedFiles(context, shard))
            ? new(new ServerStep.Confirm(files) { IsFullyRolledOut = false })
            : null;
    }

    public static Act? DecideRolloutConfirmation(ServerComparison context) =>
        context.Files.IsPublished(context.FilePlan.DesiredFiles!) && !context.FilePlan.IsRejected && !context.IsConfirmed
            ? new(new ServerStep.Confirm(context.FilePlan.DesiredFiles!))
            : null;

    public static Refused? DecideRejectedConfigurationRefusal(ServerComparison context) =>
        context.FilePlan.IsRejected
            ? new(
                context.Messages.ConfigurationRejected,
                $"{context.Messages.Name} rejected the new configuration: {context.Live.Rejected!.Error}. The operator restored the "
                    + "last known good configuration",
                $"Correct {context.Messages.FixTarget} named in the error"
            )
            : null;

    /// <summary>
    /// Returns a server's rejection of the published configuration. Both a failed reload and a configuration error during startup count as
    /// a rejection.
    /// </summary>
    public static Rejection? FindRejection(ServerComparison context) =>
        context
            .FilePlan.Candidates.Append(context.FilePlan.FilesToPublish)
            .OfType<ServerFiles>()
            .Where(files => context.Files.IsPublished(files) && !context.FilePlan.WasRejected(files))
            .Select(files => FindRejectionOfFiles(context, files))
            .FirstOrDefault(rejection => rejection is not null);

    private static Rejection? FindRejectionOfFiles(ServerComparison context, ServerFiles files)
    {
        foreach (var (shard, replica) in ListReplicasExpectedToLoad(context))
        {
            if (!context.Processes.RunsPublishedFiles(shard, replica) && FindLoadError(context, replica, files) is { } error)
            {
                var rejectedFiles = new RejectedFiles(files.Digest, $"{context.GetPodName(shard, replica)}: {error}")
                {
                    TemplateHash = replica.TemplateHash,
                    RepeatCount = CountEarlierRejections(context, files),
                };
                return new(shard, files, rejectedFiles);
            }
        }

        return null;
    }

    private static int CountEarlierRejections(ServerComparison context, ServerFiles files) =>
        context.Live.Rejected is { } lastRejection && lastRejection.Digest == files.Digest ? lastRejection.RepeatCount + 1 : 0;

    private static IEnumerable<(ShardLive Shard, ReplicaLive Replica)> ListReplicasExpectedToLoad(ServerComparison context)
    {
        // During an upgrade, the files are generated for the new version, so a shard on the old version may be unable to load them.
        var upgradedShardIndexes = context
            .Pods.DesiredShardsWithWorkload.Where(shard => shard.Set!.Version == context.Pods.DesiredVersion)
            .Select(shard => shard.Index)
            .ToHashSet();
        var isUpgradeYetToStart = upgradedShardIndexes.Count == 0;
        foreach (var (shard, replica) in context.Pods.UpToDateReplicas)
        {
            if (isUpgradeYetToStart || upgradedShardIndexes.Contains(shard.Index))
            {
                yield return (shard, replica);
            }
        }

        // The operator also reloads pods whose StatefulSet is missing. Ignoring their rejections would publish the same files forever.
        foreach (var (shard, replica) in context.Pods.ManagedReplicas)
        {
            if (shard.Set is null && replica.TemplateHash == context.Pods.GetTemplateHash(shard.Index))
            {
                yield return (shard, replica);
            }
        }
    }

    private static string? FindLoadError(ServerComparison context, ReplicaLive replica, ServerFiles files)
    {
        if (replica.Refusal is { } refusal)
        {
            return refusal.Digest == files.Digest ? refusal.Error : null;
        }

        var isStartErrorRelevant = !replica.Running || context.Live.Confirmed is null;
        return replica.CreatedAfterFiles && isStartErrorRelevant ? replica.StartError : null;
    }

    private static bool HasLoadedPublishedFiles(ServerComparison context, ShardLive shard)
    {
        bool RunsPublished(ReplicaLive replica) => context.Processes.RunsPublishedFiles(shard, replica);
        bool NeedsRestartToLoad(ReplicaLive replica) =>
            replica.TemplateHash != shard.Set?.TemplateHash && !context.FilePlan.CanLoad(shard, replica);
        var servingReplicas = shard.Replicas.Where(replica => ProcessComparison.IsServing(replica) && !replica.IsNodeUnresponsive);
        var replicasAwaitingReload = servingReplicas.Where(replica => !RunsPublished(replica) && !NeedsRestartToLoad(replica));
        return shard.Replicas.Any(RunsPublished) && !replicasAwaitingReload.Any();
    }

    private static Act CreatePublishAction(ServerComparison context, ServerFiles files, PublishReason reason)
    {
        var changedShards = context.Files.ListChangedShards(files, context.Live.Shards.Select(shard => shard.Index));
        return new(new ServerStep.Publish(files, changedShards, reason));
    }

    internal sealed record Rejection(ShardLive Shard, ServerFiles Files, RejectedFiles Record);
}
