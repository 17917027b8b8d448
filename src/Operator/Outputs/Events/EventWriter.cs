using System.Collections.Immutable;
using System.Threading.Channels;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Writing;
using GitOpsOperator.Specs;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Outputs.Events;

/// <summary>
/// Publishes a Kubernetes Event when the operator runs a step, refuses a change or finishes a change. An Event is also published when a
/// cluster needs manual action. An Event refers to the cluster's custom resource, so that <c>kubectl describe</c> shows the Event. If that
/// resource does not exist, the Event refers to the manifest's kind and name. Delivery is best effort: an Event that cannot be written is
/// dropped and never blocks reconciliation.
/// </summary>
/// <param name="show">Finds a cluster's custom resource. Returns null if the resource does not exist.</param>
internal sealed partial class EventWriter(
    IKubernetes client,
    ImmutableArray<DocumentKind> kinds,
    Func<ClusterKey, CancellationToken, Task<V1ObjectReference?>> show,
    ILeadership leadership,
    TimeProvider time,
    ILogger<EventWriter> logger
)
{
    private const int Waiting = 500;

    /// <summary>The maximum length of an Event's note, according to the Kubernetes API reference.</summary>
    private const int MaxNoteLength = 1024;

    private static readonly TimeSpan CallLimit = TimeSpan.FromSeconds(5);

    private readonly Channel<ClusterEvent> _pending = Channel.CreateBounded<ClusterEvent>(
        new BoundedChannelOptions(Waiting) { FullMode = BoundedChannelFullMode.DropOldest }
    );
    private bool _failing;

    /// <summary>Queues an event without blocking.</summary>
    public void Write(ClusterEvent news) => _pending.Writer.TryWrite(news);

    /// <summary>Closes the queue. <see cref="RunAsync"/> returns after it has written the remaining events.</summary>
    public void Complete() => _pending.Writer.TryComplete();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await foreach (var news in _pending.Reader.ReadAllAsync(cancellationToken))
        {
            if (leadership.IsLeader)
            {
                await TryWriteAsync(news, cancellationToken);
            }
        }
    }

    private async Task TryWriteAsync(ClusterEvent news, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(CallLimit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await client.CoreV1.CreateNamespacedEventAsync(
                EventOf(news, await show(news.Cluster, either.Token)),
                news.Cluster.Namespace,
                cancellationToken: either.Token
            );
            _failing = false;
        }
        catch (Exception error)
            when (error is HttpOperationException or HttpRequestException or IOException
                || (error is OperationCanceledException && !cancellationToken.IsCancellationRequested)
            )
        {
            // If several writes fail in a row, log only the first failure. An API server that rejects one Event usually rejects all Events.
            if (!_failing)
            {
                _failing = true;
                LogDropped(news.Cluster, (error as HttpOperationException)?.Response.Content ?? error.Message);
            }
        }
    }

    private Corev1Event EventOf(ClusterEvent news, V1ObjectReference? shown)
    {
        var kind = kinds.First(kind => kind.Domain == news.Cluster.Domain);
        var now = time.GetUtcNow().UtcDateTime;
        return new()
        {
            Metadata = new() { GenerateName = $"{news.Cluster.Name}.", NamespaceProperty = news.Cluster.Namespace },
            InvolvedObject =
                shown
                ?? new()
                {
                    ApiVersion = kind.ApiVersion,
                    Kind = kind.Name,
                    NamespaceProperty = news.Cluster.Namespace,
                    Name = news.Cluster.Name,
                },
            Type = news.IsWarning ? "Warning" : "Normal",
            Reason = news.Reason,
            Message = news.Text.Length <= MaxNoteLength ? news.Text : string.Concat(news.Text.AsSpan(0, MaxNoteLength - 1), "…"),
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
