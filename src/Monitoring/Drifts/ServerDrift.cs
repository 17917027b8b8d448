using System.Text;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Approvals;
using GitOpsOperator.Reconcile.Caching;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Drifts;

/// <summary>
/// Detects the drift of a Prometheus or Alertmanager without making API calls. The rendered objects are compared with the watch cache, and
/// the published configuration is compared with the status of each process. File contents are displayed only as digests.
/// </summary>
public abstract class ServerDrift(ServerComparison context, ServerRendering rendering, KubernetesView view)
{
    /// <summary>The target of the drift entries that describe a process, such as <c>prometheus/replicas</c>.</summary>
    protected abstract string ProcessTarget { get; }

    private bool IsRollingOut => context.Live.PublishedDigest != context.Live.Confirmed!.Digest;

    private string Namespace => context.Desired.Cluster.Namespace;

    /// <summary>
    /// Returns all differences. Detection requires a desired configuration and a last known good configuration. In addition, the cluster's
    /// objects must not belong to prometheus-operator or to another owner.
    /// </summary>
    /// <param name="startedAt">Pods with manual edits from before this time are not restarted.</param>
    public ImmutableArray<DriftFact> Detect(DateTimeOffset startedAt = default)
    {
        var isOwned = context.Live is { ForeignObjects.IsEmpty: true, OtherOperator: null };
        if (context.FilePlan.Desired is null || context.Live.Confirmed is null || !isOwned)
        {
            var reason = isOwned ? "the operator has no working configuration to compare with" : "some objects have another owner";
            return [DriftFact.CreateNotChecked(DriftFact.AllTargets, "", reason)];
        }

        return
        [
            .. FindDesiredChange(),
            .. DetectGoverningServiceDrift(),
            .. ListShards().Where(ShouldHaveWorkload).SelectMany(shard => CompareShard(shard, startedAt)),
            .. context
                .Pods.RunningShards.Where(context.Desired.IsLeaving)
                .SelectMany(shard => CompareShard(shard, startedAt))
                .Where(fact => fact.IsAddition),
            .. context.Pods.Active.SelectMany(CompareDisruptionBudget),
            .. ListFiles().SelectMany(CompareFiles),
            .. context.Pods.RunningShards.SelectMany(shard => shard.Replicas.SelectMany(replica => CompareReplica(shard, replica))),
        ];

        IEnumerable<DriftFact> CompareReplica(ShardLive shard, ReplicaLive replica) =>
            replica.Server is null or { IsAssumed: true }
                ? [CreateNotCheckedFact(shard, replica, "cannot query the replica")]
                : CompareProcess(shard, replica);
    }

    protected virtual IEnumerable<MountedFiles> ListFiles() =>
        from shard in ListShards()
        let wasDeployed = context.Pods.IsRolledOut || !shard.Replicas.IsEmpty
        let isRequired = shard.Set is not null || (ShouldHaveWorkload(shard) && wasDeployed)
        select new MountedFiles(V1Secret.KubeKind, context.Names.GetSecretName(shard.Index), shard.ConfigurationDigest, isRequired);

    /// <summary>Returns the identifiers of the published configuration and of the configuration that a replica runs instead.</summary>
    protected abstract (string? Published, string Loaded) DescribeUnloaded(ShardLive shard, ReplicaLive replica);

    /// <summary>
    /// Reports a replica that does not run the published configuration. The check is skipped during a configuration rollout, because the
    /// plan already shows those replicas.
    /// </summary>
    protected virtual IEnumerable<DriftFact> CompareProcess(ShardLive shard, ReplicaLive replica)
    {
        if (IsRollingOut || !replica.Server!.Ready)
        {
            var reason = IsRollingOut ? "a new configuration is being loaded" : "the replica is not ready";
            return [CreateNotCheckedFact(shard, replica, reason)];
        }

        if (context.Processes.RunsPublished(shard, replica))
        {
            return [];
        }

        if (context.Live.Rejected is not null)
        {
            return [CreateNotCheckedFact(shard, replica, "a rejected configuration is being rolled back")];
        }

        var (published, loaded) = DescribeUnloaded(shard, replica);
        var path = $"{context.GetPodName(shard, replica)}.configuration";
        return [CreateProcessFact(path, published, loaded, "reloaded with the published configuration")];
    }

