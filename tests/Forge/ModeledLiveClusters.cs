using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Domains.Etcd.Planning.Forecasting;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Engine.Contract;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Simulates clusters with the planner's model. Plans come from the real planner, and the test sets the reports.</summary>
internal sealed class ModeledLiveClusters : ILiveClusters
{
    /// <summary>The fault checks use a stopped clock, so that the states they explore do not depend on the machine's load.</summary>
    private readonly FaultChecks _faults = new(new FakeTimeProvider());

    public Dictionary<ClusterKey, EtcdLive> Live { get; } = [];

    public Dictionary<ClusterKey, ClusterReport> Reports { get; } = [];

    public string? AppliedRevision { get; set; }

    public PlanInput<RecordedClusterStatuses> Statuses { get; set; } = new(RecordedClusterStatuses.None);

    public PlanInput<string[]> Halts { get; set; } = new([]);

    /// <summary>Simulates the engine's checks against Kubernetes.</summary>
    public Func<ClusterManifest, PlanForecast, PlanForecast> Amend { get; set; } = (_, plan) => plan;

    public string? HeldAt { get; set; }

    public IOException? RecordsFailure { get; set; }

    public Task<PlanInput<string>> ReadAdmittedRevisionAsync(CancellationToken cancellationToken) =>
        RecordsFailure is null ? Task.FromResult(new PlanInput<string>(HeldAt)) : throw RecordsFailure;

    /// <summary>Called before each plan.</summary>
    public Action BeforePlan { get; set; } = () => { };

    public ImmutableArray<DriftFact> Drift { get; set; } = [];

    public ImmutableArray<string> NewImages { get; set; } = [];

    public HashSet<ClusterKey> NeverCreated { get; } = [];

    public bool MayHaveExisted(ClusterKey cluster) => !NeverCreated.Contains(cluster);

    public int Plans { get; private set; }

    /// <summary>The source of the most recently planned manifest.</summary>
    public ManifestRevision? Source { get; private set; }

    public Task<PlanDraft> PlanAsync(ClusterManifest manifest, ManifestRevision manifestRevision, CancellationToken cancellationToken)
    {
        Plans++;
        Source = manifestRevision;
        BeforePlan();
        var live = Live.GetValueOrDefault(manifest.Key, EtcdTestStates.Nothing with { Cluster = manifest.Key });
        if (manifestRevision.ChecksOnlyRestrictions)
        {
            var idle = new PlanForecast(manifest.Key, "", "", [], [], default, [], PlanVerdict.NothingToDo, Stop: null) { Noun = "pod" };
            return Task.FromResult(new PlanDraft(idle, [new() { Effects = Amend(manifest, idle).ChangeEffects }]));
        }

        var desired = EtcdDomain.CreateDesired(new OwnerId("default"), (EtcdClusterManifest)manifest, manifestRevision);
        var plan = _faults.AddFaultAnalysis(
            desired,
            live,
            EtcdForecast.ComputePlan(desired, live, EtcdTestStates.Hashes),
            EtcdTestStates.Hashes
        );
        var revert = EtcdForecast.ComputeRevert(desired, live, (EtcdLive)plan.End!, EtcdTestStates.Hashes);
        VerdictAgreement.Check(plan);
        var drifts = Drift.Select(fact => new DriftEntry(fact, DateTimeOffset.UnixEpoch, ResolvedAt: null, fact.Action, When: null));
        ImmutableArray<PlanFindings> findings = [PlanFindings.FromRevert(plan, revert), new() { NewImages = NewImages }];
        return Task.FromResult(
            new PlanDraft(Amend(manifest, plan) with { Skipped = Skipped(manifest) }, findings) { Drifts = [.. drifts] }
        );
    }

    /// <summary>The clusters that belong to another repository, each with the message that explains the conflict.</summary>
    public Dictionary<ClusterKey, string> Others { get; } = [];

    public IReadOnlyDictionary<ClusterKey, string> FindOwnedByOthers(IEnumerable<ClusterManifest> manifests) =>
        Others.Where(other => manifests.Any(manifest => manifest.Key == other.Key)).ToDictionary();

    /// <summary>The clusters that another shard manages.</summary>
    public HashSet<ClusterKey> OfOtherShards { get; } = [];

    public bool BelongsToAnotherShard(ClusterKey cluster) => OfOtherShards.Contains(cluster);

    /// <summary>Returns the invalid selected resources that a cluster would skip if the manifest were applied.</summary>
    public Func<ClusterManifest, ImmutableArray<SkippedResource>> Skipped { get; set; } = _ => [];

    public ClusterReport? FindReport(ClusterKey cluster) => Reports.GetValueOrDefault(cluster);

    /// <summary>The desired state that each cluster currently uses.</summary>
    public Dictionary<ClusterKey, EtcdDesired> Desired { get; } = [];

    public PlanForecast? FindCurrentPlan(ClusterKey cluster) =>
        Desired.TryGetValue(cluster, out var desired) ? EtcdForecast.ComputePlan(desired, Live[cluster], EtcdTestStates.Hashes) : null;
}
