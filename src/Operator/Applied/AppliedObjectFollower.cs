using System.Collections.Concurrent;
using System.Net;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Specs.Values;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Applied;

/// <summary>
/// Makes applied objects a source of manifests beside the repositories. It evaluates the objects that have changed, publishes the result
/// like the poll of a repository, and writes their statuses. Only the active replica runs it.
/// </summary>
/// <param name="changes">Signals a change of an applied object.</param>
internal sealed partial class AppliedObjectFollower(
    ImmutableArray<AppliedKind> kinds,
    ChangeSignal changes,
    AppliedContext context,
    RepositoryRecords operatorRecords,
    IKubernetes client,
    ILogger<AppliedObjectFollower> logger
)
{
    /// <summary>Failed writes are retried, and lasting blockers become stalled, at this interval.</summary>
    private static readonly TimeSpan ResyncInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan UnservedRetryInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<ClusterKey, Tracker> _trackers = [];

    private readonly ConcurrentQueue<ClusterKey> _changedReports = [];

    /// <summary>Signals a poll or a request, which can affect every object.</summary>
    private readonly ChangeSignal _resyncRequests = new();

    private (long RequestCount, long StartedAt)? _lastResync;

    private OwnershipSnapshot? _ownership;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (await TryAsync(LoadEnabledTimesAsync, cancellationToken) is { } error)
        {
            LogFailed(AppliedSource.Name, error.Message);
            await Task.Delay(ResyncInterval, context.Time, cancellationToken);
        }

        if (!context.Scopes.Contains(AppliedSource.Name))
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        }

        StartWatches();
        while (true)
        {
            var changeCount = changes.Count;
            // A kind that cannot be listed becomes stale, so it delays the other kinds only for a limited time.
            if (context.State.Leadership.IsLeader && kinds.All(kind => kind.Cache.Synced.IsCompleted || kind.AgeIfStale is not null))
            {
                await EvaluateChangesAsync(cancellationToken);
            }

            await Task.Delay(MinInterval, context.Time, cancellationToken);
            using var resync = new CancellationTokenSource(ResyncInterval, context.Time);
            await using var registration = resync.Token.Register(changes.Notify);
            await changes.WaitAsync(changeCount, cancellationToken);
        }
    }

    /// <summary>Marks the recorded objects of the kinds that are no longer enabled, and retries until all of them are marked.</summary>
    public async Task MarkUnservedObjectsAsync(CancellationToken cancellationToken)
    {
        var pending = context.Records.ReadAll().Values.Where(record => kinds.All(kind => kind.Kind.Domain != record.Domain)).ToList();
        for (var attempt = 0; pending.Count > 0; attempt++)
        {
            await Task.Delay(attempt == 0 ? TimeSpan.Zero : UnservedRetryInterval, context.Time, cancellationToken);
            foreach (var record in pending.ToList())
            {
                var error = await TryAsync(
                    token => UnservedObjects.MarkAsync(client, record, isUninstalled: false, context.Time.GetUtcNow(), token),
                    cancellationToken
                );
                if (error is null)
                {
                    pending.Remove(record);
                }
                else if (attempt == 0)
                {
                    LogFailed($"{record.Cluster}", $"cannot report on its object that the cluster is no longer managed: {Describe(error)}");
                }
            }
        }

        await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
    }

    /// <summary>Records since when each kind has been enabled. This also runs if none is, so that enabling one later starts anew.</summary>
    private async Task LoadEnabledTimesAsync(CancellationToken cancellationToken)
    {
        const string Key = $"{AppliedSource.Name}.enabled-at";
        var storedText = await operatorRecords.ReadAsync(Key, cancellationToken) ?? "";
        var storedTimes = storedText.Split('\n').Select(line => line.Split('=')).ToLookup(entry => entry[0], entry => entry[^1]);
        foreach (var kind in kinds)
        {
            var isStored = long.TryParse(storedTimes[kind.Kind.Name].FirstOrDefault(), CultureInfo.InvariantCulture, out var seconds);
            isStored &= seconds >= 0 && seconds <= DateTimeOffset.MaxValue.ToUnixTimeSeconds();
            kind.EnabledAt = DateTimeOffset.FromUnixTimeSeconds(isStored ? seconds : context.Time.GetUtcNow().ToUnixTimeSeconds());
        }

        var text = string.Join('\n', kinds.Select(kind => $"{kind.Kind.Name}={kind.EnabledAt.ToUnixTimeSeconds()}"));
        if (text != storedText)
        {
            await operatorRecords.WriteRequiredAsync(Key, text, cancellationToken);
        }
    }

    private void StartWatches()
    {
        context.Hints.Requested += source => RequestResyncIf(source == AppliedSource.Name);
        context.State.Repositories.Polled += source => RequestResyncIf(source != AppliedSource.Name);
        context.State.Clusters.Changed += change =>
        {
            if (change.Repository == AppliedSource.Name)
            {
                _changedReports.Enqueue(change.Cluster);
                changes.Notify();
            }
        };
        foreach (var kind in kinds)
        {
            // The handle is never disposed of, so the kind is watched for as long as the cache runs.
            kind.Cache.AcquireWatchHandle();
            _ = kind.Cache.Synced.ContinueWith(_ => changes.Notify(), TaskScheduler.Default);
        }
    }

    private void RequestResyncIf(bool isRelevant)
    {
        if (isRelevant)
        {
            _resyncRequests.Notify();
            changes.Notify();
        }
    }

    private async Task EvaluateChangesAsync(CancellationToken cancellationToken)
    {
        // Without this list, a lost cluster would count as new.
        ImmutableSortedDictionary<string, string>? uids = null;
        if (await TryAsync(async token => uids = await context.BackedUp.ReadAsync(token), cancellationToken) is { } error)
        {
            LogFailed(AppliedSource.Name, error.Message);
            return;
        }

        var startedAt = context.Time.GetTimestamp();
        var records = context.Records.ReadAll();
        var isResync = StartResyncIfDue(startedAt);
        AddTrackers([.. records.Keys, .. kinds.SelectMany(kind => kind.Cache.Objects.Values.Select(kind.GetKey))]);
        var changedClusters = TakeChangedClusters();

        // An edit of a running cluster changes no ownership, so its cost need not depend on the number of clusters.
        var keepsOwnership = !isResync && changedClusters.All(key => records.ContainsKey(key) && IsRunningFromObject(key));
        var (owners, runningClusters) = _ownership = keepsOwnership ? _ownership! : ReadOwnership();
        AddTrackers(runningClusters);
        var trackers = _trackers.Where(entry => isResync || changedClusters.Contains(entry.Key)).ToList();
        var staleKinds = kinds.ToDictionary(kind => kind, FindStaleness);
        foreach (var (key, tracker) in trackers)
        {
            var published = tracker.Published;
            var resource = tracker.Kind.Cache.Find(key.Namespace, key.Name);
            var facts = new AppliedFacts(resource, records.GetValueOrDefault(key), owners, runningClusters.Contains(key))
            {
                Staleness = staleKinds[tracker.Kind],
                BackedUpUid = uids?.GetValueOrDefault($"{key}"),
            };
            await EvaluateAsync(key, tracker, facts, cancellationToken);
            keepsOwnership &= tracker.Published == published;
        }

        if (!keepsOwnership)
        {
            var managedTrackers = _trackers.Where(entry => entry.Value.Cluster.IsManaged).ToDictionary();
            context.Supervisor.OfferedToGit = [.. managedTrackers.Where(entry => entry.Value.IsOfferedToGit).Select(entry => entry.Key)];
            await context.Supervisor.ReleaseUndefinedClustersAsync(AppliedSource.Name, managedTrackers.Keys.ToHashSet());
            PublishSnapshot(startedAt, staleKinds.Values.OfType<Blocker>().FirstOrDefault()?.Reason);
        }

        await WriteStatusesAsync(trackers, cancellationToken);
        RemoveUnusedTrackers();
    }

    private bool StartResyncIfDue(long now)
    {
        var requestCount = _resyncRequests.Count;
        var isDue =
            _lastResync is not { } last
            || last.RequestCount != requestCount
            || context.Time.GetElapsedTime(last.StartedAt, now) >= ResyncInterval;
        _lastResync = isDue ? (requestCount, now) : _lastResync;
        return isDue;
    }

    /// <summary>Returns the clusters whose object or report has changed since their last evaluation.</summary>
    private HashSet<ClusterKey> TakeChangedClusters()
    {
        var clusters = _trackers
            .Keys.Where(key => _trackers[key].Kind.Cache.Find(key.Namespace, key.Name) != _trackers[key].Evaluated)
            .ToHashSet();
        while (_changedReports.TryDequeue(out var cluster))
        {
            clusters.Add(cluster);
        }

        return clusters;
    }

    private bool IsRunningFromObject(ClusterKey key) =>
        _trackers.GetValueOrDefault(key) is { Cluster: { IsManaged: true, Hold: null }, IsOfferedToGit: false } tracker
        && tracker.Kind.Cache.Find(key.Namespace, key.Name) is not null
        && _ownership!.Running.Contains(key)
        && _ownership.Owners.FindManager(key) == AppliedSource.Name
        && context.State.Clusters.FindRepository(key) == AppliedSource.Name;

    private OwnershipSnapshot ReadOwnership() =>
        new(context.Supervisor.Owners, [.. context.Supervisor.ListRunningClusters(AppliedSource.Name).Select(cluster => cluster.Key)]);

    /// <summary>The reason omits the age, because each new text would end the backoff of the loops.</summary>
    private Blocker? FindStaleness(AppliedKind kind) =>
        (kind.AgeIfStale ?? context.Records.AgeIfStale) is { } age
            ? new(
                ReconcileBlockers.ManifestUnread,
                $"cannot watch {age.Kind} objects: {age.Reason ?? "the API server is not responding"}",
                "Check the API server, and run gitops-operator check. Until then, the cluster keeps its last accepted spec"
            )
            : null;

    private void AddTrackers(IReadOnlyCollection<ClusterKey> clusters)
    {
        foreach (var kind in kinds)
        {
            var keys = clusters.Where(key => key.Domain == kind.Kind.Domain);
            foreach (var key in keys.Where(key => !_trackers.ContainsKey(key) && !context.Supervisor.BelongsToAnotherShard(key)))
            {
                _trackers[key] = new(kind, new(kind, key, context), new(kind, key, context.Time));
            }
        }
    }

    private async Task EvaluateAsync(ClusterKey key, Tracker tracker, AppliedFacts facts, CancellationToken cancellationToken)
    {
        var error = await TryAsync(token => tracker.Cluster.EvaluateAsync(facts, token), cancellationToken);
        tracker.IsOfferedToGit = facts.Resource?.GetAnnotation(AppliedSource.Annotation) == AppliedSource.Git;

        // After a conflict, the watch delivers a newer version.
        tracker.Evaluated = IsOutdated(error) ? null : facts.Resource;
        if (error is not null && !IsOutdated(error))
        {
            var operation = facts.Resource is null ? "confirm the deletion of" : "accept";
            var reason = $"cannot {operation} the {tracker.Kind.Kind.Name} object: {Describe(error)}";
            const string Fix = "Check the operator's permissions with gitops-operator check. The operator retries automatically";
            KeepAccepted(tracker.Cluster, facts, new(ReconcileBlockers.PassFailed, reason, Fix));
            LogOnce(key, tracker, reason);
        }
    }

    private static void KeepAccepted(AppliedCluster cluster, AppliedFacts facts, Blocker hold)
    {
        try
        {
            cluster.KeepAccepted(facts, hold);
        }
        catch (Exception error) when (StoredJson.IsContentError(error))
        {
            // The record is damaged, so the loop uses its own copy of the accepted spec.
            cluster.KeepAccepted(facts with { Record = null }, hold);
        }
    }

    private void PublishSnapshot(long startedAt, string? staleReason)
    {
        var missingDefinitions = kinds.Where(kind => !kind.Cache.Served).Select(kind => kind.DefinitionName).ToList();
        var error =
            missingDefinitions.Count == 0
                ? staleReason
                : $"cannot watch {string.Join(" and ", missingDefinitions)}. Install the CRD, or run gitops-operator check";
        var findings = _trackers.OrderBy(entry => entry.Key).SelectMany(entry => entry.Value.Cluster.Findings);
        context.State.Repositories.PublishPollResult(
            context.State.Repositories[AppliedSource.Name] with
            {
                Report = new(AppliedSource.Name, Revision: null, error, [.. findings]),
                IsPolled = true,
                PollStartedAt = startedAt,
                LastPolled = context.Time.GetTimestamp(),
            }
        );
    }

    private async Task WriteStatusesAsync(List<KeyValuePair<ClusterKey, Tracker>> trackers, CancellationToken cancellationToken)
    {
        foreach (var (key, tracker) in trackers)
        {
            if (tracker is { Evaluated: { } resource, Cluster.Claim: not Claim.Foreign } && context.State.Leadership.IsLeader)
            {
                // A pending report describes an earlier generation. A pass can end between the two reads, so their order matters.
                var hasReport = tracker.Cluster.IsManaged && !context.State.Clusters.IsPending(key);
                var report = hasReport ? context.State.Clusters.Find(AppliedSource.Name, key) : null;
                var error = await TryAsync(token => tracker.Status.WriteAsync(resource, tracker.Cluster, report, token), cancellationToken);
                if (error is not null && !IsOutdated(error))
                {
                    LogOnce(key, tracker, $"cannot write the status: {Describe(error)}");
                }
            }
        }
    }

    private void RemoveUnusedTrackers()
    {
        foreach (var (key, tracker) in _trackers.Where(entry => entry.Value.Cluster is { Claim: Claim.Foreign, IsManaged: false }).ToList())
        {
            context.State.Applied.References.TryRemove(key, out _);
            if (tracker.Kind.Cache.Find(key.Namespace, key.Name) is null)
            {
                _trackers.Remove(key);
                tracker.Kind.LastSeen.TryRemove(key, out _);
            }
        }
    }

    /// <returns>The error, or null if the work succeeded.</returns>
    private async Task<Exception?> TryAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using var timeout = new TimeLimit(CallTimeout, context.Time, cancellationToken);
        try
        {
            await work(timeout.Token);
            return null;
        }
