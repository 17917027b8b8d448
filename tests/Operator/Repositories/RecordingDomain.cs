using System.Collections.Concurrent;
using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>A domain that only remembers what git made of it, so that a test can tell that nothing was.</summary>
internal sealed class RecordingDomain : IClusterDomain
{
    private readonly List<string> _handedOver = [];

    public string Domain { get; init; } = "etcd";

    public ViewAge? Stale => null;

    /// <summary>What was desired, kept or let go of, in order.</summary>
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

    /// <summary>What each cluster reports.</summary>
    public ClusterReport? Report { get; init; }

    /// <summary>What a domain remembers from before the operator was started.</summary>
    public Func<ClusterDocument, bool> Remembers { get; init; } = _ => false;

    public bool IsChange(ClusterDocument document) => Remembers(document);

    /// <summary>The document that each cluster follows.</summary>
    public ConcurrentDictionary<ClusterKey, ClusterDocument> Followed { get; } = [];

    /// <summary>Why clusters follow no newer document.</summary>
    public ConcurrentDictionary<ClusterKey, Blocker> Held { get; } = [];

    /// <summary>What was known beside the documents of clusters that were kept.</summary>
    public ConcurrentDictionary<ClusterKey, DocumentSource> Kept { get; } = [];

    /// <summary>What is there from before the operator was started.</summary>
    public Dictionary<ClusterKey, ClusterOrigin> There { get; } = [];

    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> ManagedClusters => There;

    public IReadOnlyDictionary<ClusterKey, ClusterOrigin> KnownOrigins => There;

    /// <summary>What objects were to say from then on of where they are made from.</summary>
    public ConcurrentDictionary<ClusterKey, ClusterOrigin> Told { get; } = [];

    /// <summary>The certificates of a cluster without a document.</summary>
    public Func<ClusterKey, ImmutableArray<CertificateReport>> Renew { get; init; } = _ => [];

    public Task<ImmutableArray<CertificateReport>> RenewAsync(ClusterKey cluster, CancellationToken cancellationToken) =>
        Task.FromResult(Renew(cluster));

    public Task TakeOverAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken)
    {
        Told[cluster] = origin;
        return Task.CompletedTask;
    }

    public IClusterControl Control(ClusterKey cluster, Action changed) => new Recorded(this, cluster);

    /// <summary>What is left to be done of a cluster. Null where it was not looked at.</summary>
    public Func<ClusterKey, PlanView?> Plans { get; init; } = _ => null;

    public string? Explain(ClusterKey cluster) => $"{cluster} is recorded";

    public PlanView? Plan(ClusterKey cluster) => Plans(cluster);

    public Task WaitSyncedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<ImmutableArray<DriftEntry>> DriftsAsync(
        ClusterDocument document,
        DocumentSource source,
        CancellationToken cancellationToken
    ) => throw new NotSupportedException("These tests only hand documents over");

    public Task<PlanView> PlanAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken) =>
        Task.FromResult(Plans(document.Key) ?? throw new NotSupportedException("These tests only hand documents over"));

    private void Note(string what)
    {
        lock (_handedOver)
        {
            _handedOver.Add(what);
        }
    }

    private sealed class Recorded(RecordingDomain domain, ClusterKey cluster) : IClusterControl
    {
        public ClusterReport? Report => domain.Report;

        public bool IsCurrent => false;

        public Task ReconcileNowAsync() => Task.CompletedTask;

        public bool Desire(ClusterDocument document, DocumentSource source)
        {
            domain.Followed[cluster] = document;
            if (source.Held is { } why)
            {
                domain.Held[cluster] = why;
            }

            domain.Note($"{cluster} with size {document.Fields.GetValueOrDefault("spec.size")}");
            return true;
        }

        public bool KeepAccepted(DocumentSource source)
        {
            domain.Kept[cluster] = source;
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
