using System.Collections.Immutable;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Writing;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// The clusters under management, each with its own loop, so that one that is stuck or failing holds up no other. What they report goes
/// into the state.
/// </summary>
/// <param name="scopes">Of all repositories that are followed.</param>
/// <param name="shard">Of the clusters of others nothing is desired, and none of them is let go.</param>
/// <param name="notify">Receives an event for each cluster that is let go and keeps running.</param>
internal sealed class ClusterSupervisor(
    IEnumerable<IClusterDomain> domains,
    RepositoryScopes scopes,
    ClusterReportStore known,
    Shard? shard = null,
    Action<ClusterEvent>? notify = null
) : IAsyncDisposable
{
    private readonly Shard _shard = shard ?? Shard.Whole;
    private readonly Dictionary<string, IClusterDomain> _domains = domains.ToDictionary(domain => domain.Domain);
    private readonly Dictionary<ClusterKey, Managed> _clusters = [];
    private readonly Lock _lock = new();
    private bool _ended;

    /// <summary>Whose each cluster is now.</summary>
    public ClusterOwners Owners
    {
        get
        {
            var made = _domains.Values.SelectMany(domain => domain.KnownOrigins).ToDictionary();
            lock (_lock)
            {
                return new(scopes, _clusters.ToDictionary(entry => entry.Key, entry => entry.Value.Repository), made, known);
            }
        }
    }

    /// <summary>Takes over what a repository says of one cluster.</summary>
    /// <param name="repository">By its name.</param>
    /// <param name="origin">What the cluster's objects are to say from now on of where they are made from; null where they say it.</param>
    /// <returns>False where another repository has taken the cluster meanwhile.</returns>
    public bool Desire(string repository, ClusterDocument document, DocumentSource source, ClusterOrigin? origin = null)
    {
        lock (_lock)
        {
            if (_ended || !_shard.Has(document.Key))
            {
                return true;
            }

            if (Take(document.Key, repository) is not { } managed)
            {
                return false;
            }

            if (origin is not null && origin != managed.Origin)
            {
                managed.Origin = origin;
                Start(managed, token => _domains[document.Key.Domain].TakeOverAsync(document.Key, origin, token));
            }

            if (managed.Control.Desire(document, source))
            {
                known.MarkReportPending(document.Key);
            }

            managed.Last = document;
            managed.IsAsked = true;
            return true;
        }
    }

    /// <summary>The clusters that a repository has, with the file in which each was last defined; null where it was in none yet.</summary>
    public IReadOnlyDictionary<ClusterKey, string?> ListByRepository(string repository)
    {
        lock (_lock)
        {
            return _clusters
                .Values.Where(cluster => cluster.Repository == repository)
                .ToDictionary(cluster => cluster.Key, cluster => cluster.Last?.Location.Path);
        }
    }

    /// <summary>Returns how a cluster's last manifest was included. Null if it was read directly, or not since the start.</summary>
    public ManifestOrigin? FindManifestOrigin(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _clusters.GetValueOrDefault(cluster)?.Last?.Origin;
        }
    }

    /// <summary>What runs of a repository's clusters, whether it defines them or not.</summary>
    public IEnumerable<KeyValuePair<ClusterKey, ClusterOrigin>> RunningFrom(string repository) =>
        RunningInAllShardsFrom(repository).Where(running => _shard.Has(running.Key));

    public IEnumerable<KeyValuePair<ClusterKey, ClusterOrigin>> RunningInAllShardsFrom(string repository) =>
        _domains
            .Values.SelectMany(domain => domain.ManagedClusters)
            .Where(running => scopes.Find(running.Value, running.Key)?.Name == repository);

    /// <summary>Another operator of the same id manages it.</summary>
    public bool IsOfAnotherShard(ClusterKey cluster) => !_shard.Has(cluster);

    /// <summary>Whether taking the document over would change what is desired of a cluster that is there.</summary>
    public bool IsChange(ClusterDocument document)
    {
        lock (_lock)
        {
            if (_clusters.TryGetValue(document.Key, out var managed) && managed.Last is { } last)
            {
                return document.DiffersFrom(last);
            }
        }

        return _domains[document.Key.Domain].IsChange(document);
    }

    /// <summary>
    /// The repository's document for this cluster is unusable: it stays as it was last accepted. What is only a part of clusters is no
    /// domain's, and those clusters are told of it with their own documents.
    /// </summary>
    /// <param name="repository">By its name.</param>
    /// <param name="source">What is known beside the document, and why it cannot be used.</param>
    public void KeepAccepted(ClusterKey cluster, string repository, DocumentSource source)
    {
        lock (_lock)
        {
            if (!_ended && _shard.Has(cluster) && _domains.ContainsKey(cluster.Domain) && Take(cluster, repository) is { } managed)
            {
                managed.IsAsked = managed.Control.KeepAccepted(source);
                if (managed is { IsAsked: true, Control.IsCurrent: false })
                {
                    // Its report says nothing yet of the document that cannot be used.
                    known.MarkReportPending(cluster);
                }
            }
        }
    }

    /// <summary>
    /// Looks after the live clusters of a repository of which nothing could be read since the operator was started, as they were last
    /// accepted. Clusters that were left alone before stay so.
    /// </summary>
    /// <param name="error">Why it cannot be read.</param>
    /// <param name="leftAlone">
    /// Clusters that were suspended or defined no more. Null if that is not known: then none is looked after.
    /// </param>
    /// <param name="source">What is known beside the documents.</param>
    public void KeepUnread(string repository, string error, IReadOnlySet<ClusterKey>? leftAlone, DocumentSource source)
    {
        var reason = $"the repository '{repository}' could not be read since this operator was started: {error}";
        var kept = new Blocker(
            ReconcileBlockers.DocumentUnread,
            reason,
            "Let the operator read the repository. Until then the cluster is looked after as it was last accepted"
        );
        var untouched = new Blocker(
            ReconcileBlockers.DocumentUnread,
            reason,
            "Let the operator read the repository. Until then nothing of the cluster is changed but certificates that expire"
        );
        foreach (var cluster in RunningFrom(repository).Select(running => running.Key).ToList())
        {
            if (leftAlone?.Contains(cluster) == false)
            {
                KeepAccepted(cluster, repository, source with { Held = kept });
                continue;
            }

            lock (_lock)
            {
                if (!_clusters.ContainsKey(cluster))
                {
                    known.Report(
                        repository,
                        ClusterReport.Unseen(cluster, revision: null).Stopped(untouched) with
                        {
                            Certificates = known.Find(repository, cluster)?.Certificates ?? [],
                        }
                    );
                }
            }
        }
    }

    /// <summary>Returns the live clusters of a repository of which nothing is changed: it suspends them, or defines them no more.</summary>
    public ImmutableArray<ClusterKey> LeftAlone(string repository)
    {
        lock (_lock)
        {
            return [.. RunningFrom(repository).Select(running => running.Key).Where(IsLeftAlone).Order()];
        }
    }

    private bool IsLeftAlone(ClusterKey cluster)
    {
        if (!_clusters.TryGetValue(cluster, out var managed))
        {
            return true;
        }

        return managed.Last is { } last ? last.IsSwitchedOff : managed.Control.Report is null or { Phase: ClusterPhase.Suspended };
    }

    /// <summary>
    /// Stops managing a repository's clusters that are not among <paramref name="named"/>: their loops end and nothing of theirs is
    /// touched.
    /// </summary>
    public async Task ReleaseOthersAsync(string repository, IReadOnlySet<ClusterKey> named)
    {
        List<Managed> released;
        lock (_lock)
        {
            released = [.. _clusters.Values.Where(cluster => cluster.Repository == repository && !named.Contains(cluster.Key))];
            foreach (var cluster in released)
            {
                _clusters.Remove(cluster.Key);
            }

            Settle(repository, released);
        }

        await EndAsync(released);
        RefreshOrphans(repository);
        var running = RunningFrom(repository).Select(entry => entry.Key).ToHashSet();
        foreach (var orphan in released.Select(cluster => cluster.Key).Where(running.Contains))
        {
            notify?.Invoke(
                new(
                    orphan,
                    ClusterEventKind.Orphaned,
                    nameof(ClusterPhase.Orphaned),
                    "no document defines it any more: it keeps running and is not looked after. Put the document back to change that"
                )
            );
        }
    }

    /// <summary>
    /// Looks which clusters were made from the repository and are in none of its documents any more. Before it has said for certain which
    /// it defines, nothing proves that.
    /// </summary>
    public void RefreshOrphans(string repository)
    {
        lock (_lock)
        {
            if (!_ended && known.IsCertain(repository))
            {
                Settle(repository, []);
            }
        }
    }

    /// <summary>
    /// Has the cluster's loop look now, also where it waits after failures; completes when it has. At once where it is not managed, or
    /// nobody has said what it shall be.
    /// </summary>
    public Task LookAgainAsync(ClusterKey cluster)
    {
        lock (_lock)
        {
            return _clusters.GetValueOrDefault(cluster) is { IsAsked: true } managed
                ? managed.Control.LookAgainAsync()
                : Task.CompletedTask;
        }
    }

    /// <summary>
    /// Every cluster of which it is known what it shall be has been observed, and none is being changed. One whose last pass has failed may
    /// be in the middle of a change, and is tried again.
    /// </summary>
    public bool IsIdle
    {
        get
        {
            lock (_lock)
            {
                return _clusters.Values.All(cluster => !cluster.IsAsked || IsAtRest(cluster.Control.Report));
            }
        }
    }

    private static bool IsAtRest(ClusterReport? report) =>
        report is { Phase: not ClusterPhase.Progressing } && report.Blocker?.Kind != ReconcileBlockers.PassFailed;

    /// <summary>
    /// Ends every loop at the next boundary of a step; none is begun after that, whatever a pass still under way applies. What was last
    /// reported stands: that a replica ends says nothing of its clusters.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        List<Managed> all;
        lock (_lock)
        {
            _ended = true;
            all = [.. _clusters.Values];
            _clusters.Clear();
        }

        await EndAsync(all);
    }

    private void Settle(string repository, IEnumerable<Managed> released) =>
        known.Settle(
            repository,
            [.. released.Select(cluster => cluster.Key)],
            [.. RunningFrom(repository).Select(running => running.Key).Where(cluster => !_clusters.ContainsKey(cluster))]
        );

    private Managed? Take(ClusterKey key, string repository)
    {
        if (_clusters.TryGetValue(key, out var taken))
        {
            return taken.Repository == repository ? taken : null;
        }

        var stop = new CancellationTokenSource();
        Managed? managed = null;
        var control = _domains[key.Domain].Control(key, () => Report(key, managed));
        managed = new(key, repository, control, stop);
        _clusters[key] = managed;
        known.Manage(repository, key);
        Start(managed, control.RunAsync);
        return managed;
    }

    /// <summary>Starts work on a cluster in the name of its repository. It is ended with the cluster's loop.</summary>
    private void Start(Managed managed, Func<CancellationToken, Task> work)
    {
        var account = scopes.ServiceAccountOf(managed.Repository);
        var token = managed.Stop.Token;
        managed.Loop = Task.WhenAll(
            managed.Loop,
            Task.Run(() => Impersonation.RunAsync(account, () => work(token)), CancellationToken.None)
        );
    }

    /// <summary>Only of what is managed: a loop that is about to end must not report a cluster again that was released.</summary>
    private void Report(ClusterKey key, Managed? managed)
    {
        lock (_lock)
        {
            if (managed is not null && _clusters.GetValueOrDefault(key) == managed && managed.Control.Report is { } report)
            {
                known.Report(managed.Repository, report, managed.Control.IsCurrent);
            }
        }
    }

    private static async Task EndAsync(IReadOnlyCollection<Managed> clusters)
    {
        foreach (var cluster in clusters)
        {
            await cluster.Stop.CancelAsync();
        }

        foreach (var cluster in clusters)
        {
            await cluster.Loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cluster.Stop.Dispose();
        }
    }

    private sealed class Managed(ClusterKey key, string repository, IClusterControl control, CancellationTokenSource stop)
    {
        public ClusterKey Key => key;

        public string Repository => repository;

        public IClusterControl Control => control;

        public CancellationTokenSource Stop => stop;

        public Task Loop { get; set; } = Task.CompletedTask;

        /// <summary>What was last written to its objects of where they are made from. Null if nothing was.</summary>
        public ClusterOrigin? Origin { get; set; }

        /// <summary>It is known what it shall be.</summary>
        public bool IsAsked { get; set; }

        /// <summary>The document that was last taken over; null before one was.</summary>
        public ClusterDocument? Last { get; set; }
    }
}
