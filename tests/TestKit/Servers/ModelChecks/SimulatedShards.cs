using System.Collections.Immutable;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Members.Volumes;

namespace GitOpsOperator.TestKit.Servers.ModelChecks;

/// <summary>
/// Simulates the StatefulSet controller, the kubelet and the volume provisioner, independently of <see cref="ServerModel.Advance"/>. Pods
/// and PVCs pass through the intermediate states that a real API server reports.
/// </summary>
/// <param name="Templates">The StatefulSet from which each pod was created, keyed by pod UID.</param>
internal sealed record SimulatedShards(ServersLive Live, ImmutableDictionary<string, ShardSetLive> Templates)
{
    /// <summary>Returns the state as the observer reports it. The observer finds PVCs only through the template of a StatefulSet.</summary>
    public ServersLive Observe() =>
        Live with
        {
            Shards = [.. Live.Shards.Select(shard => shard.Set?.Claim is null ? shard with { Claims = [] } : shard)],
        };

    /// <summary>
    /// Applies the writes of a step. Deletions and volume expansions only begin, because Kubernetes completes them later.
    /// </summary>
    public SimulatedShards Execute(ServerStep step, ServerModel model) =>
        step switch
        {
            ServerStep.Restart restart => Change(restart.Shard, shard =>
                shard with
                {
                    Replicas = [.. shard.Replicas.Select(replica => replica.PodUid == restart.PodUid ? Terminate(replica) : replica)],
                }
            ),
            ServerStep.Common(OrphanStatefulSet orphan) => Change(orphan.Index, shard =>
                shard with
                {
                    Set = shard.Set! with { Terminating = true },
                }
            ),
            ServerStep.Common(GrowClaim grow) => Change(grow.Index, shard =>
                shard with
                {
                    Claims = [.. shard.Claims.Select(claim => claim.Uid == grow.ClaimUid ? claim with { Size = grow.To } : claim)],
                }
            ),
            _ => this with { Live = model.Apply(Live, step) },
        };

    /// <summary>Moves every pod and PVC to its next state.</summary>
    public SimulatedShards Advance(ServerDomainAdapter subject, ServerModel model) =>
        Live.Shards.Aggregate(this, (before, shard) => before.AdvanceShard(shard, subject, model));

    public SimulatedShards Change(int index, Func<ShardLive, ShardLive> change) =>
        this with
        {
            Live = ServerModel.WithShard(Live, index, change),
        };

    /// <summary>Returns the replica after its container has exited and before the kubelet has restarted it.</summary>
    public static ReplicaLive Stop(ReplicaLive replica) =>
        replica with
        {
            Running = false,
            Ready = false,
            IsPodReady = false,
            HasBeenReady = false,
            Server = null,
        };

    /// <summary>Returns the replica after it has crashed repeatedly.</summary>
    public static ReplicaLive Fail(ReplicaLive replica) => Stop(replica) with { IsFailing = true, NotReadyReason = "CrashLoopBackOff" };

    public static ReplicaLive Terminate(ReplicaLive replica) => Stop(replica) with { Terminating = true, IsFailing = false };

    private SimulatedShards AdvanceShard(ShardLive shard, ServerDomainAdapter subject, ServerModel model)
    {
        List<ReplicaLive> replicas =
        [
            .. shard.Replicas.Where(replica => !replica.Terminating).Select(replica => Next(shard, replica, model)),
        ];
        List<ReplicaClaimLive> claims = [.. shard.Claims.Select(Provision)];
        var templates = Templates;
        var set = shard.Set is { Terminating: true } ? null : shard.Set;
        for (var ordinal = 0; ordinal < set?.Replicas; ordinal++)
        {
            if (shard.Replicas.FirstOrDefault(replica => replica.Ordinal == ordinal) is { } existing)
            {
                if (set.RequiresClaimMissingFrom(existing))
                {
                    break;
                }

                continue;
            }

            var uid = $"pod-{templates.Count}";
            templates = templates.Add(uid, set);
            replicas.Add(CreatePod(ordinal, uid, set));
            if (set.Claim is { } template && !claims.Exists(claim => claim.Ordinal == ordinal))
            {
                claims.Add(new(ordinal, $"pvc-{shard.Index}-{ordinal}", template.Size));
            }
        }

        ImmutableArray<ReplicaLive> all = [.. replicas.OrderBy(replica => replica.Ordinal)];
        var after = shard with { Set = set, Replicas = [.. all.Select(replica => subject.Interact(replica, all))], Claims = [.. claims] };
        return Change(shard.Index, _ => after) with { Templates = templates };
    }

    /// <summary>Binds or expands a volume. A volume never shrinks.</summary>
    private static ReplicaClaimLive Provision(ReplicaClaimLive claim) =>
        claim.Capacity >= claim.Size ? claim : claim with { Capacity = claim.Size };

    private static ReplicaLive CreatePod(int ordinal, string uid, ShardSetLive set) =>
        new(ordinal, uid, set.TemplateHash, Running: false, Ready: false, Terminating: false, Address: null)
        {
            IsPodReady = false,
            HasBeenReady = false,
            NotReadyReason = "ContainerCreating",
            DataInPod = set.Claim is null,
            Arguments = set.Arguments,
            CreatedAfterFiles = true,
        };

    private ReplicaLive Next(ShardLive shard, ReplicaLive replica, ServerModel model)
    {
        if (replica.Ordinal >= shard.Set?.Replicas)
        {
            return Terminate(replica);
        }

        if (replica.Server is null)
        {
            var started = model.SimulateServing(Live, shard, replica with { PodIp = $"ip-of-{replica.PodUid}" });
            return started with { Server = started.Server! with { Version = Templates[replica.PodUid].Version!, HasSettled = false } };
        }

        if (replica.Server is { Ready: false } starting)
        {
            return model.SimulateServing(Live, shard, replica) with { Server = starting with { Ready = true } };
        }

        // A server that listens only on localhost reloads its configuration without the operator.
        var current = replica.Server.IsAssumed ? model.SimulateReload(Live, shard, replica) : replica;
        return current with { Server = current.Server! with { HasSettled = true } };
    }
}
