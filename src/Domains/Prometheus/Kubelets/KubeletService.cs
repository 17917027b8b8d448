using System.Collections.Immutable;
using System.Net;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Writing;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Domains.Prometheus.Kubelets;

/// <summary>
/// Keeps a Service with the addresses of all kubelets while this operator leads, as prometheus-operator does with
/// <c>--kubelet-service</c>.
/// </summary>
public sealed partial class KubeletService(
    IKubernetes client,
    ObjectKey service,
    ILeadership leadership,
    TimeProvider time,
    ILogger<KubeletService> logger
)
{
    /// <summary>Listing nodes is cheap where any answer will do; watching them is not, since each reports all the time.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    /// <summary>After which objects are looked at although no node has come or gone: somebody may have changed them.</summary>
    private static readonly TimeSpan Renewal = TimeSpan.FromMinutes(10);

    /// <summary>How soon it is noticed that this operator leads; asking for it costs no call.</summary>
    private static readonly TimeSpan LeadershipInterval = TimeSpan.FromSeconds(5);

    private const int Page = 500;

    private ImmutableArray<KubeletAddress> _written = [];
    private long _writtenAt;
    private string? _reported;

    /// <summary>Another operator was found to write the same objects, and it was its turn.</summary>
    private bool _yielded;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (!leadership.IsLeader)
            {
                // Whoever leads next looks at all of it.
                _written = [];
                await Task.Delay(LeadershipInterval, time, cancellationToken);
                continue;
            }

            try
            {
                Report(await SyncAsync(cancellationToken));
            }
            catch (Exception e)
                when (e is HttpOperationException or HttpRequestException or IOException or LeadershipLostException
                    || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested)
                )
            {
                Report($"it could not be kept up: {(e as HttpOperationException)?.Response.Content ?? e.Message}");
            }

            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    /// <summary>Brings the objects in line with the nodes. No call is made but for the list of nodes where none has come or gone.</summary>
    /// <returns>What a person should know, as a sentence without a full stop; null where there is nothing.</returns>
    internal async Task<string?> SyncAsync(CancellationToken cancellationToken)
    {
        var (addresses, without) = KubeletAddress.FromNodes(await NodesAsync(cancellationToken));
        if (addresses.IsEmpty)
        {
            return "no node has an address, so nothing is changed";
        }

        var note = without.IsEmpty ? null : $"these nodes have no address, and are left out: {string.Join(", ", without)}";
        if (addresses.SequenceEqual(_written) && time.GetElapsedTime(_writtenAt) < Renewal)
        {
            return note;
        }

        // Labels that were ours and are not any more: the other operator writes them each time that it looks.
        if (!_written.IsEmpty && !_yielded && await ManagerAsync(cancellationToken) is { } other && other != ObjectLabels.FieldManager)
        {
            _written = addresses;
            _writtenAt = time.GetTimestamp();
            _yielded = true;
            return $"{other} keeps it, too; start that one without --kubelet-service";
        }

        leadership.EnsureLeader();
        var written = await client.CoreV1.PatchNamespacedServiceAsync(
            ApplyPatch.Create(KubeletRendering.Service(service)),
            service.Name,
            service.Namespace,
            fieldManager: ObjectLabels.FieldManager,
            force: true,
            cancellationToken: cancellationToken
        );
        await client.CoreV1.PatchNamespacedEndpointsAsync(
            ApplyPatch.Create(KubeletRendering.Endpoints(service, addresses)),
            service.Name,
            service.Namespace,
            fieldManager: ObjectLabels.FieldManager,
            force: true,
            cancellationToken: cancellationToken
        );
        await WriteSlicesAsync(written, addresses, cancellationToken);
        _written = addresses;
        _writtenAt = time.GetTimestamp();
        _yielded = false;
        return note;
    }

    private async Task<List<V1Node>> NodesAsync(CancellationToken cancellationToken)
    {
        var nodes = new List<V1Node>();
        string? next = null;
        do
        {
            var page = await client.CoreV1.ListNodeAsync(limit: Page, continueParameter: next, cancellationToken: cancellationToken);
            nodes.AddRange(page.Items);
            next = page.Metadata.ContinueProperty;
        } while (!string.IsNullOrEmpty(next));

        return nodes;
    }

    private async Task<string?> ManagerAsync(CancellationToken cancellationToken)
    {
        try
        {
            var there = await client.CoreV1.ReadNamespacedServiceAsync(
                service.Name,
                service.Namespace,
                cancellationToken: cancellationToken
            );
            return there.GetLabel(ObjectLabels.ManagedBy);
        }
        catch (HttpOperationException e) when (e.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>New ones first: a node that moves is in two for a moment, and in none at no moment.</summary>
    private async Task WriteSlicesAsync(V1Service written, ImmutableArray<KubeletAddress> addresses, CancellationToken cancellationToken)
    {
        var there = await client.DiscoveryV1.ListNamespacedEndpointSliceAsync(
            service.Namespace,
            labelSelector: KubeletRendering.SelectorOf(service),
            cancellationToken: cancellationToken
        );
        var slices = KubeletRendering.Slices(written, addresses, there.Items);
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

        var names = slices.Select(slice => slice.Metadata.Name).ToHashSet();
        foreach (var old in there.Items.Where(slice => KubeletRendering.IsReplaced(slice) && !names.Contains(slice.Metadata.Name)))
        {
            await client.DiscoveryV1.DeleteNamespacedEndpointSliceAsync(
                old.Metadata.Name,
                service.Namespace,
                new V1DeleteOptions { Preconditions = new() { Uid = old.Metadata.Uid } },
                cancellationToken: cancellationToken
            );
        }
    }

    /// <summary>Each thing once, until it is another.</summary>
    private void Report(string? note)
    {
        if (note is not null && note != _reported)
        {
            LogNote(service, note);
        }

        _reported = note;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Service {Service} of the kubelets: {Note}")]
    private partial void LogNote(ObjectKey service, string note);
}
