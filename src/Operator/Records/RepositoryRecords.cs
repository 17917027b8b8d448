using System.Collections.Concurrent;
using System.Net;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Records;

internal enum RecordWrite
{
    Stored,

    Inactive,

    /// <summary>The API server rejected the request because of a missing permission, a ResourceQuota or a missing namespace.</summary>
    Denied,
}

/// <summary>Persists repository state across pod restarts, as key-value pairs in one ConfigMap.</summary>
/// <param name="isStopped">Returns whether a user has stopped the operator. A stopped operator writes no optional records.</param>
internal sealed partial class RepositoryRecords(
    IKubernetes client,
    ILeadership leadership,
    string @namespace,
    string name,
    Func<bool> isStopped,
    TimeProvider time,
    ILogger<RepositoryRecords> logger
)
{
    /// <summary>The interval after which a value is written again even if it has not changed, in case the ConfigMap was deleted.</summary>
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<string, (string Text, long At)> _lastWrites = [];
    private long? _deniedAt;

    /// <summary>
    /// True if the API server recently denied access to the ConfigMap. The flag expires because the permission can be restored, for example
    /// when a RoleBinding is recreated.
    /// </summary>
    private bool WasRecentlyDenied => _deniedAt is { } deniedAt && time.GetElapsedTime(deniedAt) < RefreshInterval;

    /// <summary>The ConfigMap's <c>NAMESPACE/NAME</c>.</summary>
    public string Location => $"{@namespace}/{name}";

    /// <returns>The value, or null if it is missing or unreadable.</returns>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<string?> ReadAsync(string key, CancellationToken cancellationToken) =>
        (await TryReadAsync(key, cancellationToken)).Text;

    /// <summary>Reads a record, and tells a denied read from a missing record. The caller must not replace an unread record.</summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<(string? Text, bool IsDenied)> TryReadAsync(string key, CancellationToken cancellationToken)
    {
        V1ConfigMap? configMap = null;
        var status = await CallApiAsync(async () =>
            configMap = await client.CoreV1.ReadNamespacedConfigMapAsync(name, @namespace, cancellationToken: cancellationToken)
        );
        var isDenied = status == HttpStatusCode.Forbidden;
        if (configMap?.Data is { } recordsByKey && recordsByKey.TryGetValue(key, out var storedText))
        {
            return (CompactText.Decode(storedText), isDenied);
        }

        return (Text: null, IsDenied: isDenied);
    }

    /// <summary>Writes a record that the operator can work without. If access was recently denied, the write is skipped.</summary>
    /// <returns>False if the operator is stopped or this replica is not active.</returns>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<bool> WriteOptionalAsync(string key, string text, CancellationToken cancellationToken)
    {
        if (isStopped() || !leadership.IsLeader)
        {
            return false;
        }

        if (WasRecentlyDenied)
        {
            return true;
        }

        var writeResult = await WriteRequiredAsync(key, text, cancellationToken);
        return writeResult != RecordWrite.Inactive;
    }

    /// <summary>
    /// Writes a record that a rollout depends on. The write is attempted even after a denial and during the emergency stop, so that a
    /// cluster has received a revert by the time the operator resumes.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<RecordWrite> WriteRequiredAsync(string key, string text, CancellationToken cancellationToken)
    {
        if (!leadership.IsLeader)
        {
            return RecordWrite.Inactive;
        }

        var isUpToDate =
            _lastWrites.TryGetValue(key, out var lastWrite)
            && lastWrite.Text == text
            && time.GetElapsedTime(lastWrite.At) < RefreshInterval;
        if (isUpToDate)
        {
            return RecordWrite.Stored;
        }

        var configMap = new V1ConfigMap
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new() { Name = name, NamespaceProperty = @namespace },
            Data = new Dictionary<string, string> { [key] = CompactText.Encode(text) },
        };
        var status = await CallApiAsync(() => PatchAsync(configMap, cancellationToken));
        if (status != HttpStatusCode.OK)
        {
            status = await CallApiAsync(() => CreateOrPatchAsync(configMap, cancellationToken));
        }

        if (status == HttpStatusCode.OK)
        {
            _lastWrites[key] = (text, time.GetTimestamp());
            return RecordWrite.Stored;
        }

        return RecordWrite.Denied;
    }

    private async Task PatchAsync(V1ConfigMap configMap, CancellationToken cancellationToken) =>
        await client.CoreV1.PatchNamespacedConfigMapAsync(
            new V1Patch(configMap, V1Patch.PatchType.MergePatch),
            name,
            @namespace,
            fieldManager: ObjectLabels.FieldManager,
            cancellationToken: cancellationToken
        );

    private async Task CreateOrPatchAsync(V1ConfigMap configMap, CancellationToken cancellationToken)
    {
        try
        {
            await client.CoreV1.CreateNamespacedConfigMapAsync(configMap, @namespace, cancellationToken: cancellationToken);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Conflict)
        {
            // Another repository's write created the ConfigMap in the meantime, so patch the ConfigMap instead.
            await PatchAsync(configMap, cancellationToken);
        }
    }

    /// <returns><c>OK</c>, <c>NotFound</c> or <c>Forbidden</c>.</returns>
    private async Task<HttpStatusCode> CallApiAsync(Func<Task> call)
    {
        try
        {
            await call();
            return HttpStatusCode.OK;
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return HttpStatusCode.NotFound;
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            if (_deniedAt is null)
            {
                LogRefused(@namespace, name);
            }

            _deniedAt = time.GetTimestamp();
            return HttpStatusCode.Forbidden;
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException)
        {
            throw new IOException($"cannot access the ConfigMap that stores repository state: {exception.Message}", exception);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "missing permission to access ConfigMap {Namespace}/{Name}. Without this ConfigMap, rollouts in waves stop, "
            + "and a restarted operator cannot detect rewritten Git history"
    )]
    private partial void LogRefused(string @namespace, string name);
}
