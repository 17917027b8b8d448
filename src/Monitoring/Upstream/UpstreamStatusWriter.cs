using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Spec;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Status;
using k8s.Autorest;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Monitoring.Upstream;

/// <summary>Writes the status of the Prometheus or Alertmanager object that a server follows or was taken over from.</summary>
internal sealed partial class UpstreamStatusWriter(DomainServices services, ManifestKind kind)
{
    private readonly ILogger _logger = services.Loggers.CreateLogger<UpstreamStatusWriter>();

    private readonly ConcurrentDictionary<ClusterKey, CustomObject> _lastWritesByCluster = [];

    private readonly ConcurrentDictionary<ClusterKey, string> _loggedErrorsByCluster = [];

    public void RemoveCluster(ClusterKey cluster)
    {
        _lastWritesByCluster.TryRemove(cluster, out _);
        _loggedErrorsByCluster.TryRemove(cluster, out _);
    }

    /// <param name="context">The observation, or null if the pass failed.</param>
    public async Task WriteAsync(
        ServersDesired desired,
        ServerComparison? context,
        ClusterReport report,
        CancellationToken cancellationToken
    )
    {
        var cluster = desired.Cluster;
        var mayHaveObject =
            desired.Source.Annotations.ContainsKey(ClusterManifest.SpecFromAnnotation)
            || desired.Source.Annotations.ContainsKey(UpstreamKinds.ControllerAnnotation)
            || context is { Live.UsesSeparateFileNames: true }
            || _lastWritesByCluster.ContainsKey(cluster);

        // The engine writes the status of an applied object.
        if (!mayHaveObject || desired.Repository == AppliedSource.Url)
        {
            return;
        }

        var denial = services.ChangeControl.ReserveSlotOrDeny(new(cluster, Disruptive: false, Urgent: false));
        if (denial is not null)
        {
            return;
        }

        try
        {
            var resource = await desired.Names.Upstream.ReadResourceAsync(
                services.Kubernetes,
                cluster.Namespace,
                cluster.Name,
                cancellationToken
            );
            if (resource is not null && IsOnlyWriter(cluster, resource, context))
            {
                var status = new UpstreamStatus(kind, desired, resource, services.Time.GetUtcNow()).Render(context, report);
                _lastWritesByCluster[cluster] = await PatchStatusIfChangedAsync(desired, resource, status, cancellationToken);
            }

            _loggedErrorsByCluster.TryRemove(cluster, out _);
        }
#pragma warning disable CA1031 // The status is only a copy, so no failure may end the reconcile loop.
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            // The write may have succeeded, so a different status no longer proves that another controller wrote it.
            _lastWritesByCluster.TryRemove(cluster, out _);
            LogFailureOnce(cluster, exception);
        }
    }

    private void LogFailureOnce(ClusterKey cluster, Exception exception)
    {
        var cause = (exception as HttpOperationException)?.Response.Content ?? exception.Message;
        if (_loggedErrorsByCluster.GetValueOrDefault(cluster) != cause)
        {
            _loggedErrorsByCluster[cluster] = cause;
            LogFailed(cluster, kind.Name, cause);
        }
    }

    /// <summary>prometheus-operator also writes the status of a paused object. If it overwrites ours, the two must not compete.</summary>
    private bool IsOnlyWriter(ClusterKey cluster, CustomObject resource, ServerComparison? context)
    {
        if (context?.Live.ForeignObjects is { IsEmpty: false })
        {
            return false;
        }

        if (resource.GetAnnotation(UpstreamKinds.ControllerAnnotation) == ObjectLabels.FieldManager)
        {
            return true;
        }

        if (_lastWritesByCluster.TryGetValue(cluster, out var lastWrite) && lastWrite.Uid() == resource.Uid())
        {
            return JsonNode.DeepEquals(lastWrite.Status, resource.Status);
        }

        return context is { Live.OtherOperator: null or OtherOperatorState.Released };
    }

    private async Task<CustomObject> PatchStatusIfChangedAsync(
        ServersDesired desired,
        CustomObject resource,
        JsonObject status,
        CancellationToken cancellationToken
    )
    {
        var isUpToDate = status.All(field => JsonNode.DeepEquals(field.Value, resource.Status?[field.Key]));
        if (isUpToDate)
        {
            return resource;
        }

        services.Leadership.EnsureLeader();
        var upstream = desired.Names.Upstream;
        var patch = new V1Patch(new JsonObject { ["status"] = status }.ToJsonString(), V1Patch.PatchType.MergePatch);
        return await services.Kubernetes.CustomObjects.PatchNamespacedCustomObjectStatusAsync<CustomObject>(
            patch,
            upstream.Group,
            upstream.Version,
            resource.Namespace(),
            upstream.Plural,
            resource.Name(),
            fieldManager: ObjectLabels.FieldManager,
            cancellationToken: cancellationToken
        );
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Cluster}: cannot update the status of the {Kind} object: {Cause}")]
    private partial void LogFailed(ClusterKey cluster, string kind, string cause);
}
