using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.PullRequests.Changes;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Manifests;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using static GitOpsOperator.OperatorKit.Previews.PreviewManifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Reviews a bot's new rule while Prometheus fails every query.</summary>
public sealed class UnavailablePreviewTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly Proposal _proposal = new("main", "head", 1, [], [], 0, null);
    private MockPrometheus _mock = null!;

    public async ValueTask InitializeAsync() => _mock = await MockPrometheus.StartAsync();

    public ValueTask DisposeAsync() => _mock.DisposeAsync();

    [Theory]
    [InlineData(503, ExitCode.Error)]
    [InlineData(401, ExitCode.Changes)]
    public async Task Command_fails_only_for_a_temporary_cause(int status, ExitCode exitCode)
    {
        _mock.Status = () => status;

        Assert.Equal(exitCode, (await ReviewAsync(retries: null)).ExitCode);
    }

    [Fact]
    public async Task Failed_preview_is_retried_after_a_minute()
    {
        var retries = new RetryWindow();
        _mock.Status = () => 503;
        Assert.Equal(MergeAdvice.Wait, (await ReviewAsync(retries)).Advice);

        _mock.Status = () => 200;
        Assert.Equal(MergeAdvice.Wait, (await ReviewAsync(retries)).Advice);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(MergeAdvice.Merge, (await ReviewAsync(retries)).Advice);
    }

    private async Task<Review> ReviewAsync(RetryWindow? retries)
    {
        using var server = new PreviewedPrometheus(Prometheus(), [_mock.Address]);
        var manifest = Read<PrometheusManifest>(Prometheus() + Rules("alert: Down, expr: up == 0"));
        var plan = PlanForecast.CreateEmpty(manifest.Key, source: "", "head", noun: "pod") with { Verdict = PlanVerdict.Changes };
        var inputs = new PlanInputs
        {
            Baselines = new([]),
            Statuses = new(null),
            Objects = new(null),
            Windows = new(null),
            Links = [],
            Halts = new([]),
        };
        var changeSet = ChangeSet.FromDiagnostics([], []) with
        {
            Clusters = [new(new(manifest.Key, ManifestChangeKind.Changed, Fields: []), new(manifest, new("", "head"), inputs))],
            Planner = new((_, _, _) => Task.FromResult(new PlanDraft(plan, [])), (_, _) => null),
        };
        var settings = new AlertPreviewSettings(IsEnabled: true, server.Limits, RefreshInterval: TimeSpan.FromMinutes(10));
        var previewer = new AlertPreviewer([new PreviewDomain(server)], settings, TimeProvider.System, NullLogger<AlertPreviewer>.Instance);
        var options = new ReviewOptions("", OfflineReason: null, VerdictRule.FindPassingVerdicts([], "bot", isBot: true));
        return await new ReviewBuilder(previewer, registries: null, _time).BuildAsync(
            [changeSet],
            new(_proposal, HoldReason: null, Waves: []),
            options with
            {
                Retries = retries,
            },
            TestContext.Current.CancellationToken
        );
    }

    private sealed class PreviewDomain(IAlertSource source) : IClusterDomain, IAlertSource
    {
        public string Domain => "prometheus";

        public ViewAge? StaleView => null;

        public IReadOnlyDictionary<ClusterKey, ClusterOrigin> ManagedClusters => throw new NotSupportedException();

        public IReadOnlyDictionary<ClusterKey, ClusterOrigin> KnownOrigins => throw new NotSupportedException();

        public Task<AlertSourceState> ReadRulesAsync(
            ClusterManifest manifest,
            ManifestOverlay? objects,
            CancellationToken cancellationToken
        ) => source.ReadRulesAsync(manifest, objects, cancellationToken);

        public Task WaitSyncedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task<PlanDraft> PlanAsync(
            ClusterManifest manifest,
            ManifestRevision manifestRevision,
            CancellationToken cancellationToken
        ) => throw new NotSupportedException();

        public IClusterControl CreateControl(ClusterKey cluster, Action onChanged) => throw new NotSupportedException();

        public Task TakeOverAsync(ClusterKey cluster, ClusterOrigin origin, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
