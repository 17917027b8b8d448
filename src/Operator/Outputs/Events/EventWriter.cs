using System.Threading.Channels;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Status.History;
using GitOpsOperator.Specs.Values;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Operator.Outputs.Events;

/// <summary>
/// Publishes a Kubernetes Event when the operator runs a step, refuses a change or finishes a change. An Event is also published when a
/// cluster needs manual action. An Event refers to the cluster's custom resource, so that <c>kubectl describe</c> shows the Event. If that
/// resource does not exist, the Event refers to the manifest's kind and name. Delivery is best effort: an Event that cannot be written is
/// dropped and never blocks reconciliation.
/// </summary>
/// <param name="findReference">Finds a cluster's custom resource. Returns null if the resource does not exist.</param>
internal sealed partial class EventWriter(
    IKubernetes client,
    ImmutableArray<ManifestKind> kinds,
    Func<ClusterKey, CancellationToken, Task<V1ObjectReference?>> findReference,
    ILeadership leadership,
    TimeProvider time,
    ILogger<EventWriter> logger
)
{
    private const int QueueCapacity = 500;

    /// <summary>The maximum length of an Event's note, according to the Kubernetes API reference.</summary>
    private const int MaxNoteLength = 1024;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private readonly Channel<ClusterEvent> _queue = Channel.CreateBounded<ClusterEvent>(
        new BoundedChannelOptions(QueueCapacity) { FullMode = BoundedChannelFullMode.DropOldest }
    );
    private bool _isFailing;

    public void Write(ClusterEvent clusterEvent) => _queue.Writer.TryWrite(clusterEvent);

    /// <summary>Closes the queue. <see cref="RunAsync"/> returns after it has written the remaining events.</summary>
    public void Complete() => _queue.Writer.TryComplete();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var clusterEvent in _queue.Reader.ReadAllAsync(cancellationToken))
        {
            if (leadership.IsLeader)
            {
                await WriteOrDropAsync(clusterEvent, cancellationToken);
            }
        }
    }

    private async Task WriteOrDropAsync(ClusterEvent clusterEvent, CancellationToken cancellationToken)
    {
        using var timeout = new TimeLimit(CallTimeout, time, cancellationToken);
        try
        {
            var customResource = await findReference(clusterEvent.Cluster, timeout.Token);
            await client.CoreV1.CreateNamespacedEventAsync(
                CreateEvent(clusterEvent, customResource),
                clusterEvent.Cluster.Namespace,
                cancellationToken: timeout.Token
            );
            _isFailing = false;
        }
        catch (Exception error) when (IsApiErrorOrTimeout(error, cancellationToken))
        {
            // If several writes fail in a row, log only the first failure. An API server that rejects one Event usually rejects all Events.
            if (!_isFailing)
            {
                _isFailing = true;
                LogDropped(clusterEvent.Cluster, (error as HttpOperationException)?.Response.Content ?? error.Message);
            }
        }
    }

    private static bool IsApiErrorOrTimeout(Exception error, CancellationToken cancellationToken)
    {
        var isTimeout = error is OperationCanceledException && !cancellationToken.IsCancellationRequested;
        return isTimeout || error is HttpOperationException or HttpRequestException or IOException;
    }

    private static string TruncateNote(string note) =>
        note.Length <= MaxNoteLength ? note : string.Concat(note.AsSpan(0, MaxNoteLength - 1), "…");

    private Corev1Event CreateEvent(ClusterEvent clusterEvent, V1ObjectReference? reference)
    {
        var kind = kinds.First(kind => kind.Domain == clusterEvent.Cluster.Domain);
        var now = time.GetUtcNow().UtcDateTime;
        return new()
        {
            Metadata = new() { GenerateName = $"{clusterEvent.Cluster.Name}.", NamespaceProperty = clusterEvent.Cluster.Namespace },
            InvolvedObject = reference
                ?? new()
                {
                    ApiVersion = kind.ApiVersion,
                    Kind = kind.Name,
                    NamespaceProperty = clusterEvent.Cluster.Namespace,
                    Name = clusterEvent.Cluster.Name,
                },
            Type = clusterEvent.IsWarning ? "Warning" : "Normal",
            Reason = clusterEvent.Reason,
            Message = TruncateNote(clusterEvent.Text),
            Source = new() { Component = ObjectLabels.FieldManager },
            ReportingComponent = ObjectLabels.FieldManager,
            ReportingInstance = Environment.MachineName,
            FirstTimestamp = now,
            LastTimestamp = now,
            Count = 1,
        };
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Cluster}: cannot write a Kubernetes Event (further errors are not logged until a write succeeds): {Reason}"
    )]
    private partial void LogDropped(ClusterKey cluster, string reason);
}
