using System.Net;
using System.Threading.Channels;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Api;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Sandbox.Api;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

public sealed class EtcdObserverTests
{
    private static readonly ClusterKey Cluster = new("etcd", "default", "orders");
    private static readonly OwnerId Owner = new("default");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>
    /// Node responses arrive on different threads, and the history is not thread-safe. Recording an unresponsive member in the history
    /// reads the clock, which makes the update visible to this test.
    /// </summary>
    [Fact]
    public async Task Member_history_is_not_updated_while_another_node_request_is_pending()
    {
        await using var api = await ApiServer.StartAsync(new ApiServerOptions(), Token);
        var nodeRequests = new HeldNodeRequests();
        var maxAge = TimeSpan.FromMinutes(10);
        using var connection = ApiConnection.Open(api.ClientConfiguration(), maxAge, TimeProvider.System, nodeRequests);
        var client = connection.Client;
        await CreatePendingPodAsync(client, 0);
        await CreatePendingPodAsync(client, 1);
        var cache = new KubernetesCache(connection, Owner, new() { MaxAge = maxAge }, TimeProvider.System, NullLoggerFactory.Instance);
        var view = new KubernetesView(cache);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var watching = cache.RunAsync(stop.Token);
        await view.WaitSyncedAsync(Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
        var clock = new CountingClock();
        using var endpoints = new EtcdEndpoints(EtcdEndpoints.DefaultDeadline, clock);
        var observer = new EtcdObserver(view, new(client), new(client, clock), new SecretReader(client, "tls"), endpoints, new(), clock);

        var observing = observer.ObserveAsync(Cluster, Owner, Token);
        var first = await nodeRequests.Pending.Reader.ReadAsync(Token);
        var second = await nodeRequests.Pending.Reader.ReadAsync(Token);
        var readsBefore = clock.Reads;
        first.SetResult();
        var readsBetween = clock.Reads;
        second.SetResult();
        var live = await observing;

        Assert.Equal(readsBefore, readsBetween);
        Assert.True(clock.Reads > readsBetween);
        Assert.Equal(
            ["node worker-0 no longer exists", "node worker-1 no longer exists"],
            live.Members.Select(member => member.Pod?.NodeNotReadyReason)
        );
    }

    private static Task<V1Pod> CreatePendingPodAsync(Kubernetes client, int index)
    {
        var labels = new Dictionary<string, string> { [ObjectLabels.Owner] = Owner.Label, [ObjectLabels.Member] = $"orders-{index}" };
        var pod = new V1Pod
        {
            Metadata = new() { Name = $"orders-{index}-0", Labels = labels },
            Spec = new() { NodeName = $"worker-{index}", Containers = [new() { Name = "etcd", Image = "etcd" }] },
        };
        return client.CoreV1.CreateNamespacedPodAsync(pod, Cluster.Namespace, cancellationToken: Token);
    }

    /// <summary>Holds each node request until the test releases it. The caller then continues synchronously on the test's thread.</summary>
    private sealed class HeldNodeRequests : DelegatingHandler
    {
        public Channel<TaskCompletionSource> Pending { get; } = Channel.CreateUnbounded<TaskCompletionSource>();

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (!request.RequestUri!.AbsolutePath.StartsWith("/api/v1/nodes/", StringComparison.Ordinal))
            {
                return await base.SendAsync(request, cancellationToken);
            }

            var release = new TaskCompletionSource();
            await Pending.Writer.WriteAsync(release, cancellationToken);
            await release.Task;
            return new(HttpStatusCode.NotFound);
        }
    }

    private sealed class CountingClock : TimeProvider
    {
        public long Reads { get; private set; }

        public override long GetTimestamp() => ++Reads;
    }
}
