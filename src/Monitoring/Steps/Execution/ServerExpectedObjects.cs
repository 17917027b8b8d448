using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Reconcile.Drifts;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Steps;

/// <summary>Lists the objects of a Prometheus or Alertmanager.</summary>
public sealed class ServerExpectedObjects(ServerComparison context, ServerRendering rendering)
{
    /// <summary>The new generation for rewritten files, or null to keep their current generation.</summary>
    public string? Generation { get; init; }

    /// <summary>A revert also restores the replica count while a rollout is in progress.</summary>
    public bool IsRevert { get; init; }

    /// <summary>Returns the reason why the cluster cannot be compared with Git, or null if it can.</summary>
    public static string? FindSkipReason(ServerComparison context) =>
        context switch
        {
            { Live: not { ForeignObjects.IsEmpty: true, OtherOperator: null } } => "some objects have another owner",
            { FilePlan.Desired: null } or { Live.Confirmed: null } => "the operator has no working configuration to compare with",
            _ => null,
        };

    public ExpectedObjects List()
    {
        if (FindSkipReason(context) is not null)
        {
            return new(context.Desired.Cluster, []);
        }

        var leavingObjects = context.Pods.RunningShards.Where(context.Desired.IsLeaving).SelectMany(ListShard);
        return new(
            context.Desired.Cluster,
            [
                .. ListService(),
                .. ListShards().Where(ShouldHaveWorkload).SelectMany(ListShard),
                .. leavingObjects.Select(item => item with { Interpret = fact => fact.IsAddition ? fact : null }),
                .. ListBudgets(),
                .. rendering.ListMountedFiles(ListConfigurations()).Select(ExpectFiles),
            ]
        );
    }

    private IEnumerable<ExpectedObject> ListService()
    {
        if (!context.Live.IsServiceUpstream)
        {
            // In report mode, the shared Service keeps the form that an earlier release or another cluster rendered.
            var service = rendering.GoverningService;
            var keepsEarlierRendering = context.Pods.IsRolledOut && context.Desired.RepositoryMode == DriftMode.Report;
            yield return new(V1Service.KubeKind, service.Name(), _ => service) { IsSameManifest = keepsEarlierRendering };
        }
    }

    private IEnumerable<ShardLive> ListShards() =>
        context
            .Pods.ActiveShards.Select(index => context.Live.FindShard(index) ?? new(index))
            .Concat(context.Live.Shards.Where(shard => shard.Index >= context.Desired.Shards));

    /// <summary>Returns true if a shard should have a workload now. A shard that the plan has yet to create is not drift.</summary>
    private bool ShouldHaveWorkload(ShardLive shard) => shard.Set is null ? context.IsLost(shard) : !context.Desired.IsLeaving(shard);

    private IEnumerable<Expectation> ListShard(ShardLive shard)
    {
        var workload = ExpectWorkload(shard);
        var podCount = Math.Min(context.Desired.Replicas, shard.Set?.Replicas ?? 0);
        var ordinals = Enumerable.Range(0, podCount).Union(shard.Replicas.Select(replica => replica.Ordinal)).ToList();
        return
        [
            workload,
            .. from ordinal in ordinals
            let replica = shard.Replicas.FirstOrDefault(candidate => candidate.Ordinal == ordinal)
            select new ExpectedPod(context.Live.GetPodName(shard.Index, ordinal), workload)
            {
                MayRestart = replica is { HoldsData: false },
                IsBeingReplaced = replica is null or { Terminating: true },
            },
            .. from claim in shard.Claims
            where context.Pods.IsRolledOut && claim.Ordinal >= context.Desired.Replicas && !ordinals.Contains(claim.Ordinal)
            select new UnusedClaim(shard.Set!.Claim!.GetClaimName($"{workload.Name}-{claim.Ordinal}")),
        ];
    }

    private ExpectedObject ExpectWorkload(ShardLive shard)
    {
        var isDaemonSet = context.Desired.OnEachNode;
        IKubernetesObject<V1ObjectMeta>? rendered = null;
        return new(isDaemonSet ? NodeSet.Kind : V1StatefulSet.KubeKind, context.Names.GetShardName(shard.Index), _ => rendered ??= Render())
        {
            WhenMissing = isDaemonSet ? "recreated" : "recreated with the existing volumes",
            IsSameManifest = context.Pods.IsRolledOut,
            Interpret = fact => context.Pods.IsRolledOut ? fact : AttributeToRollout(fact),
        };

        IKubernetesObject<V1ObjectMeta> Render()
        {
            // During a rollout, the plan controls the replica count, so a count that differs from the manifest is not drift.
            var isCountPlanned = !IsRevert && (!context.Pods.IsRolledOut || context.Pods.IsSecondReplicaDue);
            var plannedReplicas = isCountPlanned ? shard.Set?.Replicas : null;
            var set = rendering.RenderStatefulSet(shard.Index, plannedReplicas ?? context.Pods.GetReplicaCount(shard));
            return isDaemonSet ? NodeSet.ToDaemonSet(set) : set;
        }
    }

    /// <summary>A rollout recreates a workload in order to change its immutable fields.</summary>
    private static DriftFact AttributeToRollout(DriftFact fact) =>
        fact switch
        {
            { Path: "" } => DriftFact.CreateNotChecked(fact.Target, "", "a rollout may be replacing the object"),
            { Class: DriftClass.Immutable, Actor: null } => fact with
            {
                Class = DriftClass.Intent,
                Action = "applied according to the plan",
            },
            _ => fact,
        };

    private IEnumerable<ExpectedObject> ListBudgets() =>
        from shard in context.Pods.Active
        where (shard.DisruptionBudgetHash is not null || context.Pods.IsRolledOut) && context.Pods.NeedsDisruptionBudget(shard)
        let name = context.Names.GetBudgetName(shard.Index)
        select new ExpectedObject(V1PodDisruptionBudget.KubeKind, name, _ => rendering.RenderBudget(shard.Index));

    private IEnumerable<MountedFiles> ListConfigurations() =>
        from shard in ListShards()
        let wasDeployed = context.Pods.IsRolledOut || !shard.Replicas.IsEmpty
        select new MountedFiles(
            V1Secret.KubeKind,
            context.Names.GetSecretName(shard.Index),
            shard.ConfigurationDigest,
            generation => rendering.RenderPublished(shard, generation),
            IsRequired: shard.Set is not null || (ShouldHaveWorkload(shard) && wasDeployed)
        );

    private ExpectedObject ExpectFiles(MountedFiles files)
    {
        var isConfirmed = context.Live.PublishedDigest == context.Live.Confirmed!.Digest;
        var inputs = files.Inputs ?? (isConfirmed ? context.Live.PublishedDigest : null);
        return new(files.Kind, files.Name, _ => files.Render(Generation))
        {
            HoldsFiles = true,
            IsIncomplete = files.Digest is null,
            WhenMissing = files.IsRequired ? "recreated" : null,
            Inputs = inputs is null ? null : (context.Desired, inputs, files.Digest),
        };
    }
}

/// <param name="Digest">The digest that the operator recorded on the object, or null if the object is missing or incomplete.</param>
/// <param name="Render">Renders the object as it was written, optionally with a new generation. Returns null for unknown content.</param>
/// <param name="IsRequired">True if the object must exist.</param>
public sealed record MountedFiles(
    string Kind,
    string Name,
    string? Digest,
    Func<string?, IKubernetesObject<V1ObjectMeta>?> Render,
    bool IsRequired = true
)
{
    /// <summary>The values on which the content depends. If null, a change to any file of the cluster repeats the comparison.</summary>
    public object? Inputs { get; init; }
}
