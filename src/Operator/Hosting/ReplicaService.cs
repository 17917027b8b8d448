namespace GitOpsOperator.Operator.Hosting;

/// <summary>Runs the watches and outputs. Every replica runs them from startup, so that a standby is ready to take over.</summary>
internal sealed class ReplicaService(
    StartReport startReport,
    BackgroundWork work,
    IHostApplicationLifetime lifetime,
    ILogger<ReplicaService> logger
) : EssentialService(lifetime, logger)
{
    protected override async Task RunAsync(CancellationToken cancellationToken)
    {
        await startReport.LogAndConnectAsync(cancellationToken);
        await Task.WhenAll(work.Watches.Concat(work.Outputs).Select(task => RunOrShutDownAsync(task, cancellationToken)));
    }
}