    protected DriftFact CreateProcessFact(string path, string? desired, string actual, string action) =>
        new(ProcessTarget, path, DriftClass.Domain, desired, actual, null, Reverts: false, action);

    private DriftFact CreateNotCheckedFact(ShardLive shard, ReplicaLive replica, string reason) =>
        DriftFact.CreateNotChecked(ProcessTarget, context.GetPodName(shard, replica), reason);

    private IEnumerable<DriftFact> FindDesiredChange()
    {
        var target = $"{context.Desired.Kind}/{context.Desired.Cluster.Name}";
        var confirmedDigest = context.Live.Confirmed!.Digest;
        var desired = context.FilePlan.Desired!.Digest;
        if (confirmedDigest != desired)
        {
            return [CreateIntentFact("configuration", desired, confirmedDigest)];
        }

        return context.Pods.IsRolledOut ? [] : [CreateIntentFact("spec", context.Pods.DesiredHash, context.Live.ReachedHash)];

        DriftFact CreateIntentFact(string path, string desiredValue, string? actual) =>
            new(target, path, DriftClass.Intent, desiredValue, actual, null, Reverts: false, "applied according to the plan");
    }

    /// <summary>In <c>report</c> mode, the shared Service keeps the form that an earlier release or another cluster rendered.</summary>
    private ImmutableArray<DriftFact> DetectGoverningServiceDrift()
    {
        if (context.Live.IsServiceUpstream)
        {
            return [];
        }

        var keepsEarlierRendering = context.Pods.IsRolledOut && context.Desired.RepositoryMode == DriftMode.Report;
        return ObjectDrift.DetectDrift(rendering.GoverningService, view.Services, "reapplied", _ => keepsEarlierRendering);
    }

    private IEnumerable<ShardLive> ListShards() =>
        context
            .Pods.ActiveShards.Select(index => context.Live.FindShard(index) ?? new(index))
            .Concat(context.Live.Shards.Where(shard => shard.Index >= context.Desired.Shards));

    /// <summary>Returns true if a shard should have a workload now. A shard that the plan has yet to create is not drift.</summary>
    private bool ShouldHaveWorkload(ShardLive shard) =>
        shard.Set is null ? SetRules.IsLost(context, shard) : !context.Desired.IsLeaving(shard);

    private IEnumerable<DriftFact> CompareShard(ShardLive shard, DateTimeOffset startedAt)
    {
        var pods = context.Pods;

        // During a rollout, the plan controls the replica count, so a count that differs from the manifest is not drift.
        var plannedReplicas = !pods.IsRolledOut || pods.IsSecondReplicaDue ? shard.Set?.Replicas : null;
        var set = rendering.RenderStatefulSet(shard.Index, plannedReplicas ?? pods.GetReplicaCount(shard));
        var facts =
            context.Desired.OnEachNode && view.DaemonSets is { } daemonSets
                ? ObjectDrift.DetectDrift(NodeSet.ToDaemonSet(set), daemonSets, "recreated", _ => pods.IsRolledOut)
                : ObjectDrift.DetectDrift(set, view.StatefulSets, "recreated with the existing volumes", _ => pods.IsRolledOut);
        var expectedPodCount = Math.Min(context.Desired.Replicas, shard.Set?.Replicas ?? 0);
        return facts
            .Concat(Enumerable.Range(0, expectedPodCount).SelectMany(ordinal => ComparePodPresenceAndMetadata(set, shard, ordinal)))
            .Select(fact => pods.IsRolledOut ? fact : AttributeToRollout(fact))
            .Concat(shard.Replicas.SelectMany(replica => ComparePodSpecAndClaims(set, facts, shard, replica, startedAt)));
    }

