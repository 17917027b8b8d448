using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Writing;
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
    /// <summary>
    /// The delay before the operator retries after the API server rejects a status write for a resource kind. An administrator may grant
    /// the missing permission in the meantime.
    /// </summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<ClusterKey, ImmutableArray<SelectedObject>> _pending = [];
    private readonly ChangeSignal _changes = new();

    /// <summary>True if the last write failed and the failure was already logged.</summary>
    private bool _failing;

    /// <summary>The kinds whose status cannot be written, each with the timestamp of the last rejection.</summary>
    private readonly Dictionary<string, long> _rejectionTimes = [];

    /// <summary>
    /// Queues the selection results of a Prometheus, to be written to the status of the monitors and rules. This method is thread-safe.
    /// </summary>
    public void Enqueue(ClusterKey prometheus, ImmutableArray<SelectedObject> selection)
    {
        _pending[prometheus] = selection;
        _changes.Notify();
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var changeCount = _changes.Count;
            foreach (var prometheus in _pending.Keys)
            {
                if (_pending.TryRemove(prometheus, out var selection))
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
        // If a resource exists both in Git and in the cluster, only the Git version was evaluated.
        var resultsByName = selection.Where(item => item.Location == SelectableObjects.LocationText).ToLookup(item => item.Name);
        foreach (var (kind, item) in objects.Items)
        {
            var key = $"{kind} {item.Metadata.NamespaceProperty}/{item.Metadata.Name}";
            var result = resultsByName[key].FirstOrDefault();
            var bindings = WorkloadBindings.ComputeUpdate(item.Status, prometheus, result, item.Metadata.Generation ?? 0, time.GetUtcNow());
            if (bindings is null || IsRefused(kind))
            {
                continue;
            }

            if (!leadership.IsLeader)
            {
                return;
            }

            try
            {
                if (await TryPatchStatusAsync(kind, item, bindings, cancellationToken) is { } refusal)
                {
                    _rejectionTimes[kind] = time.GetTimestamp();
                    LogRefused(kind, refusal);
                }

                _failing = false;
            }
            catch (Exception exception)
                when (exception is HttpOperationException or HttpRequestException or IOException || IsTimeout(exception))
            {
                if (!_failing)
                {
                    LogFailed(key, (exception as HttpOperationException)?.Response.Content ?? exception.Message);
                }

                _failing = true;
                return;
            }
        }

        bool IsTimeout(Exception error) => error is OperationCanceledException && !cancellationToken.IsCancellationRequested;
    }

    private bool IsRefused(string kind) =>
        _rejectionTimes.TryGetValue(kind, out var rejectedAt) && time.GetElapsedTime(rejectedAt) < RetryDelay;

    /// <returns>The reason that the status of this kind cannot be written, or null if it is writable.</returns>
    private async Task<string?> TryPatchStatusAsync(string kind, CustomObject item, JsonArray bindings, CancellationToken cancellationToken)
    {
        // Other controllers also write to status.bindings, so the patch is conditional on the observed resourceVersion.
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = item.Metadata.ResourceVersion, ["uid"] = item.Metadata.Uid },
            ["status"] = new JsonObject { ["bindings"] = bindings },
        };
        var resourceKind = MonitoringKind.InCluster.First(candidate => candidate.Name == kind);
        try
        {
            var response = await client.CustomObjects.PatchNamespacedCustomObjectStatusAsync<CustomObject>(
                new V1Patch(patch.ToJsonString(), V1Patch.PatchType.MergePatch),
                resourceKind.ApiGroup,
                resourceKind.Version,
                item.Metadata.NamespaceProperty,
                resourceKind.Resource,
                item.Metadata.Name,
                fieldManager: ObjectLabels.FieldManager,
                cancellationToken: cancellationToken
            );
            return bindings.Count > 0 && response.Status?["bindings"] is null ? "the CRD has no status.bindings field" : null;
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
            return objects.Items.Any(candidate => candidate.Item == item) ? "the CRD has no status subresource" : null;
        }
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
