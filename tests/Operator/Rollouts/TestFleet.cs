using System.Collections.Immutable;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>
/// Runs the rollout planner on numbered clusters. The first two waves are <c>canary</c> and <c>second</c>. The rollout record is serialized
/// and parsed on every pass. The first revision is <c>r0</c>, in which every manifest has <c>spec.version: old</c>.
/// </summary>
internal sealed class TestFleet
{
    public static readonly TimeSpan Soak = TimeSpan.FromMinutes(10);

    private static readonly ImmutableSortedDictionary<string, string> Empty = ImmutableSortedDictionary<string, string>.Empty;

    private readonly int _canaries;
    private readonly int _second;
    private readonly int? _prometheus;
    private readonly Dictionary<string, ImmutableSortedDictionary<string, string>[]> _history = [];
    private readonly Dictionary<string, Dictionary<ClusterKey, SourcedManifest>> _revisions = [];
    private readonly List<(string Revision, SourcedManifest Document)> _rejected = [];
    private readonly Dictionary<ClusterKey, ClusterManifest> _received;
    private readonly Dictionary<ClusterKey, ClusterReport?> _reports = [];
    private readonly ImmutableSortedDictionary<string, string>[] _files;
    private string _head = "";

    /// <param name="prometheus">The number of the only cluster that is not an etcd cluster, if any.</param>
    public TestFleet(int canaries, int second, int rest, int? prometheus = null)
    {
        (_canaries, _second, _prometheus) = (canaries, second, prometheus);
        _files = [.. Enumerable.Repeat(Empty.Add("spec.version", "old"), canaries + second + rest)];
        Commit();
        _received = _revisions[_head].ToDictionary(entry => entry.Key, entry => entry.Value.Manifest);
    }

    public string Record { get; set; } = "base r0";

    public DateTimeOffset Now { get; set; } = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    public int StopAfterFailures { get; set; } = 1;

    /// <summary>The concurrency limit of the first wave.</summary>
    public int AtOnce { get; set; }

    /// <summary>The clusters whose manifests are invalid from the next commit on.</summary>
    public HashSet<int> Invalid { get; } = [];

    /// <summary>The value of the approval annotation from the next commit on.</summary>
    public string Approvals { get; set; } = "";

    /// <summary>The clusters whose manifests have a tombstone annotation from the next commit on.</summary>
    public HashSet<int> Tombstones { get; } = [];

    /// <summary>Identifies the fields that only hold text, from the next commit on.</summary>
    public Predicate<string>? IsWording { get; init; }

    private Waves Waves =>
        new([CreateWave("canary", 0, _canaries, AtOnce), CreateWave("second", _canaries, _second, 0)], StopAfterFailures);

    public static ClusterKey Key(int number) => new("etcd", "default", $"c{number:00}");

    public static ClusterKey[] Keys(params int[] numbers) => [.. numbers.Select(Key)];

    /// <summary>Sets a field in the given manifests, or in all manifests if none is given. A null value removes the field.</summary>
    public TestFleet Set(string path, string? value, params int[] clusters)
    {
        foreach (var cluster in clusters.Length > 0 ? clusters : Enumerable.Range(0, _files.Length))
        {
            _files[cluster] = value is null ? _files[cluster].Remove(path) : _files[cluster].SetItem(path, value);
        }

        return this;
    }

    /// <summary>Commits the edited manifests without running the planner.</summary>
    public TestFleet Commit()
    {
        var previous = _revisions.GetValueOrDefault(_head);
        _head = $"r{_revisions.Count}";
        var documents = _revisions[_head] = [];
        _history[_head] = [.. _files];
        foreach (var (number, fields) in _files.Index())
        {
            var annotations = Empty.Add(ClusterManifest.ApprovalAnnotation, Approvals);
            annotations = Tombstones.Contains(number) ? annotations.Add(ClusterManifest.TombstoneAnnotation, "uid") : annotations;
            ClusterManifest document = new ToyManifest(GetKey(number), new($"{number}.yaml", 1, 1), "", Empty, annotations, 1)
            {
                Fields = fields,
            };
            document = IsWording is null ? document : new WordedManifest(document, IsWording) { Fields = fields };
            var before = previous?.GetValueOrDefault(document.Key);
            var sourced = new SourcedManifest(document, before?.Manifest.Fields == fields ? before.ManifestRevision : new("test", _head));
            if (Invalid.Contains(number))
            {
                _rejected.Add((_head, sourced));
            }
            else
            {
                documents[document.Key] = sourced;
            }
        }

        return this;
    }

    /// <summary>Makes the manifests of all revisions valid without a commit, as a change to the operator's policy does.</summary>
    public TestFleet RelaxPolicy()
    {
        Invalid.Clear();
        _rejected.ForEach(rejected => _revisions[rejected.Revision][rejected.Document.Cluster] = rejected.Document);
        return this;
    }

    /// <summary>Commits a version for the given clusters, or for all clusters if none is given, and runs the planner.</summary>
    public RolloutPlan Push(string version, params int[] clusters) => Set("spec.version", version, clusters).Commit().Pass();

