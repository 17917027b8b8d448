using GitOpsOperator.Operator.Outputs.Events;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Reconcile.Status.History;
using GitOpsOperator.Sandbox.Api;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Operator.Tests.Outputs.Events;

public sealed class EventWriterTests
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Step_event_references_the_kind_and_name_of_the_manifest()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await world.StartOperatorAsync("telling");

        await OperatorWorld.UntilAsync(
            async () => (await EventsAsync(client)).Any(published => published.Reason == "StartSeed"),
            "the seed's start is told"
        );
        var published = (await EventsAsync(client)).Single(published => published.Reason == "StartSeed");
        Assert.Equal(
            ("gitops-operator.dev/v1alpha1", "EtcdCluster", "default", "orders"),
            (
                published.InvolvedObject.ApiVersion,
                published.InvolvedObject.Kind,
                published.InvolvedObject.NamespaceProperty,
                published.InvolvedObject.Name
            )
        );
        Assert.Equal("start orders-0 as the seed of a new cluster", published.Message);
        Assert.Equal(("Normal", "gitops-operator"), (published.Type, published.ReportingComponent));
    }

    [Fact]
    public async Task Blocked_and_refused_events_are_warnings_and_long_messages_are_truncated()
    {
        var published = await WriteAsync(
            Leadership.Unconditional,
            new(Orders, ClusterEventKind.Converged, "Converged", "converged at 2"),
            new(Orders, ClusterEventKind.Blocked, "NeedsApproval", new string('x', 3000)),
            new(Orders, ClusterEventKind.Refused, "VersionOutOfReach", "refused")
        );

        Assert.Equal(["converged at 2", new string('x', 1023) + "…", "refused"], published.Select(entry => entry.Message));
        Assert.Equal(["Normal", "Warning", "Warning"], published.Select(entry => entry.Type));
    }

    [Fact]
    public async Task Replica_without_the_Lease_writes_no_events() =>
        Assert.Empty(await WriteAsync(new LostLeadership(), new ClusterEvent(Orders, ClusterEventKind.Step, "AddLearner", "add")));

    [Fact]
    public async Task Rejected_events_do_not_block_later_events()
    {
        await using var api = await ApiServer.StartAsync(new ApiServerOptions(), Token);
        var refused = 0;
        using var client = new Kubernetes(api.ClientConfiguration(), new RejectingHandler(() => ++refused <= 2));
        var writer = new EventWriter(
            client,
            Modules.AllKinds,
            (_, _) => Task.FromResult<V1ObjectReference?>(null),
            Leadership.Unconditional,
            TimeProvider.System,
            NullLogger<EventWriter>.Instance
        );
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var running = writer.RunAsync(stop.Token);

        foreach (var number in Enumerable.Range(0, 4))
        {
            writer.Write(new(Orders, ClusterEventKind.Step, "AddLearner", $"add {number}"));
        }

        await OperatorWorld.UntilAsync(async () => (await EventsAsync(client)).Count == 2, "the later ones are there");
        Assert.Equal(["add 2", "add 3"], (await EventsAsync(client)).Select(published => published.Message).Order());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    private static async Task<IReadOnlyList<Corev1Event>> WriteAsync(ILeadership leadership, params ClusterEvent[] notices)
    {
        await using var api = await ApiServer.StartAsync(new ApiServerOptions(), Token);
        using var client = new Kubernetes(api.ClientConfiguration());
        var writer = new EventWriter(
            client,
            Modules.AllKinds,
            (_, _) => Task.FromResult<V1ObjectReference?>(null),
            leadership,
            TimeProvider.System,
            NullLogger<EventWriter>.Instance
        );
        foreach (var notice in notices)
        {
            writer.Write(notice);
        }

        writer.Complete();
        await writer.RunAsync(Token);
        return
        [
            .. (await EventsAsync(client)).OrderBy(published =>
                long.Parse(published.Metadata.ResourceVersion, System.Globalization.CultureInfo.InvariantCulture)
            ),
        ];
    }

    private static async Task<IReadOnlyList<Corev1Event>> EventsAsync(Kubernetes client) =>
        [.. (await client.CoreV1.ListNamespacedEventAsync("default", cancellationToken: Token)).Items];

    private sealed class LostLeadership : ILeadership
    {
        public bool IsLeader => false;
    }

    private sealed class RejectingHandler(Func<bool> refuses) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.Method == HttpMethod.Post && refuses()
                ? Task.FromResult(
                    new HttpResponseMessage(HttpStatusCode.Forbidden)
                    {
                        Content = new StringContent("events is forbidden"),
                        RequestMessage = request,
                    }
                )
                : base.SendAsync(request, cancellationToken);
    }
}
