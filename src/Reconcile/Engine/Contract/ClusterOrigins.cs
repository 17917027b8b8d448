using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Objects.Writing;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>Reads and writes the annotations that link a live cluster to its manifest.</summary>
/// <param name="application">The value of the <c>app.kubernetes.io/name</c> label on the clusters' objects.</param>
internal sealed partial class ClusterOrigins(DomainServices services, KubernetesView view, string domain, string application)
{
    private readonly OwnedObjects _objects = new(services.Kubernetes, view, services.Leadership, services.Time);
    private readonly ILogger _logger = services.Loggers.CreateLogger<ClusterOrigins>();

    /// <summary>The manifest location of each cluster that has a StatefulSet or a DaemonSet.</summary>
    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> RunningClusterOrigins => ReadOrigins(view.OwnedWorkloads);

    /// <summary>The manifest location of each cluster that has at least one Kubernetes object.</summary>
    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> AllClusterOrigins =>
        ReadOrigins(view.OwnedWorkloads.Concat(view.ServicesAndConfigMaps));

    private Dictionary<ClusterKey, ClusterOrigin> ReadOrigins(IEnumerable<IKubernetesObject<V1ObjectMeta>> liveObjects)
    {
        var originsByCluster = new Dictionary<ClusterKey, ClusterOrigin>();
        foreach (var liveObject in liveObjects)
        {
            if (
                liveObject.GetLabel(ObjectLabels.Application) == application
                && liveObject.GetLabel(ObjectLabels.Cluster) is { } clusterName
                && liveObject.GetAnnotation(ObjectLabels.RepositoryAnnotation) is { } repository
            )
            {
                var cluster = new ClusterKey(domain, liveObject.Metadata.NamespaceProperty, clusterName);
                var path = liveObject.GetAnnotation(ObjectLabels.PathAnnotation) ?? "";
                originsByCluster.TryAdd(cluster, new ClusterOrigin(repository, path));
            }
        }

        return originsByCluster;
    }

    /// <summary>
    /// Writes a new manifest location to the annotations of a cluster's objects, and retries until the write succeeds. If a user has
    /// stopped all changes, this method waits. Without this write, the annotations would keep the old location until the objects were next
    /// updated. After a restart, the operator would therefore assume that the cluster still belongs to its previous repository.
    /// </summary>
    public async Task WriteOriginWithRetryAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken)
    {
        var failureCount = 0;
        while (true)
        {
            await WaitUntilChangesAreAllowedAsync(cluster, cancellationToken);
            try
            {
                await WriteOriginAsync(cluster, origin, cancellationToken);
                return;
            }
            catch (Exception exception)
                when (exception is KubernetesCallException or HttpRequestException or ForeignObjectException or LeadershipLostException)
            {
                failureCount++;
                var retryDelay = services.Timing.Failure.GetDelay(failureCount);
                LogWriteFailed(cluster, origin.Repository, exception.Message, retryDelay);
                await Task.Delay(retryDelay, services.Time, cancellationToken);
            }
        }
    }

    private async Task WriteOriginAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken)
    {
        var outdatedObjects = view
            .OwnedWorkloads.Concat(view.ServicesAndConfigMaps)
            .Where(liveObject => HasOutdatedOrigin(liveObject, cluster, origin))
            .ToList();
        foreach (var outdatedObject in outdatedObjects)
        {
            await AnnotateOriginAsync(outdatedObject, origin, cancellationToken);
        }
    }

    private async Task WaitUntilChangesAreAllowedAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        while (true)
        {
            var signalCount = services.ChangeControl.Changes.Count;
            var denial = services.ChangeControl.ReserveSlotOrDeny(new StepRequest(cluster, Disruptive: false, Urgent: false));
            if (denial is null)
            {
                return;
            }

            await services.ChangeControl.Changes.WaitAsync(signalCount, cancellationToken);
        }
    }

    private bool HasOutdatedOrigin(IKubernetesObject<V1ObjectMeta> liveObject, ClusterKey cluster, ClusterOrigin origin)
    {
        var belongsToCluster =
            liveObject.Metadata.NamespaceProperty == cluster.Namespace
            && liveObject.GetLabel(ObjectLabels.Cluster) == cluster.Name
            && liveObject.GetLabel(ObjectLabels.Application) == application;
        if (!belongsToCluster)
        {
            return false;
        }

        var repository = liveObject.GetAnnotation(ObjectLabels.RepositoryAnnotation);
        if (repository is null)
        {
            return false;
        }

        return repository != origin.Repository || liveObject.GetAnnotation(ObjectLabels.PathAnnotation) != origin.Path;
    }

    private Task AnnotateOriginAsync(IKubernetesObject<V1ObjectMeta> liveObject, ClusterOrigin origin, CancellationToken cancellationToken)
    {
        var annotations = new Dictionary<string, string>
        {
            [ObjectLabels.RepositoryAnnotation] = origin.Repository,
            [ObjectLabels.PathAnnotation] = origin.Path,
        };

        return _objects.PatchCachedAsync(liveObject, new { metadata = new { annotations } }, cancellationToken);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Cluster}: cannot record the new source {Repository} on the cluster's objects: {Reason}. Retrying in {Pause}"
    )]
    private partial void LogWriteFailed(ClusterKey cluster, string repository, string reason, TimeSpan pause);
}
