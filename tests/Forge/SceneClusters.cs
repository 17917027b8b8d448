using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Tests.Planning;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Clusters of the planner's own model: what is planned for them is what the planner would do, and what they report is set by the
/// test.</summary>
internal sealed class SceneClusters : ILiveClusters
{
    /// <summary>Time stands still: what is walked does not depend on how busy the machine is.</summary>
    private readonly FaultChecks _faults = new(new FakeTimeProvider());

    public Dictionary<ClusterKey, EtcdLive> Live { get; } = [];

    public Dictionary<ClusterKey, ClusterReport> Reports { get; } = [];

    public string? Followed { get; set; }

    public string? HeldAt { get; set; }

    public Task<string?> FindHeldAtAsync(CancellationToken cancellationToken) => Task.FromResult(HeldAt);

    /// <summary>Called before each plan.</summary>
    public Action BeforePlan { get; set; } = () => { };

    public ImmutableArray<DriftFact> Drift { get; set; } = [];

    public int Plans { get; private set; }

    /// <summary>Where the document last planned came from.</summary>
    public DocumentSource? Source { get; private set; }

    public Task<PlanForecast> PlanAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken)
    {
        Plans++;
        Source = source;
        BeforePlan();
        var live = Live.GetValueOrDefault(document.Key, Scene.Nothing with { Cluster = document.Key });
        var desired = EtcdDomain.DesiredOf(new OwnerId("default"), (EtcdClusterDocument)document, source);
        var plan = _faults.Check(desired, live, EtcdForecast.Unfold(desired, live, Scene.Hashes), Scene.Hashes);
        return Task.FromResult(plan with { LeftOut = LeftOut(document) });
    }

    public Task<ImmutableArray<DriftFact>> DriftAsync(
        ClusterDocument document,
        DocumentSource source,
        CancellationToken cancellationToken
    ) => Task.FromResult(Drift);

    /// <summary>Clusters that another repository has, each with what is said of that.</summary>
    public Dictionary<ClusterKey, string> Others { get; } = [];

    public IReadOnlyDictionary<ClusterKey, string> FindOwnedByOthers(IEnumerable<ClusterKey> clusters) =>
        Others.Where(other => clusters.Contains(other.Key)).ToDictionary();

    /// <summary>Clusters that another shard changes.</summary>
    public HashSet<ClusterKey> OfOtherShards { get; } = [];

    public bool BelongsToAnotherShard(ClusterKey cluster) => OfOtherShards.Contains(cluster);

    /// <summary>The parts with a fault that a cluster would go on without if it followed the document.</summary>
    public Func<ClusterDocument, ImmutableArray<SkippedResource>> LeftOut { get; set; } = _ => [];

    public ClusterReport? Report(ClusterKey cluster) => Reports.GetValueOrDefault(cluster);
}
