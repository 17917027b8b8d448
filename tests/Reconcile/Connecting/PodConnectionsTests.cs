using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text.Json;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Connecting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Tests.Connecting;

/// <summary>Tests the errors that a command reports when it connects to members through the API server.</summary>
public sealed class PodConnectionsTests
{
    private const string Node = "the API server cannot reach the kubelet for pod default/a-0 (HTTP 502). Check that the pod's node";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(
        403,
        "this account does not have permission to port-forward to pods in namespace default. Grant get and create on pods/portforward"
    )]
    [InlineData(404, "pod default/a-0 does not exist. Try again")]
    [InlineData(400, "the API server rejected port forwarding to pod default/a-0 (HTTP 400). Check that all proxies")]
    [InlineData(502, Node)]
    public async Task Unreachable_member_error_explains_the_cause_and_the_fix(int code, string words)
    {
        await using var api = await StartAsync(_ => code);
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = api.Urls.Single() });
        var connections = new PodConnections(client, null, isInPod: false, TimeProvider.System);

        await Assert.ThrowsAsync<HttpRequestException>(() => QueryAsync(connections, "a-0"));

        var error = Assert.Throws<CommandException>(connections.ThrowIfMembersUnreachable);
        Assert.StartsWith($"cannot reach a-0.a.default.svc:2379: {words}", error.Message, StringComparison.Ordinal);
    }

    /// <summary>
    /// If other members are reachable, the error indicates a failed node rather than a problem with the command's connection.
    /// </summary>
    [Fact]
    public async Task Member_with_an_unreachable_kubelet_is_reported_as_unresponsive()
    {
        await using var api = await StartAsync(pod => pod == "a-0" ? 502 : 101);
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = api.Urls.Single() });
        var connections = new PodConnections(client, null, isInPod: false, TimeProvider.System);

        await Assert.ThrowsAsync<HttpRequestException>(() => QueryAsync(connections, "a-0"));
        Assert.Equal("served", await QueryAsync(connections, "a-1"));

        connections.ThrowIfMembersUnreachable();
        Assert.Equal(
            "a-0 is not responding to requests forwarded through the API server",
            connections.DescribeUnresponsiveMembers(["a-0"])
        );
        Assert.Null(connections.DescribeUnresponsiveMembers([]));
    }

    [Fact]
    public async Task Malformed_API_response_does_not_break_the_next_connection()
    {
        var reads = 0;
        await using var api = await StartAsync(_ => 101, _ => ++reads == 1 ? "{" : null);
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = api.Urls.Single() });
        var connections = new PodConnections(client, null, isInPod: false, TimeProvider.System);

        await Assert.ThrowsAsync<HttpRequestException>(() => QueryAsync(connections, "a-0"));

        Assert.Equal("served", await QueryAsync(connections, "a-0"));
    }

    /// <summary>Simulates a network policy that drops the command's packets. A listener with a full backlog has the same effect.</summary>
    [Fact]
    public async Task In_cluster_connection_falls_back_from_direct_to_the_API_server()
    {
        await using var api = await StartAsync(_ => 101);
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = api.Urls.Single() });
        var connections = new PodConnections(client, null, isInPod: true, TimeProvider.System);
        connections.AddHost("127.0.0.1", new("default", "a-0"));
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen(0);
        using var first = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await first.ConnectAsync(listener.LocalEndPoint!, Token);

        Assert.Equal("served", await QueryAsync(connections, new Uri($"http://{listener.LocalEndPoint}/")));

        // After one direct connection has succeeded, a failed connection means that the member is unresponsive.
        Assert.Equal("served", await QueryAsync(connections, new Uri($"http://127.0.0.1:{new Uri(api.Urls.Single()).Port}/served")));
        await Assert.ThrowsAnyAsync<Exception>(() => QueryAsync(connections, new Uri($"http://{listener.LocalEndPoint}/")));
        connections.ThrowIfMembersUnreachable();
        Assert.Null(connections.DescribeUnresponsiveMembers(["a-0"]));
    }

    /// <summary>The pod may be gone, and the other connections stay open, so no later attempt clears the error.</summary>
    [Fact]
    public async Task Failed_port_forwarding_stops_blocking_the_operator_if_it_is_not_attempted_again()
    {
        var time = new FakeTimeProvider();
        await using var api = await StartAsync(_ => 403);
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = api.Urls.Single() });
        var connections = new PodConnections(client, null, isInPod: false, time);
        await Assert.ThrowsAsync<HttpRequestException>(() => QueryAsync(connections, "a-0"));
        Assert.Throws<CommandException>(() => connections.EnsurePortForwardingWorks("default"));

        time.Advance(TimeSpan.FromMinutes(1));

        connections.EnsurePortForwardingWorks("default");
        await Assert.ThrowsAsync<HttpRequestException>(() => QueryAsync(connections, "a-0"));
        Assert.Throws<CommandException>(() => connections.EnsurePortForwardingWorks("default"));
    }

    [Fact]
    public async Task Earlier_success_does_not_hide_a_revoked_permission()
    {
        var status = 101;
        await using var api = await StartAsync(_ => status);
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = api.Urls.Single() });
        var connections = new PodConnections(client, null, isInPod: false, new FakeTimeProvider());
        await Task.WhenAll(QueryAsync(connections, "a-0"), QueryAsync(connections, "a-1"));

        status = 403;
        await Assert.ThrowsAsync<HttpRequestException>(() => QueryAsync(connections, "a-0"));

        Assert.Throws<CommandException>(connections.ThrowIfMembersUnreachable);
        Assert.Throws<CommandException>(() => connections.EnsurePortForwardingWorks("default"));
        connections.EnsurePortForwardingWorks("other");
    }

    /// <summary>A terminating pod can lose its DNS record before it stops being ready.</summary>
    [Fact]
    public async Task Terminating_pod_does_not_make_the_operator_choose_port_forwarding()
    {
        await using var api = await StartAsync(_ => 403, _ => ReadyPodWithoutDnsRecord(deletedAt: "2026-01-01T00:00:00Z"));
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = api.Urls.Single() });
        var connections = new PodConnections(client, null, isInPod: false, TimeProvider.System, isLongRunning: true);

        var error = await Assert.ThrowsAsync<HttpRequestException>(() => QueryAsync(connections, "a-0"));

        Assert.Contains("does not exist yet or is not ready", error.Message, StringComparison.Ordinal);
        connections.EnsurePortForwardingWorks("default");
    }

    [Fact]
    public async Task Missing_pod_does_not_prevent_a_concurrent_connection_to_a_ready_pod()
    {
        var requested = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var released = new ManualResetEventSlim();
        await using var api = await StartAsync(_ => 101, pod => pod == "a-0" ? RespondLate() : ReadyPodWithoutDnsRecord());
        using var client = new Kubernetes(new KubernetesClientConfiguration { Host = api.Urls.Single() });
        var connections = new PodConnections(client, null, isInPod: false, TimeProvider.System, isLongRunning: true);
        var first = QueryAsync(connections, "a-0");
        await requested.Task.WaitAsync(Token);

        Assert.Equal("served", await QueryAsync(connections, "a-1"));

        released.Set();
        Assert.Equal("served", await first);

        string? RespondLate()
        {
            requested.SetResult();
            released.Wait(Token);
            return null;
        }
    }

    /// <summary>The host name is too long for DNS, so its lookup fails without a query to any server.</summary>
    private static string ReadyPodWithoutDnsRecord(string? deletedAt = null) =>
        $$"""
            {
              "metadata": { "deletionTimestamp": {{JsonSerializer.Serialize(deletedAt)}} },
              "spec": { "hostname": "{{new string('a', 64)}}", "subdomain": "a" },
              "status": { "podIP": "127.0.0.1", "conditions": [{ "type": "Ready", "status": "True" }] }
            }
            """;

    private static Task<string> QueryAsync(PodConnections connections, string pod) =>
        QueryAsync(connections, new Uri($"http://{pod}.a.default.svc:2379/"));

    private static async Task<string> QueryAsync(PodConnections connections, Uri address)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, ConnectCallback = connections.ConnectAsync });
        return await http.GetStringAsync(address, Token);
    }

    /// <param name="getStatus">
    /// Returns the HTTP status for a port-forward request to a pod. Status 101 opens a connection that serves one page.
    /// </param>
    /// <param name="pod">Returns the API server's response body for a pod, or null if the pod does not exist.</param>
    private static async Task<WebApplication> StartAsync(Func<string, int> getStatus, Func<string, string?>? pod = null)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var api = builder.Build();
        api.Urls.Add("http://127.0.0.1:0");
        api.UseWebSockets();
        api.MapGet("/served", () => "served");
        api.MapGet("/api/v1/namespaces/default/pods/{name}", (string name) =>
            pod?.Invoke(name) is { } text ? Results.Text(text, "application/json") : Results.NotFound()
        );
        api.MapGet("/api/v1/namespaces/default/pods/{pod}/portforward", async (HttpContext context, string pod) =>
        {
            if (getStatus(pod) is not StatusCodes.Status101SwitchingProtocols and var code)
            {
                context.Response.StatusCode = code;
                return;
            }

            using var socket = await context.WebSockets.AcceptWebSocketAsync("v4.channel.k8s.io");
            await socket.SendAsync(new byte[] { 0, 75, 9 }, WebSocketMessageType.Binary, endOfMessage: true, context.RequestAborted);
            await socket.ReceiveAsync(new byte[4096], context.RequestAborted);
            await socket.SendAsync(
                "\0HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nserved"u8.ToArray(),
                WebSocketMessageType.Binary,
                endOfMessage: true,
                context.RequestAborted
            );
            await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, null, context.RequestAborted);
        });
        await api.StartAsync(Token);
        return api;
    }
}
