using GitOpsOperator.Operator.Applied;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Requests;
using Quartz;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Acquires the Lease after the live state has been loaded, and then runs the scheduled jobs. If leadership is lost, the process exits and
/// Kubernetes restarts it.
/// </summary>
internal sealed partial class LeaderService(
    StartReport startReport,
    BackgroundWork backgroundWork,
    HttpEndpoint http,
    LeaseElections elections,
    BudgetStart budgets,
    ISchedulerFactory schedulers,
    ClusterSupervisor clusterSupervisor,
    ReconcileRequests reconcileRequests,
    RolloutWaker rolloutWaker,
    OrphanRenewal orphanRenewal,
    BackedUpClusters backedUpClusters,
    AppliedObjectFollower appliedObjects,
    IHostApplicationLifetime lifetime,
    ILogger<LeaderService> logger
) : EssentialService(lifetime, logger)
{
    private IScheduler? _scheduler;
    private LeadershipSession? _leadership;

    /// <summary>
    /// Stops each cluster's loop after its current step and then releases the Lease. Another replica can take over while the remaining
    /// services shut down.
    /// </summary>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken);
        if (_scheduler is not null)
        {
            await _scheduler.Standby(CancellationToken.None);
        }

        await clusterSupervisor.DisposeAsync();
        if (_leadership is not null)
        {
            await _leadership.DisposeAsync();
        }

        if (_scheduler is not null)
        {
            await _scheduler.Shutdown(waitForJobsToComplete: true, cancellationToken);
        }
    }

    protected override async Task RunAsync(CancellationToken cancellationToken)
    {
        await startReport.Connected.WaitAsync(cancellationToken);
        await backgroundWork.WaitForSyncAndMarkStateKnownAsync(cancellationToken);

        // The address is available because the host starts the HTTP endpoints before this service.
        elections.OwnElection?.PageUrl = http.PageAddress;
        _leadership = await LeadershipSession.AcquireAsync(elections.All, cancellationToken);
        await budgets.InitializeBudgetsAsync(cancellationToken);
        _scheduler = await schedulers.GetScheduler(cancellationToken);
        await _scheduler.Start(cancellationToken);
        await Task.WhenAll(
            RunOrShutDownAsync(ExitWhenSupersededAsync, cancellationToken),
            RunOrShutDownAsync(reconcileRequests.RunAsync, cancellationToken),
            RunOrShutDownAsync(rolloutWaker.RunAsync, cancellationToken),
            RunOrShutDownAsync(orphanRenewal.RunAsync, cancellationToken),
            RunOrShutDownAsync(backedUpClusters.RunAsync, cancellationToken),
            RunOrShutDownAsync(appliedObjects.MarkUnservedObjectsAsync, cancellationToken),
            RunOrShutDownAsync(appliedObjects.RunAsync, cancellationToken)
        );
    }

    private async Task ExitWhenSupersededAsync(CancellationToken cancellationToken)
    {
        await _leadership!.LeaseLost.WaitAsync(cancellationToken);
        LogSuperseded(Logger);
        ExitWithError();
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "Another replica became the leader. This replica is shutting down")]
    private static partial void LogSuperseded(ILogger logger);
}
