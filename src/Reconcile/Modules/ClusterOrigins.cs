using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Reads and writes the annotations that link a live cluster to its manifest.</summary>
/// <param name="application">The value of the <c>app.kubernetes.io/name</c> label on the clusters' objects.</param>
internal sealed partial class ClusterOrigins(DomainServices services, KubernetesView view, string domain, string application)
{
    private readonly OwnedObjects _objects = new(services.Kubernetes, view, services.Leadership, services.Time);
    private readonly ILogger _logger = services.Loggers.CreateLogger<ClusterOrigins>();

    /// <summary>The manifest location of each cluster that has a StatefulSet or a DaemonSet.</summary>
    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> Running => ReadOrigins(view.Sets);

    /// <summary>The manifest location of each cluster that has at least one Kubernetes object.</summary>
    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> All => ReadOrigins(view.Sets.Concat(view.ServicesAndConfigMaps));

    private Dictionary<ClusterKey, ClusterOrigin> ReadOrigins(IEnumerable<IKubernetesObject<V1ObjectMeta>> items)
    {
        var origins = new Dictionary<ClusterKey, ClusterOrigin>();
        foreach (var item in items)
        {
            if (
                item.GetLabel(ObjectLabels.Application) == application
                && item.GetLabel(ObjectLabels.Cluster) is { } cluster
                && item.GetAnnotation(ObjectLabels.RepositoryAnnotation) is { } repository
            )
            {
                var path = item.GetAnnotation(ObjectLabels.PathAnnotation) ?? "";
                origins.TryAdd(new(domain, item.Metadata.NamespaceProperty, cluster), new(repository, path));
            }
        }

        return origins;
    }

    /// <summary>
    /// Writes a new manifest location to the annotations of a cluster's objects, and retries until the write succeeds. If a user has
    /// stopped all changes, this method waits. Without this write, the annotations would keep the old location until the objects were next
    /// updated. After a restart, the operator would therefore assume that the cluster still belongs to its previous repository.
    /// </summary>
    public async Task WriteAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken)
    {
        var failures = 0;
        while (true)
        {
            var changeCount = services.ChangeControl.Changes.Count;
            var areChangesStopped = services.ChangeControl.FindDenial(new(cluster, Disruptive: false, Urgent: false)) is not null;
            if (areChangesStopped)
            {
                await services.ChangeControl.Changes.WaitAsync(changeCount, cancellationToken);
                continue;
            }

            try
            {
                var outdatedObjects = view.Sets.Concat(view.ServicesAndConfigMaps).Where(item => HasOtherOrigin(item, cluster, origin));
                foreach (var item in outdatedObjects.ToList())
                {
                    await AnnotateOriginAsync(item, origin, cancellationToken);
                }

                return;
            }
            catch (Exception exception)
                when (exception is KubernetesCallException or HttpRequestException or ForeignObjectException or LeadershipLostException)
            {
                var pause = services.Timing.Failure.GetDelay(++failures);
                LogWriteFailed(cluster, origin.Repository, exception.Message, pause);
                await Task.Delay(pause, services.Time, cancellationToken);
            }
        }
    }

    private bool HasOtherOrigin(IKubernetesObject<V1ObjectMeta> item, ClusterKey cluster, ClusterOrigin origin) =>
        item.Metadata.NamespaceProperty == cluster.Namespace
        && item.GetLabel(ObjectLabels.Cluster) == cluster.Name
        && item.GetLabel(ObjectLabels.Application) == application
        && item.GetAnnotation(ObjectLabels.RepositoryAnnotation) is { } repository
        && (repository != origin.Repository || item.GetAnnotation(ObjectLabels.PathAnnotation) != origin.Path);

    private Task AnnotateOriginAsync(IKubernetesObject<V1ObjectMeta> item, ClusterOrigin origin, CancellationToken cancellationToken)
    {
        var annotations = new Dictionary<string, string>
        {
            [ObjectLabels.RepositoryAnnotation] = origin.Repository,
            [ObjectLabels.PathAnnotation] = origin.Path,
        };
        return item switch
        {
            V1StatefulSet => PatchAsync(_objects.Kinds.StatefulSets),
            V1DaemonSet => PatchAsync(_objects.Kinds.DaemonSets),
            V1Service => PatchAsync(_objects.Kinds.Services),
            V1ConfigMap => PatchAsync(_objects.Kinds.ConfigMaps),
            _ => throw new NotSupportedException($"Cannot record the source repository on objects of kind {item.Kind}"),
        };

        Task PatchAsync<T>(WritableKind<T> kind)
            where T : class, IKubernetesObject<V1ObjectMeta> =>
            _objects.PatchAsync(kind, ObjectKey.From(item), services.Owner, new { metadata = new { annotations } }, cancellationToken);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Cluster}: cannot record the new source repository {Repository} on the cluster's objects: {Reason}. Retrying in {Pause}"
    )]
    private partial void LogWriteFailed(ClusterKey cluster, string repository, string reason, TimeSpan pause);
}
