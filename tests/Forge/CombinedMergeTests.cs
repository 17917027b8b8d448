using GitOpsOperator.Operator;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Preview;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Forge.Tests;

/// <summary>A Prometheus starts with the monitors a, b and c. Pull request 1 removes a, and pull request 2 removes b.</summary>
public sealed class CombinedMergeTests
{
    private readonly ReviewedPlans _plans = new();
    private AlertLossKind _resultKind = AlertLossKind.Outage;
    private int _previewCount;
    private string? _record;

    public CombinedMergeTests()
    {
        Publish(1, "a b c", "b c");
        Publish(2, "a b c", "a c");
    }

    [Theory]
    [InlineData("a b c", "c", true)]
    [InlineData("b c", "c", true)]
    [InlineData("a b c", "b c", false)]
    [InlineData("a b c", "a b", false)]
    [InlineData("a b c", "", false)]
    [InlineData("c", "c", false)]
    public async Task Only_an_unseen_result_of_reviewed_pull_requests_is_analyzed(string running, string merged, bool isHeld)
    {
        var hold = await DecideAsync(CreateCheck(), running, Read(merged));

        Assert.Equal((isHeld, isHeld ? 1 : 0), (hold is not null, _previewCount));
    }

    [Theory]
    [InlineData(AlertLossKind.Undecided)]
    [InlineData(AlertLossKind.AtRisk)]
    public async Task Uncertain_loss_holds_nothing(AlertLossKind kind)
    {
        _resultKind = kind;

        Assert.Null(await DecideAsync(CreateCheck(), "a b c", Read("c")));
        Assert.Null(_record);
    }

    [Theory]
    [InlineData("Down", AlertLossKind.Outage, false)]
    [InlineData("Down", AlertLossKind.AtRisk, true)]
    [InlineData("Down", AlertLossKind.Undecided, true)]
    [InlineData("Other", AlertLossKind.Outage, true)]
    public async Task Loss_that_a_review_named_holds_nothing(string alert, AlertLossKind kind, bool isHeld)
    {
        Publish(2, "a b c", "a c", CreatePreview(alert, kind));

        Assert.Equal(isHeld, await DecideAsync(CreateCheck(), "a b c", Read("c")) is not null);
    }

    [Fact]
    public async Task Hold_survives_a_restart_until_it_is_approved()
    {
        var hold = await DecideAsync(CreateCheck(), "a b c", Read("c"));
        _plans.RemovePlans(1);
        _plans.RemovePlans(2);
        var restartedCheck = CreateCheck();

        Assert.Contains("Down can no longer fire", hold?.Reason, StringComparison.Ordinal);
        Assert.Equal(hold, await DecideAsync(restartedCheck, running: null, Read("c")));
        Assert.Null(await DecideAsync(restartedCheck, running: null, Read("c", HealthApproval.ComputeDigest(Read("c")))));
        Assert.Equal("{}", _record);
    }

    [Fact]
    public async Task Unrelated_pull_request_does_not_release_a_hold()
    {
        var check = CreateCheck();
        await DecideAsync(check, "a b c", Read("c"));
        Publish(3, "c", "c d");

        Assert.NotNull(await DecideAsync(check, "a b c", Read("c d")));
    }

    [Theory]
    [InlineData(AlertLossKind.Outage, "Down")]
    [InlineData(AlertLossKind.AtRisk, "Down")]
    [InlineData(AlertLossKind.Undecided, null)]
    public void Reviewed_plan_records_the_named_losses(AlertLossKind kind, string? expected)
    {
        Assert.Equal(expected, PlanReview.ListLostAlerts(CreatePreview("Down", kind), Read("").Key)?.Single());
        Assert.Null(PlanReview.ListLostAlerts(CreatePreview("Down", kind), new("prometheus", "default", "other")));
    }

    private CombinedMergeCheck CreateCheck() =>
        new(
            _plans,
            (_, _) =>
            {
                _previewCount++;
                return Task.FromResult(CreatePreview("Down", _resultKind));
            },
            _ => Task.FromResult(_record),
            (text, _) => Task.FromResult(_record = text)
        );

    private static async Task<Blocker?> DecideAsync(CombinedMergeCheck check, string? running, ClusterManifest merged)
    {
        var holds = await check.DecideHoldsAsync(
            [merged],
            _ => running is null ? null : Read(running),
            TestContext.Current.CancellationToken
        );
        return holds.GetValueOrDefault(merged.Key);
    }

    private void Publish(int number, string before, string after, AlertPreview? alerts = null)
    {
        var manifest = Read(after);
        var cluster = new ClusterReview(
            manifest.Key,
            ManifestChangeKind.Changed,
            FieldChange.Compare(Read(before).Fields, manifest.Fields)
        );
        _plans.SetPlans(number, [(manifest, new($"pull request {number}", true, null, false, 0, 0, 0, 0))]);
        _plans.SetReview(
            number,
            new()
            {
                Head = "",
                TotalClusterCount = 1,
                Clusters = [cluster],
                Alerts = alerts ?? AlertPreview.Empty,
            }
        );
    }

    private static AlertPreview CreatePreview(string alert, AlertLossKind kind) =>
        AlertPreview.Empty with
        {
            Losses = [new(kind, "can no longer fire", "no targets") { Cluster = Read("").Key, Alert = alert }],
        };

    private static ClusterManifest Read(string monitors, string? approval = null)
    {
        var annotations = approval is null ? "" : $", annotations: {{gitops-operator.dev/approve: '{approval}'}}";
        var server = $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main{{annotations}} }
            spec: {serviceMonitorSelector: {} }
            """;
        var resources = monitors
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(name =>
                $$"""
                    apiVersion: monitoring.coreos.com/v1
                    kind: ServiceMonitor
                    metadata: {name: {{name}} }
                    spec: {selector: {}, endpoints: [{port: web}]}
                    """
            );
        var text = string.Join("\n---\n", resources.Prepend(server));
        return Assert.Single(
            new ManifestReader(Modules.AllKinds).Read([new("main.yaml", "b10b", System.Text.Encoding.UTF8.GetBytes(text))]).Manifests
        );
    }
}
