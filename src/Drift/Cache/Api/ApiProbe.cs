using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Probes the API server if no response has arrived for half of the maximum cache age. With leader election, probes are normally
/// unnecessary, because each operator replica already sends frequent Lease requests.
/// </summary>
public sealed class ApiProbe(ApiReader reader, ApiLiveness liveness, TimeSpan maxAge, TimeProvider time, ILogger logger)
{
    private bool _failing;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var delay = (maxAge / 2) - liveness.TimeSinceResponse;
            if (delay > TimeSpan.Zero)
            {
                await Task.Delay(delay, time, cancellationToken);
                continue;
            }

            if (!await TryProbeAsync(cancellationToken))
            {
                await Task.Delay(maxAge / 10, time, cancellationToken);
            }
        }
    }

    private async Task<bool> TryProbeAsync(CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(maxAge / 2, time);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            await reader.ProbeAsync(cancellation.Token);
        }
        catch (ApiResponseException exception) when ((int)exception.Code < 500)
        {
            // A client error (4xx) still proves that the server is alive.
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(error))
        {
            if (!_failing)
            {
                logger.LogWarning("The API server is not responding: {Reason}", error.Message);
            }

            _failing = true;
            return false;
        }

        if (_failing)
        {
            logger.LogInformation("The API server is responding again");
        }

        _failing = false;
        return true;
    }
}
