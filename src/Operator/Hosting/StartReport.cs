using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Outputs.Page;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>Logs the operator's version, configuration and API server connection at startup.</summary>
internal sealed partial class StartReport(
    OperatorConfiguration configuration,
    ApiConnection connection,
    HttpEndpoint http,
    TimeProvider time,
    ILogger<StartReport> logger
) : IHostedService
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource _connected = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<string>? _prefetchedVersion;

    public Task Connected => _connected.Task;

    /// <summary>
    /// Starts the first request to the API server in the background. The first connection is slow, so the HTTP endpoints are created in the
    /// meantime.
    /// </summary>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        _prefetchedVersion = Task.Run(() => GetVersionAsync(CancellationToken.None), cancellationToken);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// Logs the startup information and waits until the API server responds. The watches start only afterward, so an API server outage is
    /// logged once instead of once per watch.
    /// </summary>
    public async Task LogAndConnectAsync(CancellationToken cancellationToken)
    {
        LogProgram(PageRoutes.Version, configuration.OperatorId, configuration.File ?? "none");
        var repositories = configuration.Repositories.Select(repository => $"{repository.Name} ({repository.Url} {repository.Ref})");
        var appliedKinds = configuration.AppliedKinds.Select(kind => $"applied {kind.Name} objects");
        LogRepositories(string.Join(", ", repositories.Concat(appliedKinds)));
        LogEndpoint(http.Address?.ToString() ?? "disabled, because http.listen is empty");
        var isElectionDisabled = configuration.LeaderElection.Enabled is false;
        if (isElectionDisabled && LeaderElectionConfiguration.IsInPod(configuration.Kubeconfig))
        {
            LogElectionDisabled();
        }

        await WaitForApiServerAsync(cancellationToken);
    }

    private async Task WaitForApiServerAsync(CancellationToken cancellationToken)
    {
        string? loggedError = null;
        while (true)
        {
            try
            {
                var version = _prefetchedVersion is { } startedRequest
                    ? await startedRequest.WaitAsync(cancellationToken)
                    : await GetVersionAsync(cancellationToken);
                LogApiServer(connection.Client.BaseUri, version);
                _connected.SetResult();
                return;
            }
            catch (IOException exception)
            {
                if (exception.Message != loggedError)
                {
                    LogUnreachable(exception.Message);
                    loggedError = exception.Message;
                }
            }

            _prefetchedVersion = null;
            await Task.Delay(RetryDelay, time, cancellationToken);
        }
    }

    private Task<string> GetVersionAsync(CancellationToken cancellationToken) =>
        ApiServerProbe.GetVersionAsync(connection.Client, time, cancellationToken);

    [LoggerMessage(Level = LogLevel.Information, Message = "gitops-operator {Version}, ID {Id}, configuration {File}")]
    private partial void LogProgram(string version, string id, string file);

    [LoggerMessage(Level = LogLevel.Information, Message = "repositories: {Repositories}")]
    private partial void LogRepositories(string repositories);

    [LoggerMessage(Level = LogLevel.Information, Message = "web UI and metrics: {Address}")]
    private partial void LogEndpoint(string address);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "leaderElection.enabled is false, so this replica makes changes without holding a Lease. "
            + "Run a single replica with the Recreate strategy, or remove the option"
    )]
    private partial void LogElectionDisabled();

    [LoggerMessage(Level = LogLevel.Information, Message = "Kubernetes API: {Address} {Version}")]
    private partial void LogApiServer(Uri address, string version);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Reason}. The operator retries automatically")]
    private partial void LogUnreachable(string reason);
}
