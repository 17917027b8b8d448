using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Servers.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Servers.Planning;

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
    public static Act? FirstFiles(ServerComparison context)
    {
        if (context.DesiredFiles is not { } files || context.Live.Confirmed is not null || context.Published == files.Digest)
        {
            return null;
        }

        var shards = context.Differing(files, Enumerable.Range(0, context.ShardsIn(files)));
        return new(new ServerStep.Publish(files, shards, PublishReason.Change));
    }

    /// <summary>
    /// Restores the last known good configuration if a server rejected the configuration in Git and no fallback configuration is available.
    /// The restored files overwrite any other configuration that is published.
    /// </summary>
    public static Act? RollBack(ServerComparison context)
    {
        if (
            context.Live is not { Confirmed: { } confirmed, Rejected: { } rejected }
            || context.IsPublished(confirmed)
            || !context.CanStartWith(confirmed)
        )
        {
            return null;
        }

        if (context.IsRejected && context.FilesToPublish is { } fallback && fallback.Digest != confirmed.Digest)
        {
            return null;
        }

        var isReplaced = context.Published == rejected.Digest && context.Files?.Digest != rejected.Digest;
        return context.IsRejected || isReplaced ? Write(context, confirmed, PublishReason.RollBack) : null;
    }

    /// <summary>Records that a server rejected the configuration, which triggers a rollback on all servers.</summary>
    public static Act? Reject(ServerComparison context)
    {
        if (
            context.Live.Confirmed is not { } confirmed
            || RefusalOf(context) is not (_, { } rejected)
            || rejected.Digest == confirmed.Digest
        )
        {
            return null;
        }

        var isFallback = context.IsRejected && context.FilesOfGit.All(files => files.Digest != rejected.Digest);
        return new(new ServerStep.Reject(isFallback ? context.Live.Rejected! with { Fallback = rejected.Digest } : rejected));
    }

    public static Blocked? RefusedByServer(ServerComparison context) =>
        HasNoOther(context) && RefusalOf(context) is ({ } shard, { } rejected) && context.IsTemplateAsDesired(shard)
            ? new(
                context.Words.RefusedByServer,
                rejected.Error,
                $"Correct {context.Words.ToFix}, or change the version, image or arguments. No earlier configuration exists to roll back to"
            )
            : null;

    public static Act? Publish(ServerComparison context) =>
        context.FilesToPublish is { } files && !context.IsPublished(files) ? Write(context, files, PublishReason.Change) : null;

    /// <summary>
    /// Republishes the configuration if a server has loaded a manually edited copy. The republished files carry a new generation ID, so the
    /// operator can distinguish them from the edited files.
    /// </summary>
    public static Act? EditLoaded(ServerComparison context)
    {
        if (context.FilesToLoad is not { } files || !context.Current.Any(entry => context.HasReadAnEdit(entry.Shard, entry.Replica)))
        {
            return null;
        }

        var shards = context.Live.Shards.Select(shard => shard.Index).Where(shard => shard < context.ShardsIn(files));
        return new(new ServerStep.Publish(files, [.. shards], PublishReason.EditLoaded));
    }

    /// <summary>
    /// Reloads a server that does not run the published configuration. Pods that are due for a restart are also reloaded, because the
    /// restart may be delayed. Ready pods are reloaded first. If a pod has not received the files yet, the operator retries the reload
    /// later. If scrape targets move between shards, the new shard must start scraping the targets before the old shard drops them. The
    /// operator does not reload a server if the configuration is only partly published or is no longer desired.
    /// </summary>
    public static Decision<ServerStep>? Reload(ServerComparison context)
    {
        if (context.FilesToLoad is not { } files)
        {
            return null;
        }

        var due = context
            .Readers.Where(entry => entry.Shard.Index < context.ShardsIn(files) && IsBehind(context, entry.Shard, entry.Replica, files))
            .OrderByDescending(entry => entry.Replica.Ready)
            .ToList();
        if (due.Count == 0)
        {
            return null;
        }

        foreach (var (shard, replica) in due.Where(entry => context.CanLoad(entry.Shard, entry.Replica, files)))
        {
            return Load(shard, replica, files);
        }

        foreach (var (shard, replica) in Settling(context))
        {
            return new Progress(
                $"{context.Replica(shard, replica)} to discover its targets before {context.Names.Shard(due[0].Shard.Index)} drops them"
            );
        }

        // Wait if a replica that has not started yet may take over the scrape targets. If there is no such replica, the shards are swapping
        // targets, so one shard has to reload first.
        return context.HasPendingReplica(files) ? null : Load(due[0].Shard, due[0].Replica, files);
    }

    /// <summary>
    /// Stores a configuration as last known good after every responsive replica has loaded it. A rollback restores this configuration. The
    /// rule does not wait for unavailable replicas, unavailable shards or a pending pod rollout, because such a wait can last for weeks.
    /// </summary>
    public static Act? KeepLoaded(ServerComparison context)
    {
        if (context.FilesToLoad is not { } files || context.Live.Confirmed?.Digest == files.Digest)
        {
            return null;
        }

        // A shard that is retained only for queries runs no scrape jobs. A successful reload of that shard therefore does not prove that
        // the jobs are valid.
        var serving = context
            .Live.Shards.Where(shard => !context.Desired.IsLeaving(shard) && shard.Replicas.Any(ServerComparison.Serves))
            .ToList();
        return
            serving.Exists(shard => shard.Index < context.Desired.Shards) && serving.TrueForAll(shard => HasLoaded(context, shard, files))
            ? new(new ServerStep.Confirm(files) { IsAllSo = false })
            : null;
    }

    public static Act? Confirm(ServerComparison context) =>
        context.IsPublished(context.DesiredFiles!) && !context.IsRejected && !context.IsConfirmed
            ? new(new ServerStep.Confirm(context.DesiredFiles!))
            : null;

    public static Refused? ConfigurationRejected(ServerComparison context) =>
        context.IsRejected
            ? new(
                context.Words.ConfigurationRejected,
                $"{context.Words.Name} rejected the configuration from Git: {context.Live.Rejected!.Error}. The operator restored the "
                    + "last known good configuration",
                $"Correct {context.Words.ToFix} named in the error"
            )
            : null;

    /// <summary>Returns the published configuration that a server rejects, together with the server's error.</summary>
    public static (ServerFiles? Files, RejectedFiles? Rejected) RefusedFiles(ServerComparison context) =>
        RefusalOf(context) is (_, { } rejected)
            ? (FilesOnTrial(context).First(files => files.Digest == rejected.Digest), rejected)
            : (null, null);

    /// <summary>
    /// Returns a server's rejection of the published configuration. Both a failed reload and a configuration error during startup count as
    /// a rejection.
    /// </summary>
    private static (ShardLive? Shard, RejectedFiles? Rejected) RefusalOf(ServerComparison context) =>
        FilesOnTrial(context)
            .Where(files => context.IsPublished(files) && !context.IsKnownAsRefused(files))
            .Select(files => RefusalOf(context, files))
            .FirstOrDefault(refusal => refusal.Rejected is not null);

    private static IEnumerable<ServerFiles> FilesOnTrial(ServerComparison context) =>
        context.FilesToPublish is { } files ? context.FilesOfGit.Append(files) : context.FilesOfGit;

    private static (ShardLive? Shard, RejectedFiles? Rejected) RefusalOf(ServerComparison context, ServerFiles files)
    {
        // The operator also reloads pods whose StatefulSet is missing. Ignoring their rejections would publish the same files forever.
        var orphans = context.Readers.Where(entry =>
            entry.Shard.Set is null && entry.Replica.TemplateHash == context.TemplateHash(entry.Shard.Index)
        );

        // During an upgrade, the files are generated for the new version, so a shard on the old version may be unable to load them.
        var upgraded = context.Active.Where(shard => shard.Set!.Version == context.DesiredVersion).Select(shard => shard.Index).ToHashSet();
        var judges = context.Current.Where(entry => upgraded.Count == 0 || upgraded.Contains(entry.Shard.Index)).Concat(orphans);
        foreach (var (shard, replica) in judges.Where(entry => !context.RunsPublished(entry.Shard, entry.Replica)))
        {
            if (ErrorOf(context, replica, files) is { } error)
            {
                var rejected = new RejectedFiles(files.Digest, $"{context.Replica(shard, replica)}: {error}")
                {
                    Template = replica.TemplateHash,
                    Repeated = context.Live.Rejected is { } before && before.Digest == files.Digest ? before.Repeated + 1 : 0,
                };
                return (shard, rejected);
            }
        }

        return (null, null);
    }

    private static string? ErrorOf(ServerComparison context, ReplicaLive replica, ServerFiles files)
    {
        if (replica.Refusal is { } refusal)
        {
            return refusal.Digest == files.Digest ? refusal.Error : null;
        }

        return replica.MadeAfterFiles && (!replica.Running || context.Live.Confirmed is null) ? replica.StartError : null;
    }

    /// <summary>
    /// Returns true if there is no configuration to roll back to. Either no last known good configuration exists, or it is identical to the
    /// current configuration. In the second case, the servers last accepted that configuration under a previous Prometheus or Alertmanager
    /// manifest.
    /// </summary>
    private static bool HasNoOther(ServerComparison context) =>
        context.Live.Confirmed is null || (context.Live.Confirmed.Digest == context.Files?.Digest && !context.IsReached);

    private static bool IsBehind(ServerComparison context, ShardLive shard, ReplicaLive replica, ServerFiles files) =>
        replica.Server is { Ready: true, IsAssumed: false }
        && !context.RunsPublished(shard, replica)
        && !IsLeftBehind(context, shard, replica, files);

    /// <summary>
    /// Returns true if reloading the replica cannot help. This is always the case if the pod does not mount all of the configuration files.
    /// It is also the case if the server has already rejected the files, provided that the pod is outdated or no rollback is possible.
    /// </summary>
    private static bool IsLeftBehind(ServerComparison context, ShardLive shard, ReplicaLive replica, ServerFiles files)
    {
        if (!context.CanRead(replica.Layout ?? shard.Set?.Layout ?? context.Desired.Layout, files))
        {
            return true;
        }

        var isOutdated = replica.TemplateHash != shard.Set?.TemplateHash || !context.IsTemplateAsDesired(shard);
        return replica.Refusal?.Digest == files.Digest && (isOutdated || HasNoOther(context));
    }

    /// <summary>
    /// Returns whether at least one replica of the shard runs the published configuration, and no other responsive replica still needs a
    /// reload.
    /// </summary>
    private static bool HasLoaded(ServerComparison context, ShardLive shard, ServerFiles files)
    {
        var behind = shard.Replicas.Where(replica =>
            ServerComparison.Serves(replica) && !replica.IsNodeSilent && !context.RunsPublished(shard, replica)
        );
        return shard.Replicas.Any(replica => context.RunsPublished(shard, replica))
            && behind.All(replica => replica.TemplateHash != shard.Set?.TemplateHash && IsLeftBehind(context, shard, replica, files));
    }

    private static IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Settling(ServerComparison context) =>
        from shard in context.Live.Shards
        from replica in shard.Replicas
        where ServerComparison.Serves(replica) && !replica.Server!.HasSettled
        select (shard, replica);

    private static Act Load(ShardLive shard, ReplicaLive replica, ServerFiles files) =>
        new(new ServerStep.Reload(shard.Index, replica.Ordinal, replica.PodUid, files.Digest));

    private static Act Write(ServerComparison context, ServerFiles files, PublishReason reason) =>
        new(new ServerStep.Publish(files, context.Differing(files, context.Live.Shards.Select(shard => shard.Index)), reason));
}
