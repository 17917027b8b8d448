using k8s.Autorest;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Determines why the StatefulSet controller cannot create a pod. The controller reports the reason only in Events
/// (https://kubernetes.io/docs/reference/kubernetes-api/cluster-resources/event-v1/). This class does not watch Events, but lists them when
/// a pod is missing.
/// </summary>
/// <param name="eventReason">Selects the Events. With another reason, the class reads the errors of another kind of object.</param>
public sealed class PodRefusals(IKubernetes client, TimeProvider time, string eventReason = "FailedCreate")
{
    private const int MaxEvents = 50;
    private const int MaxLength = 400;
    private const int MaxCachedErrors = 10_000;

    /// <summary>
    /// The delay between Event queries for one StatefulSet. The delay grows while the queries return the same error, because a resource
    /// quota can block the pods of many clusters for days.
    /// </summary>
    private static readonly Backoff QueryBackoff = new(TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10));

    private readonly BackoffTable<string, string?> _errorsByUid = new(QueryBackoff, time);

    /// <returns>
    /// The StatefulSet controller's last error. The text has no trailing period. Null if no error exists or Events cannot be read. Repeated
    /// queries are rate limited, so the result can be up to ten minutes old.
    /// </returns>
    public async Task<string?> ReadLastErrorAsync(string @namespace, string objectUid, CancellationToken cancellationToken)
    {
        if (_errorsByUid.FindActiveBackoff(objectUid) is { } recentQuery)
        {
            return recentQuery.Reason;
        }

        var error = await QueryLastErrorAsync(@namespace, objectUid, cancellationToken);
        CacheError(objectUid, error);
        return error;
    }

    private void CacheError(string objectUid, string? error)
    {
        if (_errorsByUid.Count >= MaxCachedErrors)
        {
            ClearCache();
        }

        var hasErrorChanged = error != _errorsByUid.FindLastFailure(objectUid)?.Reason;
        if (hasErrorChanged)
        {
            _errorsByUid.Reset(objectUid);
        }

        _errorsByUid.RecordFailure(objectUid, error);
    }

    private void ClearCache() => _errorsByUid.KeepOnly(_ => false);

    private async Task<string?> QueryLastErrorAsync(string @namespace, string objectUid, CancellationToken cancellationToken)
    {
        try
        {
            var events = await client.CoreV1.ListNamespacedEventAsync(
                @namespace,
                fieldSelector: $"involvedObject.uid={objectUid},reason={eventReason}",
                limit: MaxEvents,
                cancellationToken: cancellationToken
            );
            var latestMessage = events.Items.MaxBy(GetLastOccurrence)?.Message;
            return string.IsNullOrEmpty(latestMessage) ? null : ShortenToOneLine(latestMessage);
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns the time of the Event's most recent occurrence. Kubernetes aggregates repeated errors into one Event, so the Event's
    /// creation time shows only the first occurrence.
    /// </summary>
    private static DateTime? GetLastOccurrence(Corev1Event failure) =>
        failure.Series?.LastObservedTime ?? failure.LastTimestamp ?? failure.EventTime ?? failure.Metadata.CreationTimestamp;

    private static string ShortenToOneLine(string message)
    {
        var printableCharacters = message.Select(character => char.IsControl(character) ? ' ' : character);
        var line = string.Concat(printableCharacters).TrimEnd('.', ' ');
        return line.Length <= MaxLength ? line : line[..MaxLength] + "…";
    }
}
