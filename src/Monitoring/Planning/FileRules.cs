using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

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
    public static Act? PublishInitialFiles(ServerComparison context)
    {
        if (context.FilePlan.Desired is not { } files || context.Live.Confirmed is not null || context.Live.PublishedDigest == files.Digest)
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
    public static Act? RollBack(ServerComparison context)
    {
        if (
            context.FilePlan.ToRollBackTo is not { } confirmed
            || context.Live.Rejected is not { } rejected
            || context.Files.IsPublished(confirmed)
        )
        {
            return null;
        }

        var usesFallback = context.FilePlan.IsRejected && context.FilePlan.ToPublish is { } fallback && fallback.Digest != confirmed.Digest;
        if (usesFallback)
        {
            return null;
        }

        var isReplaced = context.Live.PublishedDigest == rejected.Digest && context.FilePlan.Preferred?.Digest != rejected.Digest;
        return context.FilePlan.IsRejected || isReplaced ? CreatePublishAction(context, confirmed, PublishReason.RollBack) : null;
    }

    public static Act? RecordRejection(ServerComparison context)
    {
        var confirmed = context.Live.Confirmed;
        if (confirmed is null || FindRejection(context)?.Record is not { } rejected || rejected.Digest == confirmed.Digest)
        {
            return null;
        }

        var isFallback = context.FilePlan.IsRejected && context.FilePlan.Candidates.All(files => files.Digest != rejected.Digest);
        return new(new ServerStep.Reject(isFallback ? context.Live.Rejected! with { FallbackDigest = rejected.Digest } : rejected));
    }

    public static Blocked? BlockWithoutRollback(ServerComparison context) =>
        context.FilePlan.HasNoEarlierFiles
        && FindRejection(context) is { Shard: var shard, Record: var rejected }
        && context.Pods.IsTemplateAsDesired(shard)
            ? new(
                context.Messages.RefusedByServer,
                rejected.Error,
                $"Correct {context.Messages.FixTarget}, or change the version, image or arguments. "
                    + "No earlier configuration exists to roll back to"
            )
            : null;

    public static Act? PublishFiles(ServerComparison context) =>
        context.FilePlan.ToPublish is { } files && !context.Files.IsPublished(files)
            ? CreatePublishAction(context, files, PublishReason.Change)
            : null;

    /// <summary>
    /// Reloads a server that does not run the published configuration. Pods that are due for a restart are also reloaded, because the
    /// restart may be delayed. If scrape targets move between shards, the new shard must scrape them before the old shard drops them.
    /// </summary>
    public static Act? ReloadReplica(ServerComparison context) =>
        context
            .FilePlan.ToReload.Where(entry => !context.FilePlan.WouldDropTargets(entry.Shard, entry.Replica))
            .Select(entry => new Act(context.FilePlan.CreateReloadStep(entry.Shard, entry.Replica)))
            .FirstOrDefault();

    /// <summary>
    /// Stores a configuration as last known good after every responsive replica has loaded it. A rollback restores this configuration. The
    /// rule does not wait for unavailable replicas, unavailable shards or a pending pod rollout, because such a wait can last for weeks.
    /// </summary>
    public static Act? ConfirmLoadedFiles(ServerComparison context)
    {
        if (context.FilePlan.ToLoad is not { } files || context.Live.Confirmed?.Digest == files.Digest)
        {
            return null;
        }

        // A shard that is retained only for queries runs no scrape jobs. A successful reload of that shard therefore does not prove that
        // the jobs are valid.
        var servingShards = context
            .Live.Shards.Where(shard => !context.Desired.IsLeaving(shard) && shard.Replicas.Any(ProcessComparison.IsServing))
            .ToList();
        var isDesiredShardServing = servingShards.Exists(shard => shard.Index < context.Desired.Shards);
        return isDesiredShardServing && servingShards.TrueForAll(shard => HasLoaded(context, shard))
            ? new(new ServerStep.Confirm(files) { IsFullyRolledOut = false })
            : null;
    }

    public static Act? ConfirmRollout(ServerComparison context) =>
        context.Files.IsPublished(context.FilePlan.Desired!) && !context.FilePlan.IsRejected && !context.IsConfirmed
            ? new(new ServerStep.Confirm(context.FilePlan.Desired!))
            : null;

    public static Refused? ReportRejection(ServerComparison context) =>
        context.FilePlan.IsRejected
            ? new(
                context.Messages.ConfigurationRejected,
                $"{context.Messages.Name} rejected the configuration from Git: {context.Live.Rejected!.Error}. The operator restored the "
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
            .FilePlan.Candidates.Append(context.FilePlan.ToPublish)
            .OfType<ServerFiles>()
            .Where(files => context.Files.IsPublished(files) && !context.FilePlan.WasRejected(files))
            .Select(files => FindRejection(context, files))
            .FirstOrDefault(rejection => rejection is not null);

    private static Rejection? FindRejection(ServerComparison context, ServerFiles files)
    {
        // The operator also reloads pods whose StatefulSet is missing. Ignoring their rejections would publish the same files forever.
        var orphans = context.Pods.ManagedReplicas.Where(entry =>
            entry.Shard.Set is null && entry.Replica.TemplateHash == context.Pods.GetTemplateHash(entry.Shard.Index)
        );

        // During an upgrade, the files are generated for the new version, so a shard on the old version may be unable to load them.
        var upgradedShards = context
            .Pods.Active.Where(shard => shard.Set!.Version == context.Pods.DesiredVersion)
            .Select(shard => shard.Index)
            .ToHashSet();
        var replicas = context
            .Pods.CurrentReplicas.Where(entry => upgradedShards.Count == 0 || upgradedShards.Contains(entry.Shard.Index))
            .Concat(orphans);
        foreach (var (shard, replica) in replicas.Where(entry => !context.Processes.RunsPublished(entry.Shard, entry.Replica)))
        {
            if (FindLoadError(context, replica, files) is { } error)
            {
                var rejected = new RejectedFiles(files.Digest, $"{context.GetPodName(shard, replica)}: {error}")
                {
                    TemplateHash = replica.TemplateHash,
                    RepeatCount = context.Live.Rejected is { } before && before.Digest == files.Digest ? before.RepeatCount + 1 : 0,
                };
                return new(shard, files, rejected);
            }
        }

        return null;
    }

    private static string? FindLoadError(ServerComparison context, ReplicaLive replica, ServerFiles files)
    {
        if (replica.Refusal is { } refusal)
        {
            return refusal.Digest == files.Digest ? refusal.Error : null;
        }

        var startErrorCounts = !replica.Running || context.Live.Confirmed is null;
        return replica.CreatedAfterFiles && startErrorCounts ? replica.StartError : null;
    }

    private static bool HasLoaded(ServerComparison context, ShardLive shard)
    {
        bool RunsPublished(ReplicaLive replica) => context.Processes.RunsPublished(shard, replica);
        bool NeedsRestartToLoad(ReplicaLive replica) =>
            replica.TemplateHash != shard.Set?.TemplateHash && !context.FilePlan.CanLoad(shard, replica);
        var servingReplicas = shard.Replicas.Where(replica => ProcessComparison.IsServing(replica) && !replica.IsNodeUnresponsive);
        return shard.Replicas.Any(RunsPublished) && servingReplicas.All(replica => RunsPublished(replica) || NeedsRestartToLoad(replica));
    }

    private static Act CreatePublishAction(ServerComparison context, ServerFiles files, PublishReason reason) =>
        new(
            new ServerStep.Publish(files, context.Files.ListChangedShards(files, context.Live.Shards.Select(shard => shard.Index)), reason)
        );

    internal sealed record Rejection(ShardLive Shard, ServerFiles Files, RejectedFiles Record);
}
