using System.Collections.Concurrent;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Status.History;
using GitOpsOperator.Specs.Values;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// Maintains a custom resource for each cluster of one kind, so that <c>kubectl get</c> and other tools can show the cluster's desired
/// state and status. Only changed clusters are processed. Mirroring is best effort: the operator keeps working if the CRD or the write
/// permission is missing.
/// </summary>
internal sealed partial class CustomResourceMirror
{
    /// <summary>The period within which changes are combined into one write.</summary>
    private static readonly TimeSpan DebounceWindow = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private readonly ManifestKind _manifestKind;
    private readonly ProjectedKind _kind;
    private readonly UserCreatedObjects _userObjects;
    private readonly OwnerId _owner;
    private readonly OperatorState _state;
    private readonly Action<ClusterEvent> _notify;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CustomResourceCalls _calls;
    private readonly CachedKind<CustomObject> _cache;
    private readonly ClusterDebouncer _debouncer;
    private readonly ConcurrentDictionary<ClusterKey, MirroredObject> _mirrorsByCluster = [];
    private readonly Dictionary<ClusterKey, DeliveredObject> _deliveriesByCluster = [];
    private readonly HashSet<ClusterKey> _foreignClusters = [];
    private readonly Dictionary<ClusterKey, string> _rejectedGenerationsByCluster = [];
    private readonly ChangeSignal _cacheChanged = new();
    private string? _lastWriteError;

    private bool _hasSeenAppliedObjects;

    /// <summary>Returns whether this shard manages a cluster. Each shard mirrors only its own clusters.</summary>
    public Func<ClusterKey, bool> IsManagedHere { get; init; } = _ => true;

    /// <param name="notify">Receives an event for each manual edit that was reverted.</param>
    public CustomResourceMirror(
        IKubernetes client,
        KubernetesCache cache,
        ManifestKind kind,
        UserCreatedObjects userObjects,
        OperatorState state,
        Action<ClusterEvent> notify,
        TimeProvider time,
        ILogger<CustomResourceMirror> logger
    )
    {
        (_manifestKind, _kind) = (kind, kind.Projected!);
        _userObjects = userObjects;
        _owner = cache.Owner;
        _state = state;
        _notify = notify;
        _time = time;
        _logger = logger;
        _debouncer = new(DebounceWindow, time);
        _calls = new(client, _kind);
        _cache = cache.RegisterOnDemandWatch<CustomObject>(
            state.Applied.FindResource(_kind.Name) ?? _calls.Resource,
            PruneForCache,
            resource =>
            {
                _debouncer.Notify(GetClusterKey(resource));
                _cacheChanged.Notify();
            }
        );
        state.Clusters.Changed += change =>
        {
            if (change.Cluster.Domain == _kind.Domain)
            {
                _debouncer.Notify(change.Cluster);
            }
        };

        // After each Git poll, retry failed writes and recheck the resources in which a manual edit was reverted.
        state.Repositories.Polled += source =>
        {
            // The applied objects are evaluated many times a minute. Only their first evaluation completes the lists of clusters.
            if (source != AppliedSource.Name || !Interlocked.Exchange(ref _hasSeenAppliedObjects, true))
            {
                _debouncer.NotifyAll();
            }
        };
    }

    public event Action<ClusterChangeNotice>? ManualEditsChanged;

    /// <summary>Returns the manual edits to the cluster's custom resource.</summary>
    public ImmutableArray<DriftEntry> GetDrifts(ClusterKey cluster) =>
        _mirrorsByCluster.TryGetValue(cluster, out var mirror) ? mirror.ManualEdits : [];

    /// <summary>The workload type, such as etcd, whose clusters are shown as custom resources.</summary>
    public string Domain => _kind.Domain;

    /// <summary>
    /// Returns a reference to a cluster's custom resource. Waits briefly, because the resource of a new cluster may not exist yet.
    /// </summary>
    /// <returns>The reference, or null if the resource does not exist.</returns>
    public async Task<V1ObjectReference?> WaitForResourceReferenceAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        using var timeout = new TimeLimit(2 * DebounceWindow, _time, cancellationToken);
        while (_cache.Synced.IsCompletedSuccessfully && _cache.Served)
        {
            var changeCount = _cacheChanged.Count;
            if (_cache.Find(cluster.Namespace, cluster.Name) is { } resource)
            {
                return new()
                {
                    ApiVersion = ProjectedKind.ApiVersion,
                    Kind = _kind.Name,
                    NamespaceProperty = cluster.Namespace,
                    Name = cluster.Name,
                    Uid = resource.Metadata.Uid,
                };
            }

            try
            {
                await _cacheChanged.WaitAsync(changeCount, timeout.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return null;
            }
        }

        return null;
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var watch = _cache.AcquireWatchHandle();
        await RunWriteLoopAsync(cancellationToken);
    }

