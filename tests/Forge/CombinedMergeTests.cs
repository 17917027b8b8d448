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
    private string _lostAlert = "Down";
    private string? _failure;
    private Func<IReadOnlyList<PreviewedCluster>, bool> _losesAlert = _ => true;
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
        Assert.Null(await DecideAsync(CreateCheck(), running: null, Read("c")));
    }

    [Theory, InlineData("a b c"), InlineData(null)]
    public async Task Direct_push_releases_a_hold_only_if_it_restores_the_alert(string? running)
    {
        await DecideAsync(CreateCheck(), "a b c", Read("c"));

        Assert.NotNull(await DecideAsync(CreateCheck(), running, Read("c d")));
        _losesAlert = _ => false;
        Assert.Null(await DecideAsync(CreateCheck(), running, Read("c d e")));
    }

    [Fact]
    public async Task Loss_that_only_a_direct_push_causes_does_not_extend_a_hold()
    {
        var check = CreateCheck();
        await DecideAsync(check, "a b c", Read("c"));
        _lostAlert = "Other";

        Assert.Null(await DecideAsync(check, "a b c", Read("c d")));
    }

    [Theory, InlineData("timeout"), InlineData(null)]
    public async Task Inconclusive_analysis_keeps_a_hold_until_the_next_one(string? failure)
    {
        var check = CreateCheck();
        await DecideAsync(check, "a b c", Read("c"));
        (_failure, _resultKind, _losesAlert) = (failure, AlertLossKind.Undecided, _ => failure is null);

        Assert.NotNull(await DecideAsync(check, "a b c", Read("c d")));
        (_failure, _losesAlert) = (null, _ => false);
        Assert.Null(await DecideAsync(check, "a b c", Read("c d")));
    }

    [Fact]
    public async Task Revert_releases_a_hold_without_an_analysis()
    {
        var check = CreateCheck();
        await DecideAsync(check, "a b c", Read("c"));
        _failure = "timeout";

        Assert.Null(await DecideAsync(check, "a b c", Read("a b c")));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Merge_is_analyzed_unless_its_review_saw_the_other_server(bool wasSeen)
    {
        Publish(3, ReadRouter("old"), ReadRouter("new"), otherServer: Read(wasSeen ? "b c" : "a b c"));

        var held = await ListHeldAsync(CreateCheck(), [Read("b c"), ReadRouter("old")], [Read("b c"), ReadRouter("new")]);

        Assert.Equal(wasSeen ? [] : ["alertmanager"], held);
        Assert.Equal(wasSeen ? 0 : 1, _previewCount);
    }

    [Fact]
    public async Task Simultaneous_merges_of_two_servers_hold_one_until_either_is_reverted()
    {
        var check = CreateCheck();
        Publish(3, ReadRouter("old"), ReadRouter("new"), otherServer: Read("a b c"));
        _losesAlert = servers => Uses(servers, Read("b c")) && Uses(servers, ReadRouter("new"));

        var held = await ListHeldAsync(check, [Read("a b c"), ReadRouter("old")], [ReadRouter("new"), Read("b c")]);

        Assert.Equal(["alertmanager"], held);
        Assert.Empty(await ListHeldAsync(check, [Read("b c"), ReadRouter("old")], [ReadRouter("new"), Read("a b c")]));
    }

    [Fact]
    public async Task Server_is_held_if_it_needs_the_held_change_of_another()
    {
        Publish(3, ReadRouter("old"), ReadRouter("new"), otherServer: Read("b c"));
        _losesAlert = servers =>
            servers.Single(server => server.MayChange).Key == Read("").Key
            || (Uses(servers, Read("a b c")) && Uses(servers, ReadRouter("new")));

        var held = await ListHeldAsync(CreateCheck(), [Read("a b c"), ReadRouter("old")], [ReadRouter("new"), Read("c")]);

        Assert.Equal(["alertmanager", "prometheus"], held);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Invalid_manifest_of_either_server_does_not_release_a_hold(bool isRouterInvalid)
    {
        var check = CreateCheck();
        Publish(3, ReadRouter("old"), ReadRouter("new"), otherServer: Read("a b c"));
        _losesAlert = servers => Uses(servers, Read("b c")) && Uses(servers, ReadRouter("new"));
        ClusterManifest[] running = [Read("b c"), ReadRouter("old")];
        await ListHeldAsync(check, running, [Read("b c"), ReadRouter("new")]);
        _plans.RemovePlans(3);

        var held = await ListHeldAsync(check, running, [isRouterInvalid ? Read("b c") : ReadRouter("new")]);

        Assert.Equal(isRouterInvalid ? [] : ["alertmanager"], held);
        Assert.Equal(["alertmanager"], await ListHeldAsync(check, running, [Read("b c"), ReadRouter("new")]));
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
            (servers, _) =>
            {
                _previewCount++;
                var preview = _losesAlert(servers) ? CreatePreview(_lostAlert, _resultKind) : AlertPreview.Empty;
                return Task.FromResult(preview with { Failure = _failure });
            },
            _ => Task.FromResult(_record),
            (text, _) => Task.FromResult(_record = text)
        );

    private static async Task<Blocker?> DecideAsync(CombinedMergeCheck check, string? running, ClusterManifest merged)
    {
        var holds = await check.DecideHoldsAsync(
            [merged],
            [merged.Key],
            _ => running is null ? null : Read(running),
            TestContext.Current.CancellationToken
        );
        return holds.GetValueOrDefault(merged.Key);
    }

    private static async Task<string[]> ListHeldAsync(CombinedMergeCheck check, ClusterManifest[] running, ClusterManifest[] merged)
    {
        var holds = await check.DecideHoldsAsync(
            merged,
            running.Select(manifest => manifest.Key),
            key => running.Single(manifest => manifest.Key == key),
            TestContext.Current.CancellationToken
        );
        return [.. holds.Keys.Select(key => key.Domain).Order(StringComparer.Ordinal)];
    }

    private static bool Uses(IReadOnlyList<PreviewedCluster> servers, ClusterManifest manifest) =>
        servers.Any(server => server.Key == manifest.Key && !server.Manifest.DiffersFrom(manifest));

    private void Publish(int number, string before, string after, AlertPreview? alerts = null) =>
        Publish(number, Read(before), Read(after), ReadRouter("old"), alerts);

    private void Publish(
        int number,
        ClusterManifest before,
        ClusterManifest after,
        ClusterManifest otherServer,
        AlertPreview? alerts = null
    )
    {
        var cluster = new ClusterReview(after.Key, ManifestChangeKind.Changed, FieldChange.Compare(before.Fields, after.Fields));
        var plan = new ReviewedPlan($"pull request {number}", true, null, false, 0, 0, 0, 0);
        _plans.SetPlans(number, [(after, plan)], ReviewedPlans.ComputeDigests([after, otherServer]));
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
        return Parse(string.Join("\n---\n", resources.Prepend(server)));
    }

    private static ClusterManifest ReadRouter(string configSecret) =>
        Parse(
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main}
            spec: {configSecret: {{configSecret}} }
            """
        );

    private static ClusterManifest Parse(string text) =>
        Assert.Single(
            new ManifestReader(Modules.AllKinds).Read([new("main.yaml", "b10b", System.Text.Encoding.UTF8.GetBytes(text))]).Manifests
        );
}