    /// <summary>Runs the planner. The clusters that start a change have no report until they are healed or fail.</summary>
    public RolloutPlan Pass()
    {
        var documents = _revisions[_head];
        var keys = Enumerable.Range(0, _files.Length).Select(GetKey).ToList();
        var unusable = keys.Except(documents.Keys).ToList();
        var target = new RolloutTarget(
            _head,
            documents.Values,
            unusable,
            unusable.Count == 0,
            revision => _revisions.GetValueOrDefault(revision, []),
            manifest => manifest.DiffersFrom(_received[manifest.Key]),
            (key, _, since) => _history[since][keys.IndexOf(key)] != _history[_head][keys.IndexOf(key)]
        );
        var plan = RolloutPlanner.Decide(CreateInput(target));
        Record = RolloutRecord.Write(plan.Rollout);
        foreach (var cluster in plan.StartingClusters)
        {
            _reports[cluster] = null;
        }

        foreach (var (cluster, sourced) in documents.ExceptBy(plan.Holds.Keys, entry => entry.Key))
        {
            _received[cluster] = sourced.Manifest;
        }

        return plan;
    }

    /// <summary>Reviews a pull request that contains the uncommitted edits and the <see cref="Invalid"/> manifests.</summary>
    public Task<RolloutForecast> ReviewAsync()
    {
        var changes =
            from file in _files.Index()
            let document = _revisions[_head][GetKey(file.Index)].Manifest
            let annotations = document.Annotations.SetItem(ClusterManifest.ApprovalAnnotation, Approvals)
            where document.Fields != file.Item || annotations != document.Annotations
            let edited = document with
            {
                Fields = file.Item,
                Annotations = annotations,
            }
            select new ProposedChange(document.Key, "", ManifestChangeKind.Changed, [], edited);
        var proposal = new Proposal(_head, "head", _files.Length, [.. changes], [], 0, null)
        {
            InvalidClusters = [.. Invalid.Select(GetKey)],
        };
        var reviewer = new WaveReviewer(
            Waves,
            revision => _revisions[revision].ToDictionary(entry => entry.Key, entry => entry.Value.Manifest),
            new((target, _) => Task.FromResult(CreateInput(target)), _ => false)
        );
        return reviewer.ForecastRolloutAsync(proposal, canUseLiveState: true, TestContext.Current.CancellationToken);
    }

    /// <summary>Lets the given clusters become healthy. If none is given, all clusters that have no report do.</summary>
    public void Heal(params int[] clusters)
    {
        foreach (var cluster in clusters.Length > 0 ? Keys(clusters) : [.. _reports.Keys.Where(cluster => _reports[cluster] is null)])
        {
            _reports[cluster] = RolloutReports.Healthy(cluster, Now);
        }
    }

    public void Fail(int cluster) => _reports[Key(cluster)] = RolloutReports.Failed(Key(cluster), Now);

    /// <summary>Sets a report without members, with the given phase and blocker.</summary>
    public void Report(int cluster, ClusterPhase phase, Blocker? blocker = null) =>
        _reports[Key(cluster)] = RolloutReports.Healthy(Key(cluster), Now) with { Phase = phase, Blocker = blocker, BlockedSince = Now };

    /// <summary>Reports that a cluster has converged without the given selected resources.</summary>
    public void Skip(int cluster, params string[] names) =>
        _reports[Key(cluster)] = RolloutReports.Healthy(Key(cluster), Now) with
        {
            Skipped = [.. names.Select(name => SkippedResource.Create("a.yaml:1", $"ServiceMonitor a/{name}", "unknown scrape class"))],
        };

    /// <summary>Sets the health results in a cluster's report, and keeps the time at which the cluster converged.</summary>
    public void SetHealth(int cluster, params HealthResult[] results) =>
        _reports[Key(cluster)] = _reports[Key(cluster)]! with { Health = [.. results] };

    public void AddCondition(int cluster, Condition condition) =>
        _reports[Key(cluster)] = _reports[Key(cluster)]! with { Conditions = _reports[Key(cluster)]!.Conditions.Add(condition) };

    public ClusterManifest GetManifest(int cluster) => _revisions[_head][Key(cluster)].Manifest;

    public void ForgetReport(int cluster) => _reports[Key(cluster)] = null;

    /// <summary>Lets the started clusters become healthy and their soak time pass, and runs the planner.</summary>
    public RolloutPlan CompleteWave()
    {
        Heal();
        Now += Soak;
        return Pass();
    }

    private RolloutInput CreateInput(RolloutTarget target) =>
        new(Waves, RolloutRecord.Read(Record), target, key => _reports.GetValueOrDefault(key), Now);

    private ClusterKey GetKey(int number) => number == _prometheus ? new("prometheus", "default", Key(number).Name) : Key(number);

    private Wave CreateWave(string name, int first, int count, int atOnce) =>
        new(name, null, [.. Enumerable.Range(first, count).Select(number => $"{GetKey(number)}")], Soak, atOnce);

    private sealed record WordedManifest(ClusterManifest Plain, Predicate<string> Matches)
        : ClusterManifest(Plain.Key, Plain.Location, Plain.BlobId, Plain.Labels, Plain.Annotations)
    {
        public override bool IsWording(string path) => Matches(path);
    }
}
