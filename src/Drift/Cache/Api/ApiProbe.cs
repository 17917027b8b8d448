using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache.Api;

/// <summary>
/// Probes the API server if no response has arrived for half of the maximum cache age. With leader election, probes are normally
/// unnecessary, because each operator replica already sends frequent Lease requests.
/// </summary>
public sealed class ApiProbe(ApiReader reader, ApiLiveness liveness, TimeSpan maxAge, TimeProvider time, ILogger logger)
{
    private bool _isFailing;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var probeInterval = maxAge / 2;
        var retryDelay = maxAge / 10;
        while (true)
        {
            var timeUntilProbe = probeInterval - liveness.TimeSinceResponse;
            if (timeUntilProbe > TimeSpan.Zero)
            {
                await Task.Delay(timeUntilProbe, time, cancellationToken);
                continue;
            }

            var hasResponded = await TryProbeAsync(cancellationToken);
            if (!hasResponded)
            {
                await Task.Delay(retryDelay, time, cancellationToken);
            }
        }
    }

    private async Task<bool> TryProbeAsync(CancellationToken cancellationToken)
    {
        using var deadline = new TimeLimit(maxAge / 2, time, cancellationToken);
        try
        {
            await reader.ProbeAsync(deadline.Token);
        }
        catch (ApiResponseException exception) when (exception.Code < HttpStatusCode.InternalServerError)
        {
            // A client error (4xx) still proves that the server is alive.
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(error))
        {
            if (!_isFailing)
            {
                logger.LogWarning("The API server is not responding: {Reason}", error.Message);
            }

            _isFailing = true;
            return false;
        }

        if (_isFailing)
        {
            logger.LogInformation("The API server is responding again");
        }

        _isFailing = false;
        return true;
    }
}
