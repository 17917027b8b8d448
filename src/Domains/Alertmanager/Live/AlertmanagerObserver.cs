using System.Collections.Immutable;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Serving;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>Observes an Alertmanager by reading its Kubernetes objects from the watch cache and querying each process.</summary>
public sealed class AlertmanagerObserver(
    KubernetesView view,
    AlertmanagerEndpoints endpoints,
    ServerCertificates certificates,
    PodRefusals refusals,
    UpstreamSet upstream,
    OtherBudgets budgets,
    TimeProvider time
) : IServerAccess
{
    private readonly ReplicaReader _replicas = new(view, AlertmanagerServer.Container, AlertmanagerNames.DataFolder, certificates, time);

    /// <summary>
    /// Returns the live state. Error messages from the replicas may still contain secrets, which <see cref="ProcessOutput"/> must mask.
    /// </summary>
    public async Task<AlertmanagerLive> ObserveAsync(AlertmanagerDesired desired, CancellationToken cancellationToken)
    {
        view.EnsureFresh();
        var names = new AlertmanagerNames(desired.Cluster);
        var space = desired.Cluster.Namespace;
        var set = view.StatefulSets.Find(space, names.Set);
        var service = view.Services.Find(space, AlertmanagerNames.SharedService);
        var secrets = view.Secrets ?? throw new InvalidOperationException("Cannot read configurations: Secrets are not being watched");
        var operated = UpstreamSet.Made(set) ? await upstream.ReadAsync(names, cancellationToken) : null;
        var serviceIsOthers = service is not null && !Ownership.IsOurs(service.Metadata, desired.Owner) && UpstreamSet.Made(service);

        // The operator watches only its own Secrets, so prometheus-operator's configuration Secret is not in the cache. Assume that the
        // Secret exists if prometheus-operator's Service still exists.
        var isLeftBehind = serviceIsOthers && Ours(secrets.Find(space, names.Configuration)) is null;
        var apart = names with { FilesApart = true };
        names = names with
        {
            FilesApart =
                operated is not null
                || isLeftBehind
                || Ours(secrets.Find(space, apart.Configuration)) is not null
                || set?.Spec?.Template.Spec?.Volumes?.Any(volume => volume.Secret?.SecretName == apart.Configuration) == true,
        };
        var published = Ours(secrets.Find(space, names.Configuration));
        var confirmed = Ours(secrets.Find(space, names.Confirmed));
        var pods = (
            operated?.Pods ?? view.Pods.Objects.Values.Where(pod => pod.Metadata.NamespaceProperty == space && Ours(pod) is not null)
        )
            .Select(pod => (Pod: pod, Ordinal: SetReader.OrdinalOf(pod.Metadata.Name, $"{names.Set}-") ?? -1))
            .Where(entry => entry.Ordinal >= 0)
            .OrderBy(entry => entry.Ordinal)
            .ToList();
        var budget = Ours(view.DisruptionBudgets.Find(space, names.DisruptionBudget(0)));
        desired = desired with { Layout = desired.Layout with { FilesApart = names.FilesApart } };
        return new()
        {
            Cluster = desired.Cluster,
            Foreign =
            [
                .. set is not null && operated is null && Ours(set) is null ? [$"StatefulSet/{names.Set}"] : Array.Empty<string>(),
                .. service is not null && !serviceIsOthers && !Ownership.IsOurs(service.Metadata, desired.Owner)
                    ? [$"Service/{AlertmanagerNames.SharedService}"]
                    : Array.Empty<string>(),
            ],
            ServiceHash = service?.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            OtherOperator = operated?.Hold,
            FilesApart = names.FilesApart,
            ServiceIsOthers = serviceIsOthers,
            HasOtherBudget = await budgets.CoverAsync(
                desired,
                [names.DisruptionBudget(0)],
                [.. pods.Select(entry => entry.Pod)],
                cancellationToken
            ),
            ServesDisruptionBudgets = view.DisruptionBudgets.Served,
            Shards =
                set is null && published is null && pods.Count == 0 && budget is null
                    ? []
                    : [await ShardAsync(desired, operated, Ours(set), budget, published, pods, cancellationToken)],
            Confirmed = confirmed is null ? null : ConfirmedConfiguration.Read(confirmed),
            Rejected = confirmed is null ? null : ConfirmedConfiguration.Rejection(confirmed)?.AsOf(time.GetUtcNow()),
            Suspects = SuspectResources
                .Read(confirmed?.Data?.AsReadOnly().GetValueOrDefault(SuspectResources.Entry))
                .AsOf(time.GetUtcNow()),
            Reached = confirmed?.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
            KeptVersion = ConfirmedConfiguration.ReadKeptVersion(confirmed),
            Held = HeldChange.Read(confirmed?.GetAnnotation(HeldChange.Annotation)),
            Approval = ApprovalLive.Read(confirmed?.GetAnnotation(ApprovalLive.Annotation)),
        };

        T? Ours<T>(T? item)
            where T : class, IKubernetesObject<V1ObjectMeta> =>
            item is not null
            && Ownership.IsOurs(item.Metadata, desired.Owner)
            && item.GetLabel(ObjectLabels.Cluster) == desired.Cluster.Name
                ? item
                : null;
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
        AlertmanagerDesired desired,
        OperatedSet? operated,
        V1StatefulSet? own,
        V1PodDisruptionBudget? budget,
        V1Secret? published,
        List<(V1Pod Pod, int Ordinal)> pods,
        CancellationToken cancellationToken
    )
    {
        var found = operated?.Set ?? own;
        var set = found is null ? null : SetReader.Read(found, AlertmanagerServer.Container.Name, isOthers: operated is not null);
        if (set is not null && pods.Count < set.Replicas)
        {
            set = set with { PodRefusal = await refusals.ReadAsync(desired.Cluster.Namespace, set.Uid, cancellationToken) };
        }

        return new(0)
        {
            Set = set is null ? null : set with { Layout = desired.Layout },
            ConfigurationDigest = published?.GetAnnotation(AlertmanagerNames.DigestAnnotation),
            DisruptionBudgetHash = budget is null ? null : budget.GetAnnotation(ObjectLabels.SpecHashAnnotation) ?? "",
            Claims = [.. SetReader.Claims(view, desired.Cluster.Namespace, set?.Claim, $"{desired.Names.Set}-")],
            Replicas = [.. await ReplicasAsync(desired, pods, published, cancellationToken)],
        };
    }

    private Task<ReplicaLive[]> ReplicasAsync(
        AlertmanagerDesired desired,
        List<(V1Pod Pod, int Ordinal)> pods,
        V1Secret? published,
        CancellationToken cancellationToken
    )
    {
        ImmutableSortedSet<string> addresses = [.. pods.Select(entry => entry.Pod.Status?.PodIP).OfType<string>()];
        var writtenAt = SetReader.WrittenAt(published);
        return Task.WhenAll(
            pods.Select(entry =>
                _replicas.ReadAsync(
                    desired,
                    entry.Pod,
                    entry.Ordinal,
                    writtenAt,
                    address => StatusAsync(address, cancellationToken),
                    replica => AssumedServer.Infer(entry.Pod, replica, HashOf(published), writtenAt, addresses, time.GetUtcNow()),
                    cancellationToken
                )
            )
        );
    }

    /// <summary>Returns the hash that a process reports after it has loaded the published configuration.</summary>
    private static long? HashOf(V1Secret? configuration) =>
        configuration?.Data?.TryGetValue(ConfigurationFiles.ConfigurationKey, out var text) == true
            ? ConfigurationFiles.HashOf(text)
            : null;
}
