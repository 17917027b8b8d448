using GitOpsOperator.Reconcile.Status.Health;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Planning;

public sealed class UnsavedSilenceTests
{
    private const string Volumes = "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";

    [Theory]
    [InlineData(1, ProblemState.Confirmed, true)]
    [InlineData(1, ProblemState.Dormant, true)]
    [InlineData(1, null, false)]
    [InlineData(2, ProblemState.Confirmed, false)]
    public async Task Only_replica_that_cannot_save_has_its_silences_copied(int replicas, ProblemState? failure, bool copies)
    {
        var desired = Desired($"replicas: {replicas}\n{Volumes}\nsecurityContext: {{fsGroup: 65534}}");
        var live = await ReachedAsync(Desired($"replicas: {replicas}\n{Volumes}"));
        var steps = new List<ServerStep>();

        Follow(
            desired,
            await (failure is { } state ? FailToSave(live, state) : live).SeenByAsync(desired, Base + "- name: added\n"),
            steps
        );

        Assert.Equal(copies, steps.OfType<AlertmanagerStep.RestartMember>().Any(restart => restart.SavesSilences));
        Assert.Equal(copies, steps.OfType<AlertmanagerStep.RestoreSilences>().Any());
    }

    [Theory]
    [InlineData("replicas: 0")]
    [InlineData("replicas: 2\nclusterLabel: other")]
    public async Task Change_that_leaves_no_peer_needs_an_approval(string spec)
    {
        var desired = Desired($"{spec}\n{Volumes}");
        var live = await (await ReachedAsync(Desired($"replicas: 2\n{Volumes}"))).SeenByAsync(desired);

        var stop = AlertmanagerForecast.ForecastPlan(desired, FailToSave(live)).Stop;

        Assert.Equal("silences-in-pod", stop?.Rule);
        Assert.Null(AlertmanagerForecast.ForecastPlan(Approving(desired, stop!), FailToSave(live)).Stop);
        Assert.Null(AlertmanagerForecast.ForecastPlan(desired, live).Stop);
    }

    private static AlertmanagerLive FailToSave(AlertmanagerLive live, ProblemState state = ProblemState.Confirmed)
    {
        HealthProblem problem = new("silences", "SilencesNotSaved", "it fails") { State = state };
        return live.WithAll(replica => replica with { Server = replica.Server! with { Health = [new(HealthCheck.Silences, [problem])] } });
    }
}
