using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace GitOpsOperator.Operator.Outputs.Http;

internal sealed class LiveStateCheck(OperatorState state) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(
            state.IsLiveStateKnown
                ? HealthCheckResult.Healthy()
                : HealthCheckResult.Unhealthy("waiting to load the live state from the API server")
        );
}

/// <summary>
/// Reports whether this replica is active or on standby. Both roles count as ready, because a standby can take over when needed. The check
/// fails until this replica is active or has detected another active replica, so that a Deployment rollout cannot finish without a leader.
/// </summary>
internal sealed class LeadershipCheck(OperatorState state) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(CheckLeadership());

    private HealthCheckResult CheckLeadership()
    {
        if (state.Leadership.IsLeader)
        {
            return HealthCheckResult.Healthy(state.StopReason is { } reason ? $"active, but not making changes: {reason}" : "active");
        }

        return state.Leadership.HasSeenLeader
            ? HealthCheckResult.Healthy("standby: another replica is active")
            : HealthCheckResult.Unhealthy("waiting for a replica to become the leader");
    }
}

/// <summary>
/// Checks that the active replica has tried to poll the repository. The check passes even if the repository is unreachable, so that the
/// operator remains ready for the other repositories. The error appears in the repository's status instead.
/// </summary>
internal sealed class RepositoryCheck(OperatorState state, string repository) : IHealthCheck
{
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(CheckRepository());

    private HealthCheckResult CheckRepository()
    {
        if (!state.Leadership.IsLeader)
        {
            return HealthCheckResult.Healthy("the active replica polls this repository");
        }

        var snapshot = state.Repositories[repository];
        if (!snapshot.IsPolled)
        {
            return HealthCheckResult.Unhealthy("has not been polled yet");
        }

        return HealthCheckResult.Healthy(snapshot.Report.Error is null ? null : "sync failed. See the web UI or the log for the cause");
    }
}
