using GitOpsOperator.Reconcile.Engine.Contract;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

public sealed class ReportModeRestartTests
{
    private static readonly DateTime RequestedAt = new(2020, 1, 2, 0, 0, 0, DateTimeKind.Utc);

    private readonly AlertmanagerDesired _desired = Desired("replicas: 2") with { RepositoryMode = DriftMode.Report };

    [Fact]
    public async Task Requested_restart_runs_and_does_not_recreate_a_deleted_Service()
    {
        var live = RequestRestart(await ReachedAsync(_desired)) with { ServiceHash = null };

        var plan = AlertmanagerForecast.ForecastPlan(_desired, live);

        Assert.Equal(["restart alertmanager-main-1", "restart alertmanager-main-0"], plan.Steps.Select(step => step.Sentence));
        Assert.Equal(PlanVerdict.ReportOnly, plan.Verdict);
    }

    [Fact]
    public async Task Requested_restart_waits_while_the_configuration_is_missing()
    {
        var live = RequestRestart(await ReachedAsync(_desired)).With(shard => shard with { ConfigurationDigest = null });

        Assert.Equal("report-only", AlertmanagerPlanner.Decide(_desired, live).Decision.Blocker?.Rule);
    }

    [Fact]
    public async Task Requested_restart_does_not_delete_the_only_copy_of_the_silences()
    {
        var desired = Desired("replicas: 1") with { RepositoryMode = DriftMode.Report };

        var decision = AlertmanagerPlanner.Decide(desired, RequestRestart(await ReachedAsync(desired))).Decision;

        Assert.Equal("report-only", decision.Blocker?.Rule);
    }

    private AlertmanagerLive RequestRestart(AlertmanagerLive live)
    {
        var requests = new RestartRequests(() => RestartRequests.AddAndDropExpired(null, live.Cluster, RequestedAt), TimeProvider.System);
        return ServersLive.MarkDueRestarts(
            live.WithAll(replica => replica with { CreatedAt = RequestedAt.AddDays(-1) }),
            _desired,
            requests
        );
    }
}
