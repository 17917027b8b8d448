using System.Collections.Concurrent;
using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// Maintains a custom resource for each cluster of one kind, so that <c>kubectl get</c> and other tools can show the cluster's desired
/// state and status. Only changed clusters are processed. Mirroring is best effort: the operator keeps working if the CRD or the write
/// permission is missing.
/// </summary>
internal sealed partial class CustomResourceMirror
{
    /// <summary>The period within which changes are combined into one write.</summary>
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(10);

    private readonly ProjectedKind _kind;
    private readonly UserCreatedObjects _handMade;
    private readonly OwnerId _owner;
    private readonly OperatorState _state;
    private readonly Action<ClusterEvent> _notify;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CustomResourceCalls _calls;
    private readonly CachedKind<CustomObject> _copy;
    private readonly ClusterDebouncer _debouncer;
    private readonly ConcurrentDictionary<ClusterKey, MirroredObject> _shown = [];
    private readonly HashSet<ClusterKey> _foreign = [];
    private readonly Dictionary<ClusterKey, string> _unmanaged = [];
    private readonly ChangeSignal _appeared = new();
    private string? _error;

    /// <summary>Returns whether this shard manages a cluster. Each shard mirrors only its own clusters.</summary>
    public Func<ClusterKey, bool> IsManagedHere { get; init; } = _ => true;

    /// <param name="notify">Receives an event for each manual edit that was reverted.</param>
    public CustomResourceMirror(
        IKubernetes client,
        KubernetesCache cache,
        ProjectedKind kind,
        UserCreatedObjects handMade,
        OperatorState state,
        Action<ClusterEvent> notify,
        TimeProvider time,
        ILogger<CustomResourceMirror> logger
    )
    {
        _kind = kind;
        _handMade = handMade;
        _owner = cache.Owner;
        _state = state;
        _notify = notify;
        _time = time;
        _logger = logger;
        _debouncer = new(Window, time);
        _calls = new(client, kind);
        _copy = cache.RequestOnDemand<CustomObject>(
            _calls.Resource,
            KeepOf,
            item =>
            {
                _debouncer.Notify(ClusterOf(item));
                _appeared.Notify();
            }
        );
        state.Clusters.Changed += news =>
        {
            if (news.Cluster.Domain == kind.Domain)
            {
                _debouncer.Notify(news.Cluster);
            }
        };

        // After each Git poll, retry failed writes and recheck the resources in which a manual edit was reverted.
        state.Repositories.Polled += _ => _debouncer.NotifyAny();
    }

    /// <summary>Raised when the list of manual edits to a cluster's custom resource changes.</summary>
    public event Action<ClusterChangeNotice>? HandEditsChanged;

    /// <summary>Returns the manual edits to the cluster's custom resource.</summary>
    public ImmutableArray<DriftEntry> DriftsOf(ClusterKey cluster) => _shown.TryGetValue(cluster, out var shown) ? shown.HandEdits : [];

    /// <summary>The workload type, such as etcd, whose clusters are shown as custom resources.</summary>
    public string Domain => _kind.Domain;

