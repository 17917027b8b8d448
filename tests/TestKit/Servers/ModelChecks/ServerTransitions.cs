using System.Collections.Immutable;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>Generates the state transitions of the model check, such as spontaneous events, faults and commits.</summary>
/// <param name="wishes">All desired states that a commit can request.</param>
internal abstract class ServerTransitions(ImmutableArray<ServerDesiredModel> wishes)
{
    /// <summary>Returns the work that a process does once it has settled.</summary>
    protected abstract int GetWork(ServerWorld world, ShardLive shard, ReplicaLive replica);

    /// <summary>Returns the status that a process reports after it has loaded the published files.</summary>
    /// <param name="podWish">The desired state from which the pod's template was rendered.</param>
    protected abstract ServerLive CreateResponse(ServerWorld world, ServerDesiredModel podWish, ShardLive shard, ReplicaLive replica);

    /// <summary>
    /// Returns the spontaneous events, in which a pod starts, settles or is removed. Each event affects one pod, and events can occur in
    /// any order.
    /// </summary>
    public IEnumerable<(string Description, ServerWorld To)> Natural(ServerWorld world)
    {
        foreach (var (shard, replica) in Settling(world))
        {
            var settled = replica with { Server = replica.Server! with { HasSettled = true } };
            var work = GetWork(world, shard, settled);
            var after = Put(world, shard, settled);
            after = after with { Work = after.Work.SetItem(replica.PodUid, work) };
            yield return ($"{replica.PodUid} does its work", replica.DataInPod ? after : Store(after, shard, replica, work));
        }

        foreach (var shard in world.Live.Shards.Where(shard => shard.Set is not null))
        {
            for (var ordinal = 0; ordinal < shard.Set!.Replicas; ordinal++)
            {
                if (Started(world, shard, ordinal) is { } started)
                {
                    yield return started;
                }
            }

            foreach (var leaving in shard.Replicas.Where(replica => replica.Ordinal >= shard.Set.Replicas))
            {
                yield return ($"{leaving.PodUid} leaves", Without(world, shard, leaving));
            }
        }
    }

    /// <summary>
    /// Returns the transitions in which unreachable replicas respond again or unready pods become ready. The planner must not rely on these
    /// recoveries.
    /// </summary>
    public static IEnumerable<(string Description, ServerWorld To)> Recoveries(ServerWorld world)
    {
        if (world.Replicas.Any(IsUnready))
        {
            var ready = Change(world.Live, replica => IsUnready(replica) ? replica with { Ready = true, IsPodReady = true } : replica);
            yield return ("all pods are ready again", world.With(ready));
        }

        if (world.Unresponsive.IsEmpty)
        {
            yield break;
        }

        var live = Change(world.Live, replica =>
            world.Unresponsive.TryGetValue(replica.PodUid, out var server)
                ? replica with
                {
                    Server = server,
                    IsUnreachable = false,
                }
                : replica
        );
        yield return ("all answer again", (world with { Unresponsive = world.Unresponsive.Clear() }).With(live));
    }

    /// <summary>Returns the faults that can occur next. A fault is injected only while no other fault is active.</summary>
    public static IEnumerable<(string Description, ServerWorld To)> Faults(ServerWorld world, bool withSilence, bool withLosses)
    {
        if (world.Disturbed || world.Live.Confirmed is null || world.Replicas.Any(IsUnready))
        {
            yield break;
        }

        world = world with { Disturbed = true };
        if (withSilence)
        {
            var serving = world.Replicas.Where(ProcessComparison.IsServing).ToArray();
            yield return ("nobody answers", Silenced(world, serving));
            yield return ("no pod is ready, and all answer", Unready(world, serving));
            foreach (var replica in serving.Length > 1 ? serving : [])
            {
                yield return ($"{replica.PodUid} does not answer", Silenced(world, replica));
            }
        }

        if (!withLosses)
        {
            yield break;
        }

        yield return (
            "what was at work is forgotten",
            world.With(world.Live with { Confirmed = null, Rejected = null, ReachedHash = null, Approval = ApprovalLive.None })
        );
        foreach (var lost in world.Live.Shards.SelectMany(shard => Losses(world, shard)))
        {
            yield return lost;
        }
    }

    /// <summary>Returns the faults in which a replica keeps failing until its pod has the desired template.</summary>
    public static IEnumerable<(string Description, ServerWorld To)> ListLastingFailures(ServerWorld world) =>
        from shard in world.Live.Shards
        from replica in shard.Replicas
        where !world.Disturbed && world.IsOutdated(shard, replica)
        let failing = replica with
        {
            Running = false,
            Ready = false,
            Server = null,
            IsFailing = true,
        }
        select ($"{replica.PodUid} keeps failing", Put(world with { Disturbed = true }, shard, failing));

