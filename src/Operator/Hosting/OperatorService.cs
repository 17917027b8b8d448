using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Requests;
using Quartz;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Controls the operator's lifecycle. Every replica watches Kubernetes from startup, so that a standby is ready to take over. Scheduled
/// jobs start when this replica becomes the leader. If a component fails or leadership is lost, the process exits and Kubernetes restarts
/// it.
/// </summary>
internal sealed partial class OperatorService(
    StartReport report,
    BudgetStart budgets,
    BackgroundWork work,
    ClusterSupervisor clusters,
    HttpEndpoint http,
    ISchedulerFactory schedulers,
    ReconcileRequests requests,
    RolloutWaker rollouts,
    OrphanRenewal orphans,
    IHostApplicationLifetime lifetime,
    ILogger<OperatorService> logger,
    LeaseElections elections,
    LeaseElection? election = null
) : IHostedLifecycleService, IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private Task _run = Task.CompletedTask;
    private IScheduler? _scheduler;
    private LeadershipSession? _leadership;

    /// <summary>Starts connecting to the API server before the HTTP endpoints are created.</summary>
    public Task StartingAsync(CancellationToken cancellationToken)
    {
        report.StartProbe(_stop.Token);
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _run = RunAsync();
        return Task.CompletedTask;
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Stops each cluster's loop after its current step and then releases the Lease. Another replica can take over while the remaining
    /// services shut down.
    /// </summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await _run;
        if (_scheduler is not null)
        {
            await _scheduler.Standby(CancellationToken.None);
        }

        await clusters.DisposeAsync();
        if (_leadership is not null)
        {
            await _leadership.DisposeAsync();
        }

        if (_scheduler is not null)
        {
            await _scheduler.Shutdown(waitForJobsToComplete: true, cancellationToken);
        }

        await work.DisposeAsync();
    }

    public void Dispose() => _stop.Dispose();

    private async Task RunAsync()
    {
        try
        {
            await report.WriteAsync(_stop.Token);
            await work.StartAsync(writeOutputs: true, _stop.Token);
            await await Task.WhenAny(work.WhenBrokenAsync(), LeadAsync());
            LogSuperseded();
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            return;
        }
#pragma warning disable CA1031 // Any failure is logged, and the process exits so that Kubernetes restarts it.
        catch (Exception error)
#pragma warning restore CA1031
        {
            LogBroken(error);
        }

        Environment.ExitCode = (int)Reconcile.Commands.ExitCode.Error;
        lifetime.StopApplication();
    }

    /// <summary>Acquires leadership and runs the leader's tasks. Returns when another replica takes over.</summary>
    private async Task LeadAsync()
    {
        // The address is available because the host starts the HTTP endpoints before this service.
        election?.Page = http.PageAddress;
        _leadership = await LeadershipSession.AcquireAsync(elections.All, _stop.Token);
        await budgets.RunAsync(_stop.Token);
        _scheduler = await schedulers.GetScheduler(_stop.Token);
        await _scheduler.Start(_stop.Token);
        await await Task.WhenAny(
            _leadership.Lost.WaitAsync(_stop.Token),
            requests.RunAsync(_stop.Token),
            rollouts.RunAsync(_stop.Token),
            orphans.RunAsync(_stop.Token)
        );
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "An internal component failed. The operator is shutting down")]
    private partial void LogBroken(Exception error);

    [LoggerMessage(Level = LogLevel.Critical, Message = "Another replica became the leader. This replica is shutting down")]
    private partial void LogSuperseded();
}
