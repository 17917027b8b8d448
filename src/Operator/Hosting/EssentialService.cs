using GitOpsOperator.Reconcile.Commands;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// A background service that the operator cannot work without. If one of its tasks ends before shutdown, the process exits with an error
/// and Kubernetes restarts it. A plain <see cref="BackgroundService"/> would ignore a task that returns, and exit with 0 if a task fails.
/// </summary>
internal abstract partial class EssentialService(IHostApplicationLifetime lifetime, ILogger logger) : BackgroundService
{
    protected ILogger Logger => logger;

    protected abstract Task RunAsync(CancellationToken cancellationToken);

    protected sealed override Task ExecuteAsync(CancellationToken stoppingToken) => RunOrShutDownAsync(RunAsync, stoppingToken);

    /// <summary>Runs a task, and shuts the operator down if the task ends before it is canceled. This method never throws.</summary>
    protected async Task RunOrShutDownAsync(Func<CancellationToken, Task> runTask, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Run(() => runTask(cancellationToken), cancellationToken);
            var isStopping = cancellationToken.IsCancellationRequested || lifetime.ApplicationStopping.IsCancellationRequested;
            if (!isStopping)
            {
                throw new InvalidOperationException("A background task stopped unexpectedly");
            }
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            LogComponentFailed(logger, error);
            ExitWithError();
        }
#pragma warning disable CA1031 // A canceled task can fail in many ways, such as a closed connection. The exit code must remain 0.
        catch (Exception error)
#pragma warning restore CA1031
        {
            LogStopped(logger, error.Message);
        }
    }

    /// <summary>Starts the normal shutdown sequence, but with a failing exit code.</summary>
    protected void ExitWithError()
    {
        Environment.ExitCode = (int)ExitCode.Error;
        lifetime.StopApplication();
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "An internal component failed. The operator is shutting down")]
    private static partial void LogComponentFailed(ILogger logger, Exception error);

    [LoggerMessage(Level = LogLevel.Debug, Message = "A background task stopped for the shutdown: {Reason}")]
    private static partial void LogStopped(ILogger logger, string reason);
}
