using System.Net;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Domains.Prometheus.Kubelets;

/// <summary>
/// Maintains a Service with the addresses of all kubelets while this operator is the leader. This is the equivalent of
/// prometheus-operator's <c>--kubelet-service</c> flag.
/// </summary>
public sealed partial class KubeletService(
    IKubernetes client,
    ObjectKey service,
    ILeadership leadership,
    TimeProvider time,
    ILogger<KubeletService> logger
)
{
    /// <summary>
    /// The interval for polling nodes. Polling is cheaper than a watch, because every node updates its status frequently.
    /// </summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The interval for reapplying the Service, Endpoints and EndpointSlices when the nodes have not changed. Reapplying reverts manual
    /// edits.
    /// </summary>
    private static readonly TimeSpan ReapplyInterval = TimeSpan.FromMinutes(10);

    /// <summary>The interval for checking whether this operator has become the leader. The check makes no API call.</summary>
    private static readonly TimeSpan LeadershipInterval = TimeSpan.FromSeconds(5);

    private const int PageSize = 500;

    private ImmutableArray<KubeletAddress> _writtenAddresses = [];
    private long _writtenAt;
    private string[] _loggedWarnings = [];

    /// <summary>True if this operator skipped a write because another operator writes the same objects.</summary>
    private bool _hasYieldedToOtherOperator;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (!leadership.IsLeader)
            {
                // Force a full sync when this operator becomes the leader.
                _writtenAddresses = [];
                await Task.Delay(LeadershipInterval, time, cancellationToken);
                continue;
            }

            try
            {
                var syncWarning = await SyncAndReturnWarningAsync(cancellationToken);
                var duplicateWarning = await FindDuplicateServiceWarningAsync(cancellationToken);
                LogNewWarnings(syncWarning, duplicateWarning);
            }
            catch (Exception exception) when (IsRetryableFailure(exception, cancellationToken))
            {
                var reason = (exception as HttpOperationException)?.Response.Content ?? exception.Message;
                LogNewWarnings($"update failed: {reason}");
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    private static bool IsRetryableFailure(Exception exception, CancellationToken cancellationToken)
    {
        var isTimeout = exception is OperationCanceledException && !cancellationToken.IsCancellationRequested;
        return isTimeout || exception is HttpOperationException or HttpRequestException or IOException or LeadershipLostException;
    }

    /// <returns>A warning, or null if there is no problem. The warning has no trailing period.</returns>
    internal async Task<string?> SyncAndReturnWarningAsync(CancellationToken cancellationToken)
    {
        var (addresses, skippedNodes) = KubeletAddress.FromNodes(await ListNodesAsync(cancellationToken));
        if (addresses.IsEmpty)
        {
            return "no node has an address, so the Service was not updated";
        }

        var skippedNodesWarning = skippedNodes.IsEmpty ? null : $"skipped nodes that have no address: {string.Join(", ", skippedNodes)}";
        if (addresses.SequenceEqual(_writtenAddresses) && time.GetElapsedTime(_writtenAt) < ReapplyInterval)
        {
            return skippedNodesWarning;
        }

        // If the managed-by label has changed since the last write, another operator is also reconciling this Service.
        var wasLastWriter = !_writtenAddresses.IsEmpty && !_hasYieldedToOtherOperator;
        var manager = wasLastWriter ? await ReadManagerAsync(cancellationToken) : null;
        if (manager is not null && manager != ObjectLabels.FieldManager)
        {
            _writtenAddresses = addresses;
            _writtenAt = time.GetTimestamp();
            _hasYieldedToOtherOperator = true;
            return $"{manager} also manages this Service. To avoid conflicting updates, restart {manager} without --kubelet-service";
        }

        leadership.EnsureLeader();
        await WriteServiceAndEndpointsAsync(addresses, cancellationToken);
        _writtenAddresses = addresses;
        _writtenAt = time.GetTimestamp();
        _hasYieldedToOtherOperator = false;
        return skippedNodesWarning;
    }

    private async Task WriteServiceAndEndpointsAsync(ImmutableArray<KubeletAddress> addresses, CancellationToken cancellationToken)
    {
        var liveService = await client.CoreV1.PatchNamespacedServiceAsync(
            ApplyPatch.Create(KubeletRendering.RenderService(service)),
            service.Name,
            service.Namespace,
            fieldManager: ObjectLabels.FieldManager,
            force: true,
            cancellationToken: cancellationToken
        );
        await client.CoreV1.PatchNamespacedEndpointsAsync(
            ApplyPatch.Create(KubeletRendering.RenderEndpoints(service, addresses)),
            service.Name,
            service.Namespace,
            fieldManager: ObjectLabels.FieldManager,
            force: true,
            cancellationToken: cancellationToken
        );
        await WriteSlicesAsync(liveService, addresses, cancellationToken);
    }

    /// <summary>
    /// Looks for other kubelet Services in the namespace. prometheus-operator creates its Service without an owner, so that Service remains
    /// after prometheus-operator is uninstalled.
    /// </summary>
    /// <returns>A warning, or null if there is no other Service.</returns>
    internal async Task<string?> FindDuplicateServiceWarningAsync(CancellationToken cancellationToken)
    {
        V1ServiceList services;
        try
        {
            services = await client.CoreV1.ListNamespacedServiceAsync(
                service.Namespace,
                labelSelector: KubeletRendering.ServiceSelector,
                cancellationToken: cancellationToken
            );
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            return $"cannot check for duplicate kubelet Services, because the operator may not list Services in {service.Namespace}. "
                + "Apply the current deploy/prometheus/kubelet.yaml";
        }

        string[] duplicateNames =
        [
            .. services.Items.Select(kubeletService => kubeletService.Metadata.Name).Where(name => name != service.Name),
        ];
        return duplicateNames.Length == 0
            ? null
            : $"duplicate kubelet Service {string.Join(", ", duplicateNames)} has the same labels, so Prometheus scrapes each kubelet more "
                + "than once. Make sure that prometheus-operator no longer runs with --kubelet-service, and then run: "
                + $"kubectl -n {service.Namespace} delete service {string.Join(' ', duplicateNames)}";
    }

    private async Task<List<V1Node>> ListNodesAsync(CancellationToken cancellationToken)
    {
        var nodes = new List<V1Node>();
        string? pageToken = null;
        do
        {
            var page = await client.CoreV1.ListNodeAsync(
                limit: PageSize,
                continueParameter: pageToken,
                cancellationToken: cancellationToken
            );
            nodes.AddRange(page.Items);
            pageToken = page.Metadata.ContinueProperty;
        } while (!string.IsNullOrEmpty(pageToken));

        return nodes;
    }

    private async Task<string?> ReadManagerAsync(CancellationToken cancellationToken)
    {
        try
        {
            var liveService = await client.CoreV1.ReadNamespacedServiceAsync(
                service.Name,
                service.Namespace,
                cancellationToken: cancellationToken
            );
            return liveService.GetLabel(ObjectLabels.ManagedBy);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>
    /// Applies the new EndpointSlices before deleting the old ones. A node that moves between slices may briefly appear in both, but the
    /// node is never missing.
    /// </summary>
    private async Task WriteSlicesAsync(
        V1Service liveService,
        ImmutableArray<KubeletAddress> addresses,
        CancellationToken cancellationToken
    )
    {
        var liveSlices = await client.DiscoveryV1.ListNamespacedEndpointSliceAsync(
            service.Namespace,
            labelSelector: KubeletRendering.GetSliceSelector(service),
            cancellationToken: cancellationToken
        );
        var slices = KubeletRendering.RenderSlices(liveService, addresses, liveSlices.Items);
        foreach (var slice in slices)
        {
            await client.DiscoveryV1.PatchNamespacedEndpointSliceAsync(
                ApplyPatch.Create(slice),
                slice.Metadata.Name,
                service.Namespace,
                fieldManager: ObjectLabels.FieldManager,
                force: true,
                cancellationToken: cancellationToken
            );
        }

        var desiredSliceNames = slices.Select(slice => slice.Metadata.Name).ToHashSet();
        var staleSlices = liveSlices.Items.Where(slice =>
            KubeletRendering.IsReplaceable(slice) && !desiredSliceNames.Contains(slice.Metadata.Name)
        );
        foreach (var staleSlice in staleSlices)
        {
            await client.DiscoveryV1.DeleteNamespacedEndpointSliceAsync(
                staleSlice.Metadata.Name,
                service.Namespace,
                new V1DeleteOptions { Preconditions = new() { Uid = staleSlice.Metadata.Uid } },
                cancellationToken: cancellationToken
            );
        }
    }

    private void LogNewWarnings(params string?[] warnings)
    {
        string[] currentWarnings = [.. warnings.OfType<string>()];
        foreach (var newWarning in currentWarnings.Except(_loggedWarnings))
        {
            LogNote(service, newWarning);
        }

        _loggedWarnings = currentWarnings;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Kubelet Service {Service}: {Note}")]
    private partial void LogNote(ObjectKey service, string note);
}
