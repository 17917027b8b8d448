using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Serving;
using GitOpsOperator.Specs;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Observes a Prometheus by reading its Kubernetes objects from the watch cache and querying each process for its status.
/// </summary>
public sealed class PrometheusObserver(
    KubernetesView view,
    PrometheusEndpoints endpoints,
    ServerCertificates certificates,
    PodRefusals refusals,
    UpstreamSets upstream,
    OtherBudgets budgets,
    TimeProvider time
) : IServerAccess
{
    private const string StatefulSet = "StatefulSet";

    /// <summary>
    /// Caches the decompressed last known good files for each watched Secret, because the files can be many megabytes in size.
    /// </summary>
    private readonly ConditionalWeakTable<V1Secret, StrongBox<PrometheusFiles?>> _confirmed = [];

    private readonly ReplicaObserver _replicas = new(view, endpoints, certificates, time);

    private CachedKind<V1Secret> Secrets =>
        view.Secrets ?? throw new InvalidOperationException("Cannot read configurations: Secrets are not being watched");

    public async Task<PrometheusLive> ObserveAsync(PrometheusDesired desired, CancellationToken cancellationToken)
    {
        view.EnsureFresh();
        var cluster = desired.Cluster;
        var owner = desired.Owner;
        var names = new PrometheusNames(cluster);
        var statefulSets = ShardSets.ByShard(desired, view.StatefulSets.Objects.Values);
        var daemonSets = ShardSets.ByShard(desired, view.DaemonSets?.Objects.Values.Select(NodeSet.AsStatefulSet) ?? []);
        var (sets, others) = desired.OnEachNode ? (daemonSets, statefulSets) : (statefulSets, daemonSets);
        var (kind, otherKind) = desired.OnEachNode ? (NodeSet.Kind, StatefulSet) : (StatefulSet, NodeSet.Kind);
        var operated = await OperatedAsync(cluster, kind, sets, cancellationToken);
        var operatedOthers = await OperatedAsync(cluster, otherKind, others, cancellationToken);
        var secrets = Secrets
            .Objects.Values.Where(item => IsIn(item, cluster) && IsOurs(item, cluster, owner))
            .ToDictionary(item => item.Metadata.Name);
        names = names with
        {
            FilesApart =
                operated.Count > 0
                || HasFilesApart(names, sets.Values, secrets.Keys)
                || (!secrets.ContainsKey(names.Configuration(0)) && await HasFilesOfOthersAsync(names, owner, cancellationToken)),
        };
        var service = view.Services.Find(cluster.Namespace, names.GoverningService);
        var serviceIsOthers = IsOthers(cluster, service, owner);
        var confirmed = secrets.GetValueOrDefault(names.Confirmed);
        var rules = view
            .ConfigMaps.Objects.Values.Where(item => IsIn(item, cluster) && IsOurs(item, cluster, owner))
            .ToDictionary(item => item.Metadata.Name);
        var maps = rules.Keys.Select(name => names.RulesOf(name) + 1 ?? 0).Append(PrometheusLayout.SmallestOf(cluster).RuleMaps).Max();
        var ruleMaps = Enumerable.Range(0, maps).Select(index => rules.GetValueOrDefault(names.Rules(index))).ToArray();
        var indexes = sets.Keys.Concat(secrets.Keys.Select(names.ConfigurationOf).OfType<int>()).Distinct().Order();
        var shards = await Task.WhenAll(
            indexes.Select(index =>
                ShardAsync(
                    desired,
                    names,
                    index,
                    operated.TryGetValue(index, out var theirs) ? theirs.Set : FindOwnSet(index),
                    theirs?.Pods,
                    secrets.GetValueOrDefault(names.Configuration(index)),
                    [.. ruleMaps.OfType<V1ConfigMap>()],
                    number => secrets.GetValueOrDefault(names.Jobs(index, number)),
                    cancellationToken
                )
            )
        );
        var removed = ShardRetention.Read(confirmed?.GetAnnotation(ShardRetention.Annotation));
        var retention = ShardRetention.FromSpec(desired.Spec).Period;
        return new()
        {
            Cluster = cluster,
            Foreign =
            [
                .. sets.Where(entry => !operated.ContainsKey(entry.Key) && !IsOurs(entry.Value, cluster, owner))
                    .Select(entry => $"{kind}/{entry.Value.Metadata.Name}"),
                .. service is not null && !serviceIsOthers && !Ownership.IsOurs(service.Metadata, owner)
                    ? new[] { $"Service/{service.Metadata.Name}" }
                    : [],
            ],
            OtherOperator = operated.Values.Concat(operatedOthers.Values).Select(set => (OtherOperatorState?)set.Hold).Max(),
            FilesApart = names.FilesApart,
            ServiceIsOthers = serviceIsOthers,
            OtherMode =
            [
                .. others
                    .Where(entry => operatedOthers.ContainsKey(entry.Key) || IsOurs(entry.Value, cluster, owner))
                    .Select(entry => new OtherModeLive(otherKind, entry.Value.Metadata.Name, entry.Value.Metadata.Uid)
                    {
                        IsOthers = operatedOthers.ContainsKey(entry.Key),
                    }),
            ],
            ServiceHash = service?.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            HasOtherBudget = await budgets.CoverAsync(
                desired,
                shards.Select(shard => names.DisruptionBudget(shard.Index)),
                [.. view.Pods.Objects.Values.Where(pod => IsIn(pod, cluster) && IsOurs(pod, cluster, owner))],
                cancellationToken
            ),
            ServesDisruptionBudgets = view.DisruptionBudgets.Served,
            RuleDigests = [.. ruleMaps.Select(map => map?.GetAnnotation(PrometheusLimits.DigestAnnotation))],
            RuleGenerations = [.. ruleMaps.Select(map => map?.GetAnnotation(PrometheusLimits.GenerationAnnotation))],
            Shards =
            [
                .. shards.Select(shard =>
                    shard with
                    {
                        DisruptionBudgetHash = BudgetHash(desired, names.DisruptionBudget(shard.Index)),
                        IsRetentionOver =
                            shard.Index >= desired.Shards
                            && removed.TryGetValue(shard.Index, out var since)
                            && time.GetUtcNow() - since >= retention,
                    }
                ),
            ],
            Removed = removed,
            Confirmed = confirmed is null
                ? null
                : _confirmed.GetValue(confirmed, secret => new(ConfirmedFiles.Read(secret, name => secrets.GetValueOrDefault(name)))).Value,
            Shown = confirmed is null ? ImmutableSortedDictionary<string, ReplicaReportedDigest>.Empty : ConfirmedFiles.Shown(confirmed),
            Rejected = confirmed is null ? null : ConfirmedFiles.Rejection(confirmed)?.AsOf(time.GetUtcNow()),
            Suspects = SuspectResources
                .Read(confirmed?.Data?.AsReadOnly().GetValueOrDefault(SuspectResources.Entry))
                .AsOf(time.GetUtcNow()),
            Reached = confirmed?.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
            Held = HeldChange.Read(confirmed?.GetAnnotation(HeldChange.Annotation)),
            Kept = KeptHistory.Read(confirmed?.GetAnnotation(KeptHistory.Annotation)),
            Approval = ApprovalLive.Read(confirmed?.GetAnnotation(ApprovalLive.Annotation)),
        };

        V1StatefulSet? FindOwnSet(int index) => sets.TryGetValue(index, out var set) && IsOurs(set, cluster, owner) ? set : null;
    }

    /// <inheritdoc/>
    public async Task<ServerLive?> StatusAsync(ServerAddress server, CancellationToken cancellationToken) =>
        await endpoints.StatusAsync(server, cancellationToken);

    /// <inheritdoc/>
    public Task<string?> ReloadAsync(ServerAddress server, CancellationToken cancellationToken) =>
        endpoints.ReloadAsync(server, cancellationToken);

    /// <inheritdoc/>
    public void Note(string podUid, ReloadError? refusal) => _replicas.Note(podUid, refusal);

    private async Task<ShardLive> ShardAsync(
        PrometheusDesired desired,
        PrometheusNames names,
        int index,
        V1StatefulSet? set,
        IReadOnlyList<V1Pod>? operatedPods,
        V1Secret? configuration,
        IReadOnlyList<V1ConfigMap> rules,
        Func<int, V1Secret?> jobsOf,
        CancellationToken cancellationToken
    )
    {
        var jobs = JobSecrets.Read(configuration, jobsOf);
        var published = new PublishedFiles(
            configuration?.GetAnnotation(PrometheusLimits.DigestAnnotation),
            configuration?.GetAnnotation(PrometheusLimits.GenerationAnnotation),
            [
                .. rules
                    .Select(map =>
                        PrometheusMarkers.Combine(
                            map.GetAnnotation(PrometheusLimits.DigestAnnotation),
                            map.GetAnnotation(PrometheusLimits.GenerationAnnotation)
                        )
                    )
                    .OfType<string>(),
            ],
            rules.Select(SetReader.WrittenAt).Append(SetReader.WrittenAt(configuration)).Max()
        )
        {
            JobMarks = [.. JobSecrets.MarksOf(jobs ?? [])],
        };
        var prefix = $"{names.Shard(index)}-";
        var pods = (
            operatedPods ?? view.Pods.Objects.Values.Where(pod => IsIn(pod, desired.Cluster) && IsOurs(pod, desired.Cluster, desired.Owner))
        )
            .Where(pod => NodeSet.Has(pod) == desired.OnEachNode && pod.Metadata.Name.StartsWith(prefix, StringComparison.Ordinal))
            .OrderBy(pod => pod.Metadata.Name, StringComparer.Ordinal)
            .Select((pod, index) => (Pod: pod, Ordinal: desired.OnEachNode ? index : SetReader.OrdinalOf(pod.Metadata.Name, prefix) ?? -1))
            .Where(entry => entry.Ordinal >= 0)
            .OrderBy(entry => entry.Ordinal)
            .ToList();
        var replicas = await _replicas.ObserveAsync(desired, pods, published, SetReader.WrittenAt(configuration), cancellationToken);
        var read = set is null
            ? null
            : SetReader.Read(set, PrometheusServer.Container.Name, isOthers: operatedPods is not null) with
            {
                Layout = PrometheusLayout.FromPod(set.Spec.Template.Spec, names),
            };
        if (read is not null && replicas.Length < read.Replicas)
        {
            read = read with { PodRefusal = await refusals.ReadAsync(desired.Cluster.Namespace, read.Uid, cancellationToken) };
        }

        return new(index)
        {
            Set = read,
            ConfigurationDigest = jobs is null ? null : configuration?.GetAnnotation(PrometheusLimits.DigestAnnotation),
            FurtherFiles = jobs ?? [],
            ConfigurationGeneration = configuration?.GetAnnotation(PrometheusLimits.GenerationAnnotation),
            Claims = [.. SetReader.Claims(view, desired.Cluster.Namespace, read?.Claim, prefix)],
            Replicas =
            [
                .. replicas.Zip(pods, (replica, entry) => replica with { Layout = PrometheusLayout.FromPod(entry.Pod.Spec, names) }),
            ],
        };
    }

    private string? BudgetHash(PrometheusDesired desired, string name) =>
        view.DisruptionBudgets.Find(desired.Cluster.Namespace, name) is { } budget && IsOurs(budget, desired.Cluster, desired.Owner)
            ? budget.GetAnnotation(ObjectLabels.SpecHashAnnotation) ?? ""
            : null;

    private static bool IsIn(IKubernetesObject<V1ObjectMeta> item, ClusterKey cluster) =>
        item.Metadata.NamespaceProperty == cluster.Namespace;

    private static bool IsOurs(IKubernetesObject<V1ObjectMeta> item, ClusterKey cluster, OwnerId owner) =>
        Ownership.IsOurs(item.Metadata, owner) && item.GetLabel(ObjectLabels.Cluster) == cluster.Name;

    /// <summary>Returns true if prometheus-operator created the object, even if prometheus-operator no longer manages it.</summary>
    private static bool IsOthers(ClusterKey cluster, IKubernetesObject<V1ObjectMeta>? item, OwnerId owner) =>
        item is not null && !Ownership.IsOurs(item.Metadata, owner) && UpstreamSets.Made(cluster, item);

    /// <summary>
    /// Returns the StatefulSets or DaemonSets that prometheus-operator created or has taken back from this operator, keyed by shard index.
    /// </summary>
    private async Task<Dictionary<int, OperatedSet>> OperatedAsync(
        ClusterKey cluster,
        string kind,
        Dictionary<int, V1StatefulSet> sets,
        CancellationToken cancellationToken
    )
    {
        var operated = new Dictionary<int, OperatedSet>();
        foreach (var (index, item) in sets.Where(entry => UpstreamSets.Made(cluster, entry.Value)))
        {
            if (await upstream.ReadAsync(cluster, kind, item.Metadata.Name, cancellationToken) is { } found)
            {
                operated[index] = found;
            }
        }

        return operated;
    }

    /// <summary>
    /// Returns true if prometheus-operator's Secrets or ConfigMaps already have the names that this operator would use. For servers, the
    /// check looks up the rule ConfigMap in the watch cache and needs no API call. Agents have no rules, so the check reads their
    /// configuration Secret from the API server.
    /// </summary>
    private async Task<bool> HasFilesOfOthersAsync(PrometheusNames names, OwnerId owner, CancellationToken cancellationToken) =>
        names.Mode.IsAgent
            ? await upstream.HasMadeSecretAsync(names.Cluster, names.Configuration(0), cancellationToken)
            : IsOthers(names.Cluster, view.ConfigMaps.Find(names.Cluster.Namespace, names.Rules(0)), owner);

    /// <summary>
    /// Returns true if this operator already uses alternative names for its Secrets and ConfigMaps. After adopting a Prometheus, the
    /// operator uses these names to avoid conflicts with prometheus-operator's objects.
    /// </summary>
    private static bool HasFilesApart(PrometheusNames names, IEnumerable<V1StatefulSet> sets, IEnumerable<string> secrets)
    {
        var apart = names with { FilesApart = true };
        return secrets.Any(name => apart.ConfigurationOf(name) is not null)
            || sets.SelectMany(set => set.Spec?.Template.Spec?.Volumes ?? [])
                .Any(volume => volume.Secret is { SecretName: { } secret } && apart.ConfigurationOf(secret) is not null);
    }
}
