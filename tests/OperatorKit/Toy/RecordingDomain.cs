using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.OperatorKit.Toy;

/// <summary>A fake domain that records the calls that it receives, so that a test can verify which changes reached a cluster.</summary>
internal sealed class RecordingDomain : IClusterDomain
{
    private readonly List<string> _handedOver = [];

    public string Domain { get; init; } = "etcd";

    public ViewAge? StaleView => null;

    /// <summary>A chronological log of the clusters that were updated, kept or released.</summary>
    public ImmutableArray<string> HandedOver
    {
        get
        {
            lock (_handedOver)
            {
                return [.. _handedOver];
            }
        }
    }

    /// <summary>The report that every cluster returns, or null if there is no report yet.</summary>
    public ClusterReport? Report { get; init; }

    /// <summary>Returns whether a manifest differs from the spec that the domain stored before the operator started.</summary>
    public Func<ClusterManifest, bool> Remembers { get; set; } = _ => false;

    public bool DiffersFromAcceptedSpec(ClusterManifest manifest) => Remembers(manifest);

    /// <summary>The current manifest of each cluster.</summary>
    public ConcurrentDictionary<ClusterKey, ClusterManifest> Followed { get; } = [];

    /// <summary>The source information that was passed with the current manifest of each cluster.</summary>
    public ConcurrentDictionary<ClusterKey, ManifestRevision> Sources { get; } = [];

    /// <summary>The reason why a newer manifest is held back, for each cluster.</summary>
    public ConcurrentDictionary<ClusterKey, Blocker> Held { get; } = [];

    /// <summary>The source information that was passed for each kept cluster.</summary>
    public ConcurrentDictionary<ClusterKey, ManifestRevision> Kept { get; } = [];

    /// <summary>The clusters that existed before the operator started.</summary>
    public Dictionary<ClusterKey, ClusterOrigin> LiveOrigins { get; } = [];

    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> ManagedClusters => LiveOrigins;

    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> KnownOrigins => LiveOrigins;

    /// <summary>The new origin that the operator requested for each cluster's objects.</summary>
    public ConcurrentDictionary<ClusterKey, ClusterOrigin> ReportedOrigins { get; } = [];

    /// <summary>Returns the certificates of an orphaned cluster.</summary>
    public Func<ClusterKey, ImmutableArray<CertificateReport>> Renew { get; init; } = _ => [];

    public Task<ImmutableArray<CertificateReport>> RenewCertificatesAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        Task.FromResult(Renew(cluster));

    public Task TakeOverAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken)
    {
        ReportedOrigins[cluster] = origin;
        return Task.CompletedTask;
    }

    public IClusterControl CreateControl(ClusterKey cluster, Action onChanged) => new Recorded(this, cluster);

    /// <summary>Returns the plan for a cluster, or null if the cluster has not been observed.</summary>
    public Func<ClusterKey, PlanForecast?> Plans { get; init; } = _ => null;

    public string? Explain(ClusterKey cluster, Predicate<string> omitsWarning) => $"{cluster} is recorded";

    public PlanForecast? Plan(ClusterKey cluster) => Plans(cluster);

    public Func<ClusterKey, Task> Refreshes { get; init; } = _ => Task.CompletedTask;

    public Task RefreshReportAsync(ClusterKey cluster) => Refreshes(cluster);

    public Task WaitSyncedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<PlanDraft> PlanAsync(ClusterManifest manifest, ManifestRevision manifestRevision, CancellationToken cancellationToken) =>
        Task.FromResult(new PlanDraft(Plans(manifest.Key) ?? throw new NotSupportedException("These tests only hand documents over"), []));

    private void Note(string description)
    {
        lock (_handedOver)
        {
            _handedOver.Add(description);
        }
    }

    private sealed class Recorded(RecordingDomain domain, ClusterKey cluster) : IClusterControl
    {
        public ClusterReport? Report => domain.Report;

        public bool IsCurrent => false;

        public Task ReconcileNowAsync() => Task.CompletedTask;

        public bool SetDesired(ClusterManifest manifest, ManifestRevision manifestRevision)
        {
            domain.Followed[cluster] = manifest;
            domain.Sources[cluster] = manifestRevision;
            if (manifestRevision.HoldReason is { } reason)
            {
                domain.Held[cluster] = reason;
            }

            domain.Note($"{cluster} with size {manifest.Fields.GetValueOrDefault("spec.size")}");
            return true;
        }

        public bool TryKeepAcceptedManifest(ManifestRevision manifestRevision)
        {
            domain.Kept[cluster] = manifestRevision;
            domain.Note($"{cluster} kept");
            return true;
        }

        public async Task RunAsync(CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            domain.Note($"{cluster} let go");
        }
    }
}
