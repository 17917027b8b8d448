using GitOpsOperator.Operator.State;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <summary>What is in the clusters is known.</summary>
internal sealed class LiveStateCheck(OperatorState state) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(
            state.IsLiveStateKnown
                ? HealthCheckResult.Healthy()
                : HealthCheckResult.Unhealthy("the API server has not answered yet with what is there")
        );
}

/// <summary>
/// Says whether this replica is the active one. Both are ready: a standby takes over when it has to. Before any was seen to be active
/// none is, so that a rollout has not ended while nobody does the work.
/// </summary>
internal sealed class LeadershipCheck(OperatorState state) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Check());

    private HealthCheckResult Check()
    {
        if (state.Leadership.IsLeader)
        {
            return HealthCheckResult.Healthy(state.StoppedBecause is { } stopped ? $"active, and changes nothing: {stopped}" : "active");
        }

        return state.Leadership.WasAnySeen
            ? HealthCheckResult.Healthy("standby: another replica is active")
            : HealthCheckResult.Unhealthy("no replica was seen to be active yet");
    }
}

/// <summary>
/// The active replica has polled the repository. One that cannot be reached is reported elsewhere: it does not make the operator unready
/// for all others.
/// </summary>
internal sealed class RepositoryCheck(OperatorState state, string repository) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(Check());

    private HealthCheckResult Check()
    {
        if (!state.Leadership.IsLeader)
        {
            return HealthCheckResult.Healthy("polled by the active replica");
        }

        return state.Repositories[repository] is { IsPolled: true } polled
            ? HealthCheckResult.Healthy(polled.Report.Error is null ? null : "cannot be followed now; the page and the log say why")
            : HealthCheckResult.Unhealthy("has not been polled yet");
    }
}
