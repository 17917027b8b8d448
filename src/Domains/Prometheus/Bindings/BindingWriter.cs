using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Specs.Values;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Domains.Prometheus.Bindings;

/// <summary>
/// Records in <c>status.bindings</c> whether a Prometheus selects a monitor or rule. Only resources that users created directly in the
/// Kubernetes cluster get this status. The writes are best effort. Reconciliation is unaffected if the operator lacks permission or the CRD
/// has no <c>status.bindings</c> field.
/// </summary>
public sealed partial class BindingWriter(
    IKubernetes client,
    ClusterObjects objects,
    ILeadership leadership,
    TimeProvider time,
    ILogger<BindingWriter> logger
)
{
    /// <summary>A lone request spends most of its CPU time on waking threads.</summary>
    private const int MaxParallelWrites = 8;

    /// <summary>
    /// The delay before the operator retries after the API server rejects a status write for a resource kind. An administrator may grant
    /// the missing permission in the meantime.
    /// </summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<ClusterKey, ImmutableArray<SelectedObject>> _pendingSelectionsByPrometheus = [];
    private readonly ChangeSignal _changes = new();

    /// <summary>True if the last write failed and the failure was already logged.</summary>
    private bool _hasLoggedFailure;

    /// <summary>The kinds whose status cannot be written, each with the timestamp of the last rejection.</summary>
    private readonly Dictionary<string, long> _rejectionTimesByKind = [];

    /// <summary>
    /// Queues the selection results of a Prometheus, to be written to the status of the monitors and rules. This method is thread-safe.
    /// </summary>
    public void Enqueue(ClusterKey prometheus, ImmutableArray<SelectedObject> selection)
    {
        _pendingSelectionsByPrometheus[prometheus] = selection;
        _changes.Notify();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changeCount = _changes.Count;
            foreach (var prometheus in _pendingSelectionsByPrometheus.Keys)
            {
                if (_pendingSelectionsByPrometheus.TryRemove(prometheus, out var selection))
                {
                    await WriteAsync(prometheus, selection, cancellationToken);
                }
            }

            await _changes.WaitAsync(changeCount, cancellationToken);
        }
    }

    /// <summary>
    /// Writes the bindings that have changed. A write that conflicts with another writer is retried on the next reconcile pass.
    /// </summary>
    internal async Task WriteAsync(ClusterKey prometheus, ImmutableArray<SelectedObject> selection, CancellationToken cancellationToken)
    {
        // The cache replaces an object whenever its status changes, so equal references mean that the last comparison still holds.
        ValueList<(string Kind, CustomObject Item)> items = [.. objects.Items.Where(candidate => !WasRecentlyRejected(candidate.Kind))];
        if (ResultCache.For(this).GetOrCompute(prometheus, (selection, items), () => !ListUpdates(prometheus, selection, items).Any()))
        {
            return;
        }

        foreach (var batch in ListUpdates(prometheus, selection, items).Chunk(MaxParallelWrites))
        {
            if (!leadership.IsLeader)
            {
                return;
            }

            var isApiAvailable = await TryWriteBatchAsync(batch, cancellationToken);
            if (!isApiAvailable)
            {
                return;
            }
        }
    }

    private IEnumerable<Update> ListUpdates(
        ClusterKey prometheus,
        ImmutableArray<SelectedObject> selection,
        IEnumerable<(string Kind, CustomObject Item)> items
    )
    {
        // If a resource exists both in Git and in the cluster, only the Git version was evaluated.
        var selectionByName = selection
            .Where(resource => resource.Location == SelectableObjects.LocationText)
            .ToLookup(resource => resource.Name);
        foreach (var (kind, resource) in items.Where(candidate => !WasRecentlyRejected(candidate.Kind)))
        {
            var selectionResult = selectionByName[$"{kind} {ObjectKey.From(resource)}"].FirstOrDefault();
            var generation = resource.Metadata.Generation ?? 0;
            if (
                WorkloadBindings.ComputeBindingsIfChanged(resource.Status, prometheus, selectionResult, generation, time.GetUtcNow()) is
                { } bindings
            )
            {
                yield return new(kind, resource, bindings);
            }
        }
    }

    /// <returns>False if the API server is unavailable.</returns>
    private async Task<bool> TryWriteBatchAsync(Update[] batch, CancellationToken cancellationToken)
    {
        var writes = Array.ConvertAll(batch, update => PatchStatusOrReturnRefusalAsync(update, cancellationToken));
        try
        {
            var refusals = await Task.WhenAll(writes);
            foreach (var (update, refusal) in batch.Zip(refusals))
            {
                if (refusal is not null && !WasRecentlyRejected(update.Kind))
                {
                    _rejectionTimesByKind[update.Kind] = time.GetTimestamp();
                    LogRefused(update.Kind, refusal);
                }
            }

            _hasLoggedFailure = false;
            return true;
        }
        catch (Exception exception) when (IsApiFailure(exception, cancellationToken))
        {
            if (!_hasLoggedFailure)
            {
                var failedUpdate = batch[Array.FindIndex(writes, write => !write.IsCompletedSuccessfully)];
                var reason = (exception as HttpOperationException)?.Response.Content ?? exception.Message;
                LogFailed($"{failedUpdate.Kind} {ObjectKey.From(failedUpdate.Resource)}", reason);
            }

            _hasLoggedFailure = true;
            return false;
        }
    }

    private static bool IsApiFailure(Exception exception, CancellationToken cancellationToken)
    {
        var isTimeout = exception is OperationCanceledException && !cancellationToken.IsCancellationRequested;
        return isTimeout || exception is HttpOperationException or HttpRequestException or IOException;
    }

    private bool WasRecentlyRejected(string kind) =>
        _rejectionTimesByKind.TryGetValue(kind, out var rejectedAt) && time.GetElapsedTime(rejectedAt) < RetryDelay;

    /// <returns>The reason that the status of this kind cannot be written, or null if it is writable.</returns>
    private async Task<string?> PatchStatusOrReturnRefusalAsync(Update update, CancellationToken cancellationToken)
    {
        var (kind, resource, bindings) = update;

        // Other controllers also write to status.bindings, so the patch is conditional on the observed resourceVersion.
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = resource.Metadata.ResourceVersion, ["uid"] = resource.Metadata.Uid },
            ["status"] = new JsonObject { ["bindings"] = bindings },
        };
        var resourceKind = MonitoringKind.InCluster.First(candidate => candidate.Name == kind);
        try
        {
            var response = await client.CustomObjects.PatchNamespacedCustomObjectStatusAsync<PatchedObject>(
                new V1Patch(patch.ToJsonString(), V1Patch.PatchType.MergePatch),
                resourceKind.ApiGroup,
                resourceKind.Version,
                resource.Metadata.NamespaceProperty,
                resourceKind.Resource,
                resource.Metadata.Name,
                fieldManager: ObjectLabels.FieldManager,
                cancellationToken: cancellationToken
            );
            var wereBindingsPruned = bindings.Count > 0 && response.Status?["bindings"] is null;
            return wereBindingsPruned ? "the CRD has no status.bindings field" : null;
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Conflict)
        {
            return null;
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            return "the operator does not have permission to patch the status";
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            var resourceStillExists = objects.Items.Any(candidate => candidate.Item == resource);
            return resourceStillExists ? "the CRD has no status subresource" : null;
        }
    }

    private sealed record Update(string Kind, CustomObject Resource, JsonArray Bindings);

    /// <summary>The response to a write, without the spec and the metadata, which take most of the time to parse.</summary>
    private sealed class PatchedObject
    {
        [JsonPropertyName("status")]
        public JsonObject? Status { get; set; }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Cannot update the status of {Kind} objects: {Reason}. The operator retries every 10 minutes"
    )]
    private partial void LogRefused(string kind, string reason);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Cannot update the status of {Object}: {Reason}. The operator retries automatically"
    )]
    private partial void LogFailed(string @object, string reason);
}