    /// <summary>
    /// Returns a reference to a cluster's custom resource. Waits briefly, because the resource of a new cluster may not exist yet.
    /// </summary>
    /// <returns>The reference, or null if the resource does not exist.</returns>
    public async Task<V1ObjectReference?> FindAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(2 * Window, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        while (_copy.Synced.IsCompletedSuccessfully && _copy.Served)
        {
            var seen = _appeared.Count;
            if (_copy.Find(cluster.Namespace, cluster.Name) is { } found)
            {
                return new()
                {
                    ApiVersion = ProjectedKind.ApiVersion,
                    Kind = _kind.Name,
                    NamespaceProperty = cluster.Namespace,
                    Name = cluster.Name,
                    Uid = found.Metadata.Uid,
                };
            }

            try
            {
                await _appeared.WaitAsync(seen, either.Token);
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
        using var hold = _copy.Watch();
        await WriteAsync(cancellationToken);
    }

    /// <summary>
    /// Returns the fields of a custom resource that must be cached. If another operator owns the resource, only the metadata is cached.
    /// </summary>
    private CustomObject KeepOf(CustomObject item) =>
        Pruning.Whole(item.GetLabel(ObjectLabels.Owner) is { } label && label != _owner.Label ? new() { Metadata = item.Metadata } : item);

    private async Task WriteAsync(CancellationToken cancellationToken)
    {
        await _copy.Synced.WaitAsync(cancellationToken);
        _debouncer.NotifyAny();
        while (true)
        {
            await _debouncer.WaitAsync(cancellationToken);

            // A standby replica does not write. It keeps the pending changes until it becomes active.
            if (_copy.Served && _state.Leadership.IsLeader)
            {
                await WritePendingAsync(cancellationToken);
            }
        }
    }

    private async Task WritePendingAsync(CancellationToken cancellationToken)
    {
        string? error = null;
        var (clusters, any) = _debouncer.Take();
        var pending = any ? clusters.Union(All()) : clusters;
        foreach (var cluster in pending.Where(IsManagedHere))
        {
            if (!_state.Leadership.IsLeader)
            {
                _debouncer.Defer(pending);
                return;
            }

            using var limit = new CancellationTokenSource(CallLimit, _time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
            try
            {
                await WriteAsync(cluster, either.Token);
            }
            catch (Exception e)
                when (e is HttpOperationException or HttpRequestException or IOException
                    || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
                )
            {
                error = (e as HttpOperationException)?.Response.Content ?? e.Message;
                _debouncer.Defer([cluster]);
            }
        }

        // If several writes fail in a row, log only the first failure. The next change triggers a retry.
        if (error is not null && _error is null)
        {
            LogNotWritten(_kind.Name, error);
        }

        _error = error;
    }

    /// <summary>Returns every cluster of this kind that has a report or a custom resource.</summary>
    private IEnumerable<ClusterKey> All() =>
        _state
            .Clusters.All.Select(report => report.Cluster)
            .Where(cluster => cluster.Domain == _kind.Domain)
            .Concat(_copy.Objects.Values.Select(ClusterOf));

    private async Task WriteAsync(ClusterKey cluster, CancellationToken cancellationToken)
    {
        if (_state.Clusters.Find(cluster) is var (repository, report))
        {
            await ShowAsync(report, repository, cancellationToken);
        }
        else if (_copy.Find(cluster.Namespace, cluster.Name) is not { } live)
        {
            _unmanaged.Remove(cluster);
        }
        else if (UserCreatedObjects.IsHandMade(live, _owner))
        {
            await RejectAsync(cluster, live, cancellationToken);
        }
        else if (IsForgotten(live))
        {
            _shown.TryRemove(cluster, out _);
            await _calls.DeleteAsync(live, cancellationToken);
        }
    }

    /// <summary>
    /// Writes a status to a user-created custom resource. The status explains that the operator ignores the resource. The status is written
    /// only once per <c>metadata.generation</c>. Otherwise, two operators with different repositories would keep overwriting each other's
    /// message.
    /// </summary>
    private async Task RejectAsync(ClusterKey cluster, CustomObject live, CancellationToken cancellationToken)
    {
        var said = $"{live.Metadata.Uid} {live.Metadata.Generation}";
        if (_unmanaged.GetValueOrDefault(cluster) == said || !AreCertain(_state.Repositories.All))
        {
            return;
        }

        var status = CustomResourceRenderer.StatusOfHandMade(live, _handMade.MessageFor(cluster.Namespace), _time.GetUtcNow());
        await _calls.ApplyStatusAsync(cluster, status, cancellationToken);
        _unmanaged[cluster] = said;
    }

    /// <summary>
    /// Returns true if the operator has the complete list of clusters for each of the given repositories. Returns false if no repositories
    /// are given.
    /// </summary>
    private bool AreCertain(IReadOnlyCollection<RepositorySnapshot> repositories) =>
        repositories.Count > 0 && repositories.All(repository => _state.Clusters.IsCertain(repository.Name));

    private ClusterKey ClusterOf(CustomObject item) => new(_kind.Domain, item.Metadata.NamespaceProperty, item.Metadata.Name);

    /// <summary>
    /// Returns true if this operator owns the custom resource and the resource's cluster has been removed from both Git and Kubernetes.
    /// </summary>
    private bool IsForgotten(CustomObject live) =>
        Ownership.IsOurs(live.Metadata, _owner)
        && live.GetAnnotation(ObjectLabels.RepositoryAnnotation) is { } repository
        && AreCertain([.. _state.Repositories.All.Where(known => known.Url == repository)])
        && _state.Clusters.RepositoryOf(ClusterOf(live)) is null;

    private async Task ShowAsync(ClusterReport report, string repository, CancellationToken cancellationToken)
    {
        var live = _copy.Find(report.Cluster.Namespace, report.Cluster.Name);
        if (live is not null && live.GetLabel(ObjectLabels.Owner) is { } label && label != _owner.Label)
        {
            if (_foreign.Add(report.Cluster))
            {
                LogForeign(report.Cluster, _kind.Name);
            }

            return;
        }

        var shown = _shown.GetOrAdd(report.Cluster, _ => new(_kind, _owner, _calls, _notify, _time));
        var edits = shown.HandEdits;
        try
        {
            await shown.ShowAsync(report, _state.Repositories[repository].Url, live, cancellationToken);
        }
        finally
        {
            if (!edits.SequenceEqual(shown.HandEdits))
            {
                HandEditsChanged?.Invoke(new(repository, report.Cluster));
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