    private CustomObject PruneForCache(CustomObject resource) =>
        Pruning.PruneAndInternFullObject(HasOtherOwner(resource) ? new() { Metadata = resource.Metadata } : resource);

    private bool HasOtherOwner(CustomObject resource) => resource.GetLabel(ObjectLabels.Owner) is { } label && label != _owner.Label;

    private async Task RunWriteLoopAsync(CancellationToken cancellationToken)
    {
        await _cache.Synced.WaitAsync(cancellationToken);
        _debouncer.NotifyAll();
        while (true)
        {
            await _debouncer.WaitAsync(cancellationToken);

            // A standby replica does not write. It keeps the pending changes until it becomes active.
            if (_cache.Served && _state.Leadership.IsLeader)
            {
                await SyncChangedClustersAsync(cancellationToken);
            }
        }
    }

    private async Task SyncChangedClustersAsync(CancellationToken cancellationToken)
    {
        string? latestError = null;
        var batch = _debouncer.TakeBatch();
        var pendingClusters = batch.HaveAllChanged ? batch.Clusters.Union(ListClusters()) : batch.Clusters;
        foreach (var cluster in pendingClusters.Where(IsManagedHere))
        {
            if (!_state.Leadership.IsLeader)
            {
                _debouncer.AddToNextBatch(pendingClusters);
                return;
            }

            using var timeout = new TimeLimit(CallTimeout, _time, cancellationToken);
            try
            {
                await SyncResourceAsync(cluster, timeout.Token);
            }
            catch (Exception exception) when (IsApiErrorOrTimeout(exception, cancellationToken) || StoredJson.IsContentError(exception))
            {
                latestError = (exception as HttpOperationException)?.Response.Content ?? exception.Message;
                _debouncer.AddToNextBatch([cluster]);
            }
        }

        // If several writes fail in a row, log only the first failure. The next change triggers a retry.
        var wasAlreadyFailing = _lastWriteError is not null;
        if (latestError is not null && !wasAlreadyFailing)
        {
            LogNotWritten(_kind.Name, latestError);
        }

        _lastWriteError = latestError;
    }

    private static bool IsApiErrorOrTimeout(Exception exception, CancellationToken cancellationToken)
    {
        var isTimeout = exception is OperationCanceledException && !cancellationToken.IsCancellationRequested;
        return isTimeout || exception is HttpOperationException or HttpRequestException or IOException;
    }

    private IEnumerable<ClusterKey> ListClusters() =>
        _state
            .Clusters.All.Select(report => report.Cluster)
            .Where(cluster => cluster.Domain == _kind.Domain)
            .Concat(_cache.Objects.Values.Select(GetClusterKey));

    private async Task SyncResourceAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        var resource = _cache.Find(cluster.Namespace, cluster.Name);
        if (resource is null)
        {
            _deliveriesByCluster.Remove(cluster);
        }

        if (IsLeftToAppliedSource(cluster, resource))
        {
            _mirrorsByCluster.TryRemove(cluster, out _);
            return;
        }

        if (_state.Clusters.Find(cluster) is var (repository, report))
        {
            await PublishReportAsync(report, repository, cancellationToken);
            return;
        }

