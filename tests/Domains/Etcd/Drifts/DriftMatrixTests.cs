using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;
using GitOpsOperator.Domains.Etcd.Tests.Simulation;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Domains.Etcd.Tests.Drifts;

/// <summary>
/// Edits or deletes every object that a converged cluster owns. Each edit must be reported, must count as corrected only when no object or
/// running pod has it, and must end in a converged cluster or a blocker.
/// </summary>
[Tier(Tier.Long)]
public sealed class DriftMatrixTests
{
    private static readonly string[] States = ["converged", "report", "suspended", "no quorum", "rollout", "pod recreated"];
    private static readonly string[] Operations =
    [
        .. Enum.GetNames<EditOperation>(),
        "Delete",
        "Delete Pod",
        "Delete PersistentVolumeClaim",
    ];

    public static IEnumerable<TheoryDataRow<string, string, int>> Cases =>
        (
            from state in States
            from operation in Operations
            from members in Enumerable.Range(1, 3)
            where state != "pod recreated" || Enum.IsDefined(typeof(EditOperation), operation)
            select (state, operation, members)
        )
            .SampleCovering(row => (row.state, row.operation), row => row.members)
            .Select(row => new TheoryDataRow<string, string, int>(row.state, row.operation, row.members));

    [Fact]
    [Tier(Tier.Long)]
    public void Pod_from_an_edited_template_is_restarted() => Edit_stays_reported_until_it_is_undone("pod recreated", "Change", 1);

    [Theory]
    [MemberData(nameof(Cases))]
    public void Edit_stays_reported_until_it_is_undone(string state, string operation, int members)
    {
        using var run = new MatrixRun();
        run.Enter(state);
        var targets = run.Edit(operation, members);
        if (state == "pod recreated")
        {
            run.RecreatePods(members);
        }

        run.AssertReported(targets, mayBeUnchecked: state is "no quorum" or "rollout" || operation == "Delete Pod");
        run.AssertRecovers(mayBeBlocked: state is "no quorum" or "rollout" && operation == "Delete PersistentVolumeClaim");
    }

    private sealed class MatrixRun : IDisposable
    {
        private readonly ClusterScenario _cluster = new("new");
        private readonly HashSet<string> _reported = [];
        private readonly HashSet<string> _unchecked = [];
        private readonly IKubernetes _client;
        private readonly RawObjects _objects;
        private MatrixEdit[] _edits = [];
        private int _correctedCount;

        public MatrixRun()
        {
            Day.IsPredictable = false;
            Day.Kubernetes.ReportsRevisions = true;
            Day.Kubernetes.HasNetworkPolicies = true;
            Day.Restart();
            _client = new SimulatedApi(Day.Kubernetes.Store, Day.Time, _ => { }, _ => { }).Connect();
            _objects = new(_client, SimulatedKubernetes.Namespace);
            _cluster.Run(new("{size: 3, tls: {}, backup: null}"));
            _cluster.AfterEachSecond = CheckReport;
        }

        private SimulatedScenario Day => _cluster.Day;

        public void Dispose()
        {
            _client.Dispose();
            _cluster.Dispose();
        }

        public void Enter(string state)
        {
            _cluster.Commit(
                new(
                    state switch
                    {
                        "report" => "{mode: report}",
                        "suspended" or "pod recreated" => "{suspend: true}",
                        "rollout" => "{resources: {requests: {cpu: 200m}}}",
                        _ => "{}",
                    }
                )
            );
            foreach (var node in SimulatedKubernetes.NodeNames.Take(state == "no quorum" ? 2 : 0))
            {
                Day.Happen($"{node} fails", () => Day.Kubernetes.NodeDown(node));
            }

            _cluster.Pass(seconds: 6);
        }

        /// <summary>The operator cannot restore its CA, and its record is not derived from Git. Other tests cover their loss.</summary>
        public string[] Edit(string operation, int members)
        {
            string[] scope = ["", .. Enumerable.Range(0, members).Select(Day.Names.GetMemberName)];
            string[] excluded = [$"ConfigMap/{Day.Names.Record}", $"Secret/{Day.Names.Authority}"];
            var items = ListOwned()
                .Where(item => scope.Contains($"{item["metadata"]!["labels"]![ObjectLabels.Member]}"))
                .ExceptBy(excluded, RawObjects.FormatTarget)
                .ToArray();
            if (Enum.TryParse<EditOperation>(operation, out var fieldOperation))
            {
                _edits = [.. items.SelectMany(item => MatrixEdit.Create(item, fieldOperation))];
                Run(operation, _edits.Select(_objects.ApplyAsync));
                return [.. _edits.Select(edit => edit.Target)];
            }

            string[] deleted =
            [
                .. items
                    .Where(item => operation == Operations.FirstOrDefault(name => name == $"Delete {item["kind"]}", "Delete"))
                    .Select(RawObjects.FormatTarget),
            ];
            Run(operation, deleted.Select(_objects.DeleteAsync));
            return deleted;
        }

