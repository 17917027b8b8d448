using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Objects.Drifts;

namespace GitOpsOperator.Monitoring.Steps.Execution;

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
            { Live.ForeignObjects.IsEmpty: false } or { Live.OtherOperator: not null } => "some objects have another owner",
            { IsBeingDeleted: true } => "the manifest deletes the cluster",
            { FilePlan.DesiredFiles: null } or { Live.Confirmed: null } => "the operator has no working configuration to compare with",
            _ => null,
        };

    public ExpectedObjects List()
    {
        if (FindSkipReason(context) is not null)
        {
            return new(context.Desired.Cluster, []);
        }

        var removedShardExpectations = context
            .Pods.ShardsWithWorkload.Where(context.Desired.IsBeingRemoved)
            .SelectMany(ListShardExpectations);
        return new(
            context.Desired.Cluster,
            [
                .. ListExpectedServices(),
                .. ListShards().Where(ShouldHaveWorkload).SelectMany(ListShardExpectations),
                .. removedShardExpectations.Select(expectation => expectation with { Interpret = KeepOnlyAddition }),
                .. ListExpectedBudgets(),
                .. rendering.ListMountedFiles(ListConfigurationSecrets()).Select(ExpectFiles),
            ]
        );
    }

    private static DriftFact? KeepOnlyAddition(DriftFact fact) => fact.IsAddition ? fact : null;

    private IEnumerable<ExpectedObject> ListExpectedServices()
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
            .Pods.DesiredShardIndexes.Select(index => context.Live.FindShard(index) ?? new(index))
            .Concat(context.Live.Shards.Where(shard => shard.Index >= context.Desired.Shards));

    /// <summary>Returns true if a shard should have a workload now. A shard that the plan has yet to create is not drift.</summary>
    private bool ShouldHaveWorkload(ShardLive shard) =>
        shard.Set is null ? context.HasLostWorkload(shard) : !context.Desired.IsBeingRemoved(shard);

    private IEnumerable<Expectation> ListShardExpectations(ShardLive shard)
    {
        var workload = ExpectWorkload(shard);
        var podCount = Math.Min(context.Desired.Replicas, shard.Set?.Replicas ?? 0);
        var podOrdinals = Enumerable.Range(0, podCount).Union(shard.Replicas.Select(replica => replica.Ordinal)).ToList();
        var pods = podOrdinals.Select(ordinal => ExpectPod(shard, ordinal, workload));
        bool IsLeftOverFromScaleDown(ReplicaClaimLive claim) =>
            context.Pods.IsRolledOut && claim.Ordinal >= context.Desired.Replicas && !podOrdinals.Contains(claim.Ordinal);

        var unusedClaims = shard
            .Claims.Where(IsLeftOverFromScaleDown)
            .Select(claim => new UnusedClaim(shard.Set!.Claim!.GetClaimName($"{workload.Name}-{claim.Ordinal}")));
        var claims = shard
            .Claims.Where(claim => podOrdinals.Contains(claim.Ordinal))
            .Select(claim => ExpectClaim(shard.Set!.Claim!.GetClaimName($"{workload.Name}-{claim.Ordinal}")));
        return [workload, .. pods, .. claims, .. unusedClaims];
    }

    /// <summary>A manually expanded PVC is listed, but is not drift, because the operator never replaces a replica's volume.</summary>
    private ExpectedClaim ExpectClaim(string name) =>
        new(name, context.Pods.DesiredClaim?.Size)
        {
            SizeField = "spec.storage.volumeClaimTemplate.spec.resources.requests.storage",
            Interpret = fact => fact.Actor is null ? null : fact with { Class = DriftClass.Foreign },
        };

    private string? FindResourcesField(string container)
    {
        var isOverridden = context
            .Desired.Spec["containers"]
            .Items.Any(patch => patch["name"].Text == container && patch["resources"].Exists);
        return container switch
        {
            _ when isOverridden => null,
            "prometheus" or "alertmanager" => "spec.resources",
            "thanos-sidecar" => "spec.thanos.resources",
            _ => null,
        };
    }

    private ExpectedPod ExpectPod(ShardLive shard, int ordinal, ExpectedObject workload)
    {
        var replica = shard.Replicas.FirstOrDefault(candidate => candidate.Ordinal == ordinal);
        return new(context.Live.GetPodName(shard.Index, ordinal), workload)
        {
            MayRestart = replica is { HoldsData: false },
            IsBeingReplaced = replica is null or { Terminating: true },
        };
    }

    private ExpectedObject ExpectWorkload(ShardLive shard)
    {
        var kind = context.Desired.OnEachNode ? NodeSet.Kind : V1StatefulSet.KubeKind;
        var actionWhenMissing = context.Desired.OnEachNode ? "recreated" : "recreated with the existing volumes";
        IKubernetesObject<V1ObjectMeta>? cachedWorkload = null;
        return new(kind, context.Names.GetShardName(shard.Index), _ => cachedWorkload ??= RenderWorkload(shard))
        {
            ActionWhenMissing = actionWhenMissing,
            IsSameManifest = context.Pods.IsRolledOut,
            RenderProposed = context.Pods.IsRolledOut ? null : _ => cachedWorkload ??= RenderWorkload(shard),
            Fields = new() { FindResourcesField = FindResourcesField, ListFlagLines = rendering.ListFlagLines },
            Interpret = fact => context.Pods.IsRolledOut ? fact : AttributeToRollout(fact),
        };
    }

    private IKubernetesObject<V1ObjectMeta> RenderWorkload(ShardLive shard)
    {
        // During a rollout, the plan controls the replica count, so a count that differs from the manifest is not drift.
        var isRollingOut = !context.Pods.IsRolledOut || context.Pods.IsSecondReplicaDue;
        var keepsLiveReplicaCount = isRollingOut && !IsRevert;
        var replicaCount = keepsLiveReplicaCount && shard.Set is { } liveSet ? liveSet.Replicas : context.Pods.GetReplicaCount(shard);
        var statefulSet = rendering.RenderStatefulSet(shard.Index, replicaCount);
        return context.Desired.OnEachNode ? NodeSet.ToDaemonSet(statefulSet) : statefulSet;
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

    private IEnumerable<ExpectedObject> ListExpectedBudgets()
    {
        foreach (var shard in context.Pods.DesiredShardsWithWorkload)
        {
            var wasDeployed = shard.DisruptionBudgetHash is not null || context.Pods.IsRolledOut;
            if (wasDeployed && context.Pods.NeedsDisruptionBudget(shard))
            {
                var budgetName = context.Names.GetBudgetName(shard.Index);
                yield return new(V1PodDisruptionBudget.KubeKind, budgetName, _ => rendering.RenderBudget(shard.Index));
            }
        }
    }

    private IEnumerable<MountedFiles> ListConfigurationSecrets()
    {
        foreach (var shard in ListShards())
        {
            var wasDeployed = context.Pods.IsRolledOut || !shard.Replicas.IsEmpty;
            var awaitsRecreation = wasDeployed && context.HasLostWorkload(shard);
            yield return new(
                V1Secret.KubeKind,
                context.Names.GetSecretName(shard.Index),
                shard.ConfigurationDigest,
                generation => rendering.RenderPublishedSecret(shard, generation),
                IsRequired: shard.Set is not null || awaitsRecreation
            );
        }
    }

    private ExpectedObject ExpectFiles(MountedFiles files) =>
        new(files.Kind, files.Name, _ => files.Render(Generation))
        {
            HoldsFiles = true,
            IsIncomplete = files.Digest is null,
            ActionWhenMissing = files.IsRequired ? "recreated" : null,
            CacheInputs = FindCacheInputs(files),
        };

    private object? FindCacheInputs(MountedFiles files)
    {
        var isPublishedConfirmed = context.Live.PublishedDigest == context.Live.Confirmed!.Digest;
        var digestIfConfirmed = isPublishedConfirmed ? context.Live.PublishedDigest : null;
        var contentInputs = files.Inputs ?? digestIfConfirmed;
        return contentInputs is null ? null : (context.Desired, contentInputs, files.Digest);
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
