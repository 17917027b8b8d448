using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Logs the kinds that the API server does not serve. A message is logged only when a kind's availability changes, because several watches
/// can repeatedly detect the same missing kind.
/// </summary>
public sealed partial class MissingKinds(ILogger logger)
{
    private readonly ILogger _logger = logger;
    private readonly ConcurrentDictionary<ApiResource, bool> _missingResources = [];

    /// <param name="retryDelay">The delay before the kind is requested again.</param>
    internal void ReportMissing(ApiResource resource, TimeSpan retryDelay)
    {
        if (_missingResources.TryAdd(resource, true))
        {
            LogMissing(resource.Kind, resource.Group, retryDelay.TotalMinutes);
        }
    }

    internal void ReportServed(ApiResource resource)
    {
        if (_missingResources.TryRemove(resource, out _))
        {
            LogServed(resource.Kind, resource.Group);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The API server does not serve {Kind} in API group {Group} (404). The operator continues without this kind. "
            + "It checks again every {Minutes} minutes and logs a message when the kind becomes available"
    )]
    private partial void LogMissing(string kind, string group, double minutes);

    [LoggerMessage(Level = LogLevel.Information, Message = "The API server now serves {Kind} in API group {Group}")]
    private partial void LogServed(string kind, string group);
}