        public void RecreatePods(int members)
        {
            _cluster.Pass(seconds: 1);
            Run(
                "pods are deleted",
                Enumerable.Range(0, members).Select(index => _objects.DeleteAsync($"Pod/{Day.Names.GetPodName(index)}"))
            );
            _cluster.Pass(seconds: 12);
        }

        public void AssertReported(string[] targets, bool mayBeUnchecked)
        {
            _cluster.Pass(seconds: 8);
            Assert.NotEmpty(targets);
            var missed = targets.Except(_reported).Except(mayBeUnchecked ? _unchecked : []).ToArray();
            Assert.True(missed.Length == 0, $"not reported: {string.Join(", ", missed)}\n{Day.Transcript}");
        }

        public void AssertRecovers(bool mayBeBlocked)
        {
            _cluster.Commit(new("{mode: correct, suspend: false}"));
            Day.Happen("all nodes run", () => Day.Kubernetes.Down.ToList().ForEach(Day.Kubernetes.NodeUp));
            for (var round = 0; round < 100 && !IsRecovered() && Day.Broken is null; round++)
            {
                var open = Day.Report!.Drifts.Where(entry => entry.IsOpen);
                Run("the report's advice is followed", open.Select(entry => _objects.FollowAdviceAsync(entry.Fact.Target, entry.Action)));
                _cluster.Pass(seconds: 4);
            }

            Assert.True(Day.Broken is null, Day.Broken);
            Assert.True(
                IsRecovered() || (mayBeBlocked && Day.Report!.Blocker is not null),
                $"{string.Join('\n', Day.Report!.Drifts)}\n{Day.Transcript}"
            );
            AssertUndone(_edits);
        }

        private bool IsRecovered() => Day.HasConverged && Day.Report!.CountDrift() == 0;

        private void CheckReport()
        {
            var entries = Day.Report!.Drifts;
            _reported.UnionWith(entries.Where(entry => entry.Fact.IsDrift).Select(entry => entry.Fact.Target));
            _unchecked.UnionWith(entries.Where(entry => entry.Fact.IsNotChecked).Select(entry => entry.Fact.Target));

            // A commit clears the earlier entries. Afterward, only the pod's entry reports an edit that its template no longer has.
            var openEntries = entries.Where(entry => entry.IsOpen).ToList();
            var resolvedTargets = entries.Where(entry => entry.ResolvedAt is not null).Select(entry => entry.Fact.Target);
            var reportedThroughPods = openEntries.Select(entry => entry.Fact.Workload).OfType<string>().Except(resolvedTargets);
            var corrected = _reported.Except(openEntries.Select(entry => entry.Fact.Target)).Except(reportedThroughPods).ToHashSet();
            if (corrected.Count != _correctedCount)
            {
                _correctedCount = corrected.Count;
                AssertUndone(_edits.Where(edit => corrected.Contains(edit.Target)));
            }
        }

        private void AssertUndone(IEnumerable<MatrixEdit> edits)
        {
            var running = ListOwned().FindAll(item => item["metadata"]!["deletionTimestamp"] is null);
            var remaining = edits.Where(edit => running.Exists(edit.IsPresentIn)).Select(edit => $"{edit.Target} {edit.Path}").ToArray();
            Assert.True(remaining.Length == 0, $"corrected, but still present: {string.Join(", ", remaining)}\n{Day.Transcript}");
        }

        // The simulated API server completes each request synchronously.
        private List<JsonNode> ListOwned() => _objects.ListOwnedAsync().GetAwaiter().GetResult();

        private void Run(string description, IEnumerable<Task> requests)
        {
            Day.Happen(description, () => Task.WhenAll(requests).GetAwaiter().GetResult());
            Day.Pump();
        }
    }
}
