using System.Net;
using GitOpsOperator.Drift.Cache.Watching;
using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

/// <summary>
/// Submits a <see cref="SnapshotRequest"/> and waits for its outcome. A cluster has one request, and its record has one outcome, so
/// concurrent commands take turns. Each gets a snapshot that has started after the command.
/// </summary>
/// <param name="record">The running watch of the cluster's record.</param>
public sealed class SnapshotQueue(
    IKubernetes client,
    ClusterKey cluster,
    IBackupRecords records,
    WatchedConfigMap record,
    TimeProvider time
)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly string _requester = $"gitops-operator-snapshot-{Guid.NewGuid():N}";

    private SnapshotOutcome? LastOutcome => record.Current is { } current ? records.Read(current)?.LastRequest : null;

    /// <param name="ownerLabel">The owner label of the cluster's record.</param>
    /// <param name="createName">Returns the request's name for the time at which it is submitted.</param>
    public async Task<SnapshotOutcome> RequestAsync(
        string? ownerLabel,
        Func<DateTimeOffset, string> createName,
        CancellationToken cancellationToken
    )
    {
        V1ConfigMap? request;
        while ((request = await TrySubmitAsync(ownerLabel, createName(time.GetUtcNow()), cancellationToken)) is null)
        {
            await DeleteFinishedRequestAsync(ownerLabel, cancellationToken);
            await Task.Delay(PollInterval, time, cancellationToken);
        }

        try
        {
            await record.WaitAsync(_ => LastOutcome?.Request == SnapshotRequest.ReadFileName(request), cancellationToken);
            return LastOutcome!;
        }
        finally
        {
            await WithdrawAsync(request);
        }
    }

    /// <summary>Returns null if another request exists. Without force, an apply conflicts with the fields of another manager.</summary>
    private async Task<V1ConfigMap?> TrySubmitAsync(string? ownerLabel, string fileName, CancellationToken cancellationToken)
    {
        var request = ObjectMetadata.Current.AddTo(
            SnapshotRequest.Render(cluster, records.GetNames(cluster).Request, ownerLabel, fileName, _requester)
        );
        try
        {
            return await client.CoreV1.PatchNamespacedConfigMapAsync(
                new V1Patch(request, V1Patch.PatchType.ApplyPatch),
                request.Name(),
                cluster.Namespace,
                fieldManager: _requester,
                cancellationToken: cancellationToken
            );
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Conflict)
        {
            return null;
        }
    }

    /// <summary>A command that was killed leaves its request behind. The operator has either served that request or ignores it.</summary>
    private async Task DeleteFinishedRequestAsync(string? ownerLabel, CancellationToken cancellationToken)
    {
        try
        {
            var name = records.GetNames(cluster).Request;
            var request = await client.CoreV1.ReadNamespacedConfigMapAsync(name, cluster.Namespace, cancellationToken: cancellationToken);
            var fileName = request.GetLabel(ObjectLabels.Owner) == ownerLabel ? SnapshotRequest.ReadFileName(request) : null;
            if (fileName is null || fileName == LastOutcome?.Request)
            {
                await DeleteAsync(request, cancellationToken);
            }
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // Another command has deleted or replaced the request.
        }
    }

    /// <summary>Has its own timeout, so that an interrupted command also withdraws its request.</summary>
    private async Task WithdrawAsync(V1ConfigMap request)
    {
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(5), time);
            await DeleteAsync(request, timeout.Token);
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException or OperationCanceledException)
        {
            // The operator serves each request only once, and the next command deletes it.
        }
    }

    private Task<V1Status> DeleteAsync(V1ConfigMap request, CancellationToken cancellationToken) =>
        client.CoreV1.DeleteNamespacedConfigMapAsync(
            request.Name(),
            cluster.Namespace,
            new() { Preconditions = new() { ResourceVersion = request.ResourceVersion() } },
            cancellationToken: cancellationToken
        );
}