#pragma warning disable CA1031 // One tenant's object must not stop the operator. The caller reports the error.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            return error;
        }
    }

    private static bool IsOutdated(Exception? error) =>
        error is HttpOperationException { Response.StatusCode: HttpStatusCode.Conflict or HttpStatusCode.NotFound };

    private static string Describe(Exception error) =>
        error is HttpOperationException response ? new KubernetesCallException("process the request", response).Message : error.Message;

    private void LogOnce(ClusterKey key, Tracker tracker, string message)
    {
        if (tracker.LoggedError != message)
        {
            tracker.LoggedError = message;
            LogFailed(key.ToString(), message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Subject}: {Reason}")]
    private partial void LogFailed(string subject, string reason);

    private sealed record OwnershipSnapshot(ClusterOwners Owners, HashSet<ClusterKey> Running);

    private sealed record Tracker(AppliedKind Kind, AppliedCluster Cluster, AppliedStatus Status)
    {
        /// <summary>The version of the object that the last evaluation used, or null if it has used none.</summary>
        public CustomObject? Evaluated { get; set; }

        public bool IsOfferedToGit { get; set; }

        /// <summary>The facts about this cluster that the supervisor and the source's snapshot receive.</summary>
        public (bool, bool, ValueList<Finding>) Published => (Cluster.IsManaged, IsOfferedToGit, [.. Cluster.Findings]);

        public string? LoggedError { get; set; }
    }
}
