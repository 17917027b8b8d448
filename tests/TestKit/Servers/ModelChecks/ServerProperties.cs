using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>The properties that must hold for every operator step and in every terminal state.</summary>
internal static class ServerProperties
{
    public static IEnumerable<string> BrokenBy(ServerWorld before, ServerStep step, ServerWorld after)
    {
        if (LetsGo(before, step, after))
        {
            yield return "no-work-is-let-go";
        }

        if (step is ServerStep.Restart restart && TakesOneTooMany(before, restart))
        {
            yield return "one-restart-at-a-time";
        }

        if (step is ServerStep.Publish { Reason: PublishReason.Change } publish && WasRefused(before, publish.Files))
        {
            yield return "what-was-refused-is-not-published-again";
        }

        if (step is ServerStep.Confirm confirm && !IsActive(before, confirm))
        {
            yield return "only-what-is-at-work-is-confirmed";
        }
    }

    /// <summary>
    /// Returns the properties that a decision violates. Even while a pod change is waiting or in progress, the files from Git must be
    /// published for the running pods. Every responsive replica must also have loaded those files.
    /// </summary>
    public static IEnumerable<string> BrokenByDecision(ServerWorld world, Decision<ServerStep> decision)
    {
        var isAboutPods = decision switch
        {
            Decision<ServerStep>.Progress => false,
            Decision<ServerStep>.Act act => act.Step
                is ServerStep.ApplySet { IsNew: false }
                    or ServerStep.Restart
                    or ServerStep.TakeApproval,
            _ => true,
        };
        if (world.Live.Confirmed is not { } confirmed || !isAboutPods)
        {
            yield break;
        }

        var context = world.Wish.Model.Compare(world.Live);
        if (
            !context.FilePlan.Candidates.Any(context.Files.IsPublished)
            && !(world.Live.Rejected is not null && context.Files.IsPublished(confirmed))
        )
        {
            yield return "files-wait-for-no-pod";
        }

        var isComplete = context.Pods.DesiredShardIndexes.All(shard =>
            world.Live.FindShard(shard) is { Set: not null, Replicas.IsEmpty: false }
        );
        if (
            isComplete
            && context.Pods.ManagedReplicas.Any(entry =>
                ProcessComparison.IsServing(entry.Replica) && IsBehind(context, entry.Shard, entry.Replica)
            )
        )
        {
            yield return "who-answers-has-loaded-what-is-published";
        }
    }

    /// <param name="all">The flags of all work that the replicas must perform.</param>
    public static IEnumerable<string> BrokenAtRest(ServerWorld world, Decision<ServerStep> decision, int all)
    {
        if (decision is Decision<ServerStep>.Refused && world.Live.PublishedDigest == world.Live.Rejected?.Digest)
        {
            yield return "what-was-refused-is-taken-back";
        }

        if (decision is Decision<ServerStep>.Converged && !IsAsDesired(world, all))
        {
            yield return "converged-is-as-desired";
        }
    }

    /// <summary>
    /// Returns whether the step loses work. Pods that are being removed count only for the step that removes them. The check is skipped if
    /// no confirmed files exist, because the previous assignment of work to shards is then unknown.
    /// </summary>
    private static bool LetsGo(ServerWorld before, ServerStep step, ServerWorld after)
    {
        var isAlone =
            !before.Wish.KeepsWorkOnVolumes
            && step is ServerStep.Restart restart
            && before.Live.FindShard(restart.Shard)!.Set!.Replicas == 1;
        if (isAlone || before.Live.Confirmed is null)
        {
            return false;
        }

        var had = Staying(before, but: (step as ServerStep.ApplySet)?.Shard).Done;
        return (had & ~Staying(after).Done) != 0;
    }

    private static bool TakesOneTooMany(ServerWorld world, ServerStep.Restart restart)
    {
        var shard = world.Live.FindShard(restart.Shard)!;
        var others = Enumerable
            .Range(0, shard.Set!.Replicas)
            .Where(ordinal => ordinal != restart.Ordinal)
            .Select(ordinal => shard.Replicas.FirstOrDefault(replica => replica.Ordinal == ordinal));
        return world.Serves(shard.Replicas.Single(replica => replica.Ordinal == restart.Ordinal))
            && others.Any(other => other is null || !ProcessComparison.IsServing(other));
    }

    private static bool WasRefused(ServerWorld world, ServerFiles files) =>
        world.Live.Rejected is { } rejected && rejected.Digest == files.Digest && rejected.TemplateHash == world.Wish.TemplateHash(0);

    private static bool IsActive(ServerWorld world, ServerStep.Confirm step)
    {
        var context = world.Wish.Model.Compare(world.Live);
        return context
            .Pods.ShardsWithWorkload.Where(shard => step.IsFullyRolledOut || !context.Desired.IsBeingRemoved(shard))
            .SelectMany(shard => shard.Replicas.Select(replica => (shard, replica)))
            .Where(entry =>
                step.IsFullyRolledOut || (entry.replica.Server is not null && !HasRefused(entry.shard, entry.replica, step.Files))
            )
            .All(entry => context.Files.IsPublished(step.Files) && context.Processes.RunsPublishedFiles(entry.shard, entry.replica));
    }

    /// <summary>
    /// Returns whether the replica rejected the files and has an outdated template. The replacement pod may accept the same files.
    /// </summary>
    private static bool HasRefused(ShardLive shard, ReplicaLive replica, ServerFiles files) =>
        replica.Refusal?.Digest == files.Digest && replica.TemplateHash != shard.Set!.TemplateHash;

    private static bool IsBehind(ServerComparison context, ShardLive shard, ReplicaLive replica) =>
        !context.Processes.RunsPublishedFiles(shard, replica)
        && replica.Refusal is null
        && context.FilePlan.FilesToLoad is { } files
        && context.Processes.CanLoadSafely(replica, files)
        && shard.Index < files.ShardCount
        && !context.FilePlan.WouldDropTargets(shard, replica);

    public static bool IsAsDesired(ServerWorld world, int all)
    {
        var context = world.Wish.Model.Compare(world.Live);
        return (world.Done & all) == all
            && context.Files.IsPublished(context.FilePlan.DesiredFiles!)
            && context.Pods.DesiredShardsWithWorkload.All(shard =>
                shard.Set!.Hash == context.Pods.GetSetHash(shard.Index)
                && shard.Replicas.Length == world.Wish.Desired.Replicas
                && shard.Replicas.All(replica => ProcessComparison.IsServing(replica) && replica.TemplateHash == shard.Set.TemplateHash)
            );
    }

    /// <summary>Returns the state without the pods that their StatefulSet is about to remove.</summary>
    /// <param name="but">A shard that keeps all of its pods, or null to filter every shard.</param>
    private static ServerWorld Staying(ServerWorld world, int? but = null) =>
        world with
        {
            Live = world.Live with
            {
                Shards =
                [
                    .. world.Live.Shards.Select(shard =>
                        shard.Index == but ? shard : shard with { Replicas = [.. shard.RetainedReplicas] }
                    ),
                ],
            },
        };
}