        if (resource is null)
        {
            _rejectedGenerationsByCluster.Remove(cluster);
        }
        else if (UserCreatedObjects.IsUserCreated(resource, _owner))
        {
            await WriteRejectionAsync(cluster, resource, cancellationToken);
        }
        else if (IsClusterRemoved(resource))
        {
            _mirrorsByCluster.TryRemove(cluster, out _);
            await _calls.DeleteAsync(resource, cancellationToken);
        }
    }

    /// <summary>If users may apply this kind, only the objects of Git's clusters and their remaining mirrors may be written.</summary>
    private bool IsLeftToAppliedSource(ClusterKey cluster, CustomObject? resource)
    {
        if (_state.Applied.FindResource(_kind.Name) is null)
        {
            return false;
        }

        if (_state.Clusters.FindRepository(cluster) is { } manager)
        {
            return manager == AppliedSource.Name;
        }

        return resource is null
            || !UserCreatedObjects.IsMirror(resource)
            || resource.GetAnnotation(AppliedSource.Annotation) == AppliedSource.Applied;
    }

    /// <summary>
    /// Writes a status to a user-created custom resource. The status explains that the operator ignores the resource. The status is written
    /// only once per <c>metadata.generation</c>. Otherwise, two operators with different repositories would keep overwriting each other's
    /// message.
    /// </summary>
    private async Task WriteRejectionAsync(ClusterKey cluster, CustomObject resource, CancellationToken cancellationToken)
    {
        // Flux or Argo CD may have read a new manifest before the operator.
        var mayBeInGit =
            DeliveryTools.IsFromFluxOrArgo(resource)
            && (
                _state.Clusters.FindRepository(cluster) is not null
                || !_state.Repositories.All.All(repository => GetDelivery(cluster).IsPolled(resource, repository))
            );
        var rejection = $"{resource.Metadata.Uid} {resource.Metadata.Generation} {mayBeInGit}";
        var isAlreadyRejected = _rejectedGenerationsByCluster.GetValueOrDefault(cluster) == rejection;
        if (isAlreadyRejected || !AreClusterListsComplete(_state.Repositories.All))
        {
            return;
        }

        var status = CustomResourceRenderer.RenderUnmanagedStatus(
            resource,
            CustomResourceRenderer.NotFromGitReason,
            _userObjects.DescribeRejection(resource, isAppliedKind: _state.Applied.FindResource(_kind.Name) is not null),
            isStalled: !mayBeInGit,
            _time.GetUtcNow()
        );
        await _calls.ApplyStatusAsync(resource, status, cancellationToken);
        _rejectedGenerationsByCluster[cluster] = rejection;
    }

    private DeliveredObject GetDelivery(ClusterKey cluster) =>
        _deliveriesByCluster.GetValueOrDefault(cluster) ?? (_deliveriesByCluster[cluster] = new(_manifestKind, _state, _time));

    private bool AreClusterListsComplete(IReadOnlyCollection<RepositorySnapshot> repositories) =>
        repositories.Count > 0 && repositories.All(repository => _state.Clusters.IsFullyListed(repository.Name));

    private ClusterKey GetClusterKey(CustomObject resource) =>
        new(_kind.Domain, resource.Metadata.NamespaceProperty, resource.Metadata.Name);

    /// <summary>
    /// Returns true if this operator owns the custom resource and the resource's cluster has been removed from both Git and Kubernetes.
    /// </summary>
    private bool IsClusterRemoved(CustomObject live)
    {
        if (!Ownership.IsOwned(live.Metadata, _owner))
        {
            return false;
        }

        if (live.GetAnnotation(ObjectLabels.RepositoryAnnotation) is not { } repositoryUrl)
        {
            return false;
        }

        var sourceRepositories = _state.Repositories.All.Where(repository => repository.Url == repositoryUrl).ToList();
        return AreClusterListsComplete(sourceRepositories) && _state.Clusters.FindRepository(GetClusterKey(live)) is null;
    }

    private async Task PublishReportAsync(ClusterReport report, string repository, CancellationToken cancellationToken)
    {
        var live = _cache.Find(report.Cluster.Namespace, report.Cluster.Name);
        if (live is not null && HasOtherOwner(live))
        {
            var isNewlyDetected = _foreignClusters.Add(report.Cluster);
            if (isNewlyDetected)
            {
                LogForeign(report.Cluster, _kind.Name);
            }

            return;
        }

        if (live is not null && DeliveryTools.HasOwnSpec(live))
        {
            report = GetDelivery(report.Cluster).AddConditions(report, live, _state.Repositories[repository]);
        }

        var mirror = _mirrorsByCluster.GetOrAdd(report.Cluster, _ => new(_kind, _owner, _calls, _notify, _time));
        var previousEdits = mirror.ManualEdits;
        try
        {
            await mirror.PublishReportAsync(report, _state.Repositories[repository].Url, live, cancellationToken);
        }
        finally
        {
            if (!previousEdits.SequenceEqual(mirror.ManualEdits))
            {
                ManualEditsChanged?.Invoke(new(repository, report.Cluster));
            }
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "cannot write {Kind} objects (further errors are not logged until a write succeeds): {Reason}"
    )]
    private partial void LogNotWritten(string kind, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Cluster}: not updating the cluster's {Kind} object, because another operator owns that object"
    )]
    private partial void LogForeign(ClusterKey cluster, string kind);
}
