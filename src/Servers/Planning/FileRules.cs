using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Servers.Steps;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Servers.Planning;

/// <summary>
/// How files get into force: published, loaded by every process, confirmed; or refused by one, and taken back by all. Nothing of it waits
/// for a change of the pods. What git says later takes the place of what has not been decided yet.
/// </summary>
internal static class FileRules
{
    /// <summary>Until something has been in force there is nothing to keep: pods start with what is desired.</summary>
    public static Act? FirstFiles(ServerComparison context)
    {
        if (context.DesiredFiles is not { } files || context.Live.Confirmed is not null || context.Published == files.Digest)
        {
            return null;
        }

        var shards = context.Differing(files, Enumerable.Range(0, context.ShardsIn(files)));
        return new(new ServerStep.Publish(files, shards, PublishReason.Change));
    }

    /// <summary>While what git says is refused and has no fallback, what was last in force is published, whatever came between.</summary>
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

    /// <summary>What one process refuses is taken back from all.</summary>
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
        HasNoOther(context) && RefusalOf(context) is ({ } shard, { } rejected) && context.IsTemplateAsAsked(shard)
            ? new(
                context.Words.RefusedByServer,
                rejected.Error,
                $"Fix {context.Words.ToFix}, or give another version, image or argument; there is no other configuration to go back to"
            )
            : null;

    public static Act? Publish(ServerComparison context) =>
        context.FilesToPublish is { } files && !context.IsPublished(files) ? Write(context, files, PublishReason.Change) : null;

    /// <summary>
    /// Written once more, files are told apart from what a process has read of them, whoever had them in hand since.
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
    /// Whoever runs something else than what is published is told to read it, also a pod that is due for a restart: that may have to wait.
    /// A pod that cannot see it yet is asked again, after those that are ready. If work goes from one shard to another, the one that gets
    /// it comes first, and has to have taken it up before the other lets go. What is published only in part, or is not desired any more, is
    /// nothing to load.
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
                $"{context.Replica(shard, replica)} to find its targets before {context.Names.Shard(due[0].Shard.Index)} drops some"
            );
        }

        // Who does not exist yet may be the one to take them; otherwise each gives to the other, and one has to begin.
        return context.IsSomebodyToCome(files) ? null : Load(due[0].Shard, due[0].Replica, files);
    }

    /// <summary>
    /// What every answering replica has loaded is what a refusal goes back to. So it is remembered also while some replica, or all of a
    /// shard, is down or a change of the pods waits, which may take weeks.
    /// </summary>
    public static Act? KeepLoaded(ServerComparison context)
    {
        if (context.FilesToLoad is not { } files || context.Live.Confirmed?.Digest == files.Digest)
        {
            return null;
        }

        // A shard that is only kept for queries runs no jobs, and shows nothing of them.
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
                $"a running {context.Words.Name} has refused what git says: {context.Live.Rejected!.Error}; the configuration that was "
                    + "last at work is back in force",
                $"Fix {context.Words.ToFix} that the message names"
            )
            : null;

    /// <summary>Returns the published files that a process refuses, and what it has against them.</summary>
    public static (ServerFiles? Files, RejectedFiles? Rejected) RefusedFiles(ServerComparison context) =>
        RefusalOf(context) is (_, { } rejected)
            ? (FilesOnTrial(context).First(files => files.Digest == rejected.Digest), rejected)
            : (null, null);

    /// <summary>
    /// Returns what a process has against the published files. One that ends at start because of its configuration has refused it as well
    /// as one that was told to load it.
    /// </summary>
    private static (ShardLive? Shard, RejectedFiles? Rejected) RefusalOf(ServerComparison context) =>
        // If only some pods are of the template that git asks for, a refusal says nothing of either.
        context.IsHalfApplied
            ? (null, null)
            : FilesOnTrial(context)
                .Where(files => context.IsPublished(files) && !context.IsKnownAsRefused(files))
                .Select(files => RefusalOf(context, files))
                .FirstOrDefault(refusal => refusal.Rejected is not null);

    private static IEnumerable<ServerFiles> FilesOnTrial(ServerComparison context) =>
        context.FilesToPublish is { } files ? context.FilesOfGit.Append(files) : context.FilesOfGit;

    private static (ShardLive? Shard, RejectedFiles? Rejected) RefusalOf(ServerComparison context, ServerFiles files)
    {
        foreach (var (shard, replica) in context.Current.Where(entry => !context.RunsPublished(entry.Shard, entry.Replica)))
        {
            if (ErrorOf(context, replica, files) is { } error)
            {
                var rejected = new RejectedFiles(files.Digest, $"{context.Replica(shard, replica)}: {error}")
                {
                    Template = context.PodsTemplate,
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

    /// <summary>What is published is all that there is to go back to, and was not in force with the pods of now.</summary>
    private static bool HasNoOther(ServerComparison context) =>
        context.Live.Confirmed is null || (context.Live.Confirmed.Digest == context.Files?.Digest && !context.IsReached);

    private static bool IsBehind(ServerComparison context, ShardLive shard, ReplicaLive replica, ServerFiles files) =>
        replica.Server is { Ready: true, IsAssumed: false }
        && !context.RunsPublished(shard, replica)
        && !IsLeftBehind(context, shard, replica, files);

    /// <summary>
    /// It has refused what is published, and is to be replaced by a pod of another template: what it says means nothing. Or it mounts too
    /// little to read all of it.
    /// </summary>
    private static bool IsLeftBehind(ServerComparison context, ShardLive shard, ReplicaLive replica, ServerFiles files)
    {
        if (!context.CanRead(replica.Layout ?? shard.Set?.Layout ?? context.Desired.Layout, files))
        {
            return true;
        }

        var isOutdated = replica.TemplateHash != shard.Set?.TemplateHash || !context.IsTemplateAsAsked(shard);
        return replica.Refusal?.Digest == files.Digest && (isOutdated || HasNoOther(context));
    }

    /// <summary>Some replica of the shard runs them, and none that answers and gets files runs something else.</summary>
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