    /// <summary>A rollout deletes pods, and recreates a workload in order to change its immutable fields.</summary>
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

    /// <summary>A pod that holds its own data is never restarted for drift, because that would delete the data without a commit.</summary>
    private IEnumerable<DriftFact> ComparePodSpecAndClaims(
        V1StatefulSet set,
        ImmutableArray<DriftFact> workloadFacts,
        ShardLive shard,
        ReplicaLive replica,
        DateTimeOffset startedAt
    )
    {
        IKubernetesObject<V1ObjectMeta>? workload = context.Desired.OnEachNode
            ? view.DaemonSets?.Find(Namespace, set.Name())
            : view.StatefulSets.Find(Namespace, set.Name());
        var podName = context.GetPodName(shard, replica);
        var pod = view.Pods.Find(Namespace, podName);
        var hasWorkloadSpec = workload is V1StatefulSet { Spec: not null } or V1DaemonSet { Spec: not null };
        if (!hasWorkloadSpec || pod?.Spec is null || pod.Uid() != replica.PodUid)
        {
            return [DriftFact.CreateNotChecked($"Pod/{podName}", "", "the pod or its workload is being replaced")];
        }

        var drift = new PodDrift(set.Spec.Template.Spec, workload!, workloadFacts, pod);
        return drift.Compare(startedAt, mayRestart: !replica.HoldsData).Concat(FindDeletedClaims(pod));
    }

    private IEnumerable<DriftFact> FindDeletedClaims(V1Pod pod) =>
        from volume in pod.Spec.Volumes ?? []
        let claim = volume.PersistentVolumeClaim?.ClaimName
        where claim is not null && pod.DeletionTimestamp() is null && view.Claims.Find(Namespace, claim)?.DeletionTimestamp() is not null
        select ObjectDrift.DescribeMissing(
            $"PersistentVolumeClaim/{claim}",
            $"cannot be reverted. The data is lost when pod {pod.Name()} is deleted"
        ) with
        {
            Live = "being deleted",
        };

    private IEnumerable<DriftFact> ComparePodPresenceAndMetadata(V1StatefulSet set, ShardLive shard, int ordinal)
    {
        var name = context.Live.GetPodName(shard.Index, ordinal);
        var recovery = $"recreated by the {(context.Desired.OnEachNode ? NodeSet.Kind : V1StatefulSet.KubeKind)} controller";
        if (shard.Replicas.FirstOrDefault(candidate => candidate.Ordinal == ordinal) is not { } replica)
        {
            return [ObjectDrift.DescribeMissing($"Pod/{name}", recovery)];
        }

        if (replica.Terminating)
        {
            return [new($"Pod/{name}", "", DriftClass.Drift, "present", "being deleted", null, Reverts: false, recovery)];
        }

        // The labels of a pod from another template differ until it restarts.
        var isCurrent = replica.TemplateHash == set.Spec.Template.Metadata.Annotations[ObjectLabels.SpecHashAnnotation];
        var pod = view.Pods.Find(Namespace, name);
        if (!isCurrent || pod is null || pod.Metadata.Uid != replica.PodUid)
        {
            return [];
        }

        var facts = ObjectDrift.Compare(ObjectDrift.CreateExpectedPod(set, name), pod);
        return facts.Where(fact => fact is not { Class: DriftClass.Foreign, Path: "spec" });
    }

    private IEnumerable<DriftFact> CompareDisruptionBudget(ShardLive shard) =>
        (shard.DisruptionBudgetHash is not null || context.Pods.IsRolledOut) && context.Pods.NeedsDisruptionBudget(shard)
            ? ObjectDrift.DetectDrift(rendering.RenderBudget(shard.Index), view.DisruptionBudgets, "reapplied")
            : [];