    public IEnumerable<(string Description, ServerWorld To)> Commits(ServerWorld world) =>
        world.Live.Confirmed is null && !world.Wish.IsRefused
            ? []
            : wishes
                .Where(wish => wish != world.Wish)
                .Select(wish => ($"a commit wants {wish.Name}", (world with { Wish = wish }).With(world.Live)));

    /// <summary>Returns the state after the operator has run the step.</summary>
    public ServerWorld Carried(ServerWorld world, ServerStep step)
    {
        if (step is ServerStep.Reload reload)
        {
            return Reloaded(world, reload);
        }

        var live = world.Wish.Model.Apply(world.Live, step);
        if (step is ServerStep.ApplySet apply)
        {
            live = ServerModel.WithShard(live, apply.Shard, shard => shard with { Set = world.Wish.Started(shard.Set!) });
        }

        return Tidy(world.With(live));
    }

    /// <summary>Returns the intermediate states of a step that consists of several writes and is interrupted.</summary>
    public static IEnumerable<ServerWorld> HalfDone(ServerWorld world, ServerStep step)
    {
        if (step is not ServerStep.Publish { Shards.Length: > 0 } publish)
        {
            yield break;
        }

        yield return world.With(world.Wish.Model.Apply(world.Live, publish with { Shards = [] }));
        if (publish.Shards.Length > 1)
        {
            yield return world.With(world.Wish.Model.Apply(world.Live, publish with { Shards = [publish.Shards[0]] }));
        }
    }

    private static IEnumerable<(ShardLive Shard, ReplicaLive Replica)> Settling(ServerWorld world) =>
        from shard in world.Live.Shards
        from replica in shard.Replicas
        where ProcessComparison.IsServing(replica) && !replica.Server!.HasSettled
        select (shard, replica);

    private static IEnumerable<(string Description, ServerWorld To)> Losses(ServerWorld world, ShardLive shard)
    {
        yield return (
            $"the configuration of {shard.Index} is deleted",
            world.With(shard.Index, liveShard => liveShard with { ConfigurationDigest = null })
        );
        if (shard.Set is not null)
        {
            yield return (
                $"the StatefulSet of {shard.Index} is deleted",
                world.With(shard.Index, liveShard => liveShard with { Set = null, Replicas = [] })
            );
            yield return (
                $"the StatefulSet of {shard.Index} is deleted, its pods stay",
                world.With(shard.Index, liveShard => liveShard with { Set = null })
            );
        }

        foreach (var replica in shard.Replicas)
        {
            yield return ($"{replica.PodUid} is killed", Put(world, shard, replica with { Running = false, Ready = false, Server = null }));
            yield return ($"{replica.PodUid} is lost", Without(world, shard, replica));
        }
    }

    /// <summary>Makes the replicas unreachable for the operator. Their processes keep running and their pods remain ready.</summary>
    private static ServerWorld Silenced(ServerWorld world, params ReplicaLive[] replicas)
    {
        var uids = replicas.Select(replica => replica.PodUid).ToHashSet();
        var live = Change(world.Live, replica =>
            uids.Contains(replica.PodUid) ? replica with { Server = null, IsUnreachable = true } : replica
        );
        return (world with { Unresponsive = replicas.ToImmutableDictionary(replica => replica.PodUid, replica => replica.Server!) }).With(
            live
        );
    }

    /// <summary>
    /// Marks the pods as not ready while their processes keep serving. A failing sidecar or a slow probe has this effect.
    /// </summary>
    private static ServerWorld Unready(ServerWorld world, params ReplicaLive[] replicas)
    {
        var uids = replicas.Select(replica => replica.PodUid).ToHashSet();
        return world.With(
            Change(world.Live, replica => uids.Contains(replica.PodUid) ? replica with { Ready = false, IsPodReady = false } : replica)
        );
    }

    private static bool IsUnready(ReplicaLive replica) => ProcessComparison.IsServing(replica) && !ProcessComparison.IsReady(replica);

    private (string Description, ServerWorld To)? Started(ServerWorld world, ShardLive shard, int ordinal)
    {
        if (
            shard.Replicas.Any(existing => existing.Ordinal < ordinal && shard.Set!.RequiresClaimMissingFrom(existing))
            && shard.Replicas.All(existing => existing.Ordinal != ordinal)
        )
        {
            return null;
        }

        var replica = shard.Replicas.FirstOrDefault(existing => existing.Ordinal == ordinal)
            ?? new(ordinal, $"{shard.Index}-{ordinal}", shard.Set!.TemplateHash, false, false, false, null)
            {
                CreatedAfterFiles = true,
                DataInPod = shard.Set.Claim is null,
                PodIp = $"pod-{shard.Index}-{ordinal}",
                Arguments = shard.Set.Arguments,
            };
        var keepsFailing = replica.IsFailing && world.IsOutdated(shard, replica);
        if (keepsFailing || replica.Server is not null || world.Unresponsive.ContainsKey(replica.PodUid))
        {
            return null;
        }

        if (IsTaken(shard, replica))
        {
            var started = Put(world, shard, Serving(world, shard, replica));
            return ($"{replica.PodUid} starts", started with { Work = started.Work.Remove(replica.PodUid) });
        }

        return replica.StartError is null && shard.ConfigurationDigest is not null
            ? (
                $"{replica.PodUid} ends at start",
                Put(world, shard, replica with { NotReadyReason = "CrashLoopBackOff", StartError = "Error loading config" })
            )
            : null;
    }

    private ServerWorld Reloaded(ServerWorld world, ServerStep.Reload reload)
    {
        var shard = world.Live.FindShard(reload.Shard)!;
        var replica = shard.Replicas.First(candidate => candidate.PodUid == reload.PodUid);
        var loaded = Serving(world, shard, replica) with { Ready = replica.Ready, IsPodReady = replica.IsPodReady };

        // A rejected reload can still apply some of the new files, for example if one rule file is unreadable.
        loaded = IsTaken(shard, replica)
            ? loaded
            : loaded with
            {
                Server = loaded.Server! with { ReloadSucceeded = false },
                Refusal = new(reload.Digest, "refused"),
            };
        var work = world.Work.GetValueOrDefault(replica.PodUid) & GetWork(world, shard, loaded);
        return Put(world, shard, loaded) with { Work = world.Work.SetItem(replica.PodUid, work) };
    }

    /// <summary>
    /// Returns whether the replica accepts the published files. Invalid files are rejected only by pods whose template comes from the same
    /// desired state.
    /// </summary>
    private bool IsTaken(ShardLive shard, ReplicaLive replica) =>
        shard.ConfigurationDigest is not null
        && !wishes.Any(wish => wish.IsRefused && wish.TemplateHash(shard.Index) == replica.TemplateHash && wish.HasWritten(shard));

    private ReplicaLive Serving(ServerWorld world, ShardLive shard, ReplicaLive replica)
    {
        var podWish = wishes.FirstOrDefault(wish => wish.TemplateHash(shard.Index) == replica.TemplateHash) ?? world.Wish;
        return replica with
        {
            Running = true,
            Ready = true,
            IsPodReady = true,
            IsFailing = false,
            NotReadyReason = null,
            Refusal = null,
            StartError = null,
            Server = CreateResponse(world, podWish, shard, replica),
        };
    }

    private static ServerWorld Store(ServerWorld world, ShardLive shard, ReplicaLive replica, int work) =>
        work == 0 ? world : world with { Stored = world.Stored.SetItem($"{shard.Index}-{replica.Ordinal}", work) };

    private static ServerWorld Put(ServerWorld world, ShardLive shard, ReplicaLive replica) =>
        Tidy(
            world.With(shard.Index, liveShard =>
                liveShard with
                {
                    Replicas =
                    [
                        .. liveShard
                            .Replicas.Where(existing => existing.Ordinal != replica.Ordinal)
                            .Append(replica)
                            .OrderBy(existing => existing.Ordinal),
                    ],
                }
            )
        );

    private static ServerWorld Without(ServerWorld world, ShardLive shard, ReplicaLive replica) =>
        Tidy(
            world.With(shard.Index, liveShard =>
                liveShard with
                {
                    Replicas = liveShard.Replicas.RemoveAll(existing => existing.Ordinal == replica.Ordinal),
                }
            )
        );

    private static ServersLive Change(ServersLive live, Func<ReplicaLive, ReplicaLive> change) =>
        live with
        {
            Shards = [.. live.Shards.Select(shard => shard with { Replicas = [.. shard.Replicas.Select(change)] })],
        };

    /// <summary>Removes the work and the hidden status of processes that no longer run.</summary>
    private static ServerWorld Tidy(ServerWorld world)
    {
        var unresponsive = world
            .Replicas.Where(replica => replica is { Ready: true, Server: null })
            .Select(replica => replica.PodUid)
            .ToHashSet();
        world = world with
        {
            Unresponsive = world.Unresponsive.RemoveRange(world.Unresponsive.Keys.Where(uid => !unresponsive.Contains(uid))),
        };
        var serving = world.Replicas.Where(world.Serves).Select(replica => replica.PodUid).ToHashSet();
        return world with { Work = world.Work.RemoveRange(world.Work.Keys.Where(uid => !serving.Contains(uid))) };
    }
}