    /// <summary>Compares a Secret or ConfigMap with the content that the operator wrote, if the operator still has that content.</summary>
    private IEnumerable<DriftFact> CompareFiles(MountedFiles files)
    {
        var target = $"{files.Kind}/{files.Name}";
        IKubernetesObject<V1ObjectMeta>? live =
            files.Kind == V1Secret.KubeKind ? view.Secrets?.Find(Namespace, files.Name) : view.ConfigMaps.Find(Namespace, files.Name);
        if (files.Digest is null || live is null)
        {
            return files.IsRequired ? [ObjectDrift.DescribeMissing(target, "recreated")] : [];
        }

        if (IsRollingOut)
        {
            return CompareContent();
        }

        // Only a match is reused. A difference can come from an object that is newer than the observation.
        var inputs = (context.Desired, context.Live.PublishedDigest, files);
        return ResultCache.For(live).GetOrCompute(target, inputs, () => !CompareContent().Any()) ? [] : CompareContent();

        IEnumerable<DriftFact> CompareContent() =>
            (rendering.RenderRevertTarget(context, target, generation: null), live) switch
            {
                (V1Secret written, V1Secret actual) => Compare(
                    written,
                    actual,
                    WithoutData,
                    HasSameData(written, actual) ? _ => null : ReadData
                ),
                (V1ConfigMap written, V1ConfigMap actual) => Compare(written, actual, WithoutData, map => map.Data),
                _ => [DriftFact.CreateNotChecked(target, "", "the operator no longer has the content that it wrote")],
            };
    }

    private static IEnumerable<DriftFact> Compare<T>(
        T written,
        T live,
        Func<T, T> withoutData,
        Func<T, IEnumerable<KeyValuePair<string, string>>?> readData
    )
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var facts = ObjectDrift
            .Compare(withoutData(written), withoutData(live))
            .Where(fact => fact is not { Class: DriftClass.Foreign, Path: "data" });
        var expected = Flatten(written);
        var actual = Flatten(live);
        if (expected.SequenceEqual(actual))
        {
            return facts;
        }

        var editor = new FieldOwners(live.Metadata).FindOtherManager(FieldPath.Root.WithField("data"));
        var target = $"{written.Kind}/{written.Metadata.Name}";
        var expectedDigest = ContentDigest.Compute(expected);
        var actualDigest = ContentDigest.Compute(actual);
        return facts.Append(new(target, "data", DriftClass.Drift, expectedDigest, actualDigest, editor, Reverts: true, "reverted"));

        List<string> Flatten(T item) =>
            [
                .. (readData(item) ?? [])
                    .OrderBy(entry => entry.Key, StringComparer.Ordinal)
                    .SelectMany(entry => new[] { entry.Key, entry.Value }),
            ];
    }

    private static IEnumerable<KeyValuePair<string, string>>? ReadData(V1Secret secret) =>
        secret.Data?.Select(entry => KeyValuePair.Create(entry.Key, Encoding.UTF8.GetString(entry.Value)));

    /// <summary>Compares the bytes, because decoding megabytes of scrape jobs is needed only to report a difference.</summary>
    private static bool HasSameData(V1Secret written, V1Secret live) =>
        live.Data?.Count == written.Data.Count
        && written.Data.All(entry => live.Data.TryGetValue(entry.Key, out var value) && entry.Value.AsSpan().SequenceEqual(value));

    private static V1Secret WithoutData(V1Secret secret) => new V1Secret { Metadata = secret.Metadata, Type = secret.Type }.Initialize();

    private static V1ConfigMap WithoutData(V1ConfigMap map) => new V1ConfigMap { Metadata = map.Metadata }.Initialize();
}

/// <param name="Digest">The digest that the operator recorded on the object, or null if the object is missing or incomplete.</param>
/// <param name="IsRequired">True if the object must exist.</param>
public sealed record MountedFiles(string Kind, string Name, string? Digest, bool IsRequired = true);
