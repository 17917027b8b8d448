using System.Net.Sockets;
using GitOpsOperator.Operator.Outputs;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.Tests.Outputs.Http;
using GitOpsOperator.Operator.Webhooks;
using Quartz;

namespace GitOpsOperator.Operator.Tests.Webhooks;

/// <summary>Tests the polls that a webhook triggers, and the limits that protect the endpoint.</summary>
[Collection(OneOperator.Name)]
public sealed class WebhookPollTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Webhook_triggers_immediate_reconciliation_of_a_new_commit()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, "github");
        await WebhookFixture.FirstPollAsync(host);
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var orders = await File.ReadAllTextAsync(Path.Combine(world.Folder, "repository", "orders.yaml"), Token);

        world.Commit("invoices.yaml", _ => orders.Replace("orders", "invoices", StringComparison.Ordinal));
        var committed = TimeProvider.System.GetTimestamp();
        Assert.Equal(HttpStatusCode.Accepted, (await WebhookFixture.CallAsync(host, "{}", headers: WebhookFixture.Signed("{}"))).Code);

        await OperatorWorld.UntilAsync(
            async () =>
                (await client.CoreV1.ListNamespacedConfigMapAsync("default", cancellationToken: Token)).Items.Any(map =>
                    map.Metadata.Name == "invoices-record"
                ),
            "the new cluster has its record"
        );
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"from the commit to the first step: {TimeProvider.System.GetElapsedTime(committed).TotalSeconds:F2} s"
        );
    }

    [Fact]
    public async Task Webhook_also_triggers_a_pull_request_poll()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(
            world,
            "github",
            pulls: new()
            {
                Api = LoopbackPorts.RefusingUrl,
                Repository = "team/platform",
                TokenFile = world.Write("token", "t"),
                Interval = TimeSpan.FromHours(1),
            }
        );
        await WebhookFixture.FirstPollAsync(host);
        var scheduler = await host.Services.GetRequiredService<ISchedulerFactory>().GetScheduler(Token);
        var job = PullRequestJob.CreateKey("platform");
        await OperatorWorld.UntilAsync(async () => await scheduler.GetJobDetail(job, Token) is not null, "they are scheduled");
        var polled = new TaskCompletionSource();
        scheduler.ListenerManager.AddJobListener(new FiredJob(job, polled));

        Assert.Equal(HttpStatusCode.Accepted, (await WebhookFixture.CallAsync(host, "{}", headers: WebhookFixture.Signed("{}"))).Code);

        await polled.Task.WaitAsync(Token);
    }

    /// <summary>A pass can take a long time if there are many pull requests or the server is slow.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Webhook_during_a_long_pass_triggers_another_pass_afterward()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, "github");
        await WebhookFixture.FirstPollAsync(host);
        var started = new TaskCompletionSource();
        var goOn = new TaskCompletionSource();
        var passes = 0;
        OperatorWorld.State(host).Repositories.Polled += _ =>
        {
            if (Interlocked.Increment(ref passes) == 1)
            {
                started.SetResult();
                goOn.Task.GetAwaiter().GetResult();
            }
        };
        Assert.Equal(HttpStatusCode.Accepted, (await WebhookFixture.CallAsync(host, "{}", headers: WebhookFixture.Signed("{}"))).Code);
        await started.Task.WaitAsync(Token);

        Assert.Equal(HttpStatusCode.Accepted, (await WebhookFixture.CallAsync(host, "{}", headers: WebhookFixture.Signed("{}"))).Code);

        // Wait longer than Quartz's misfire threshold.
        await Task.Delay(TimeSpan.FromSeconds(7), Token);
        goOn.SetResult();
        await OperatorWorld.UntilAsync(() => Task.FromResult(passes > 1), "another pass");
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Webhook_burst_is_rate_limited_and_coalesced_into_few_polls()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, "github");
        await WebhookFixture.FirstPollAsync(host);
        var polls = 0;
        OperatorWorld.State(host).Repositories.Polled += _ => Interlocked.Increment(ref polls);
        var began = TimeProvider.System.GetTimestamp();

        // Send the same request repeatedly, as in a replay attack.
        var responses = await Task.WhenAll(
            Enumerable.Range(0, 500).Select(_ => WebhookFixture.CallAsync(host, "{}", headers: WebhookFixture.Signed("{}")))
        );

        // On a busy machine, the requests take longer than one second, which allows additional polls.
        var maxPolls = 2 + (int)(TimeProvider.System.GetElapsedTime(began) / PollHints.MinInterval);
        Assert.All(responses, response =>
            Assert.Contains(response.Code, (HttpStatusCode[])[HttpStatusCode.Accepted, HttpStatusCode.TooManyRequests])
        );
        Assert.Contains(responses, response => response.Code == HttpStatusCode.TooManyRequests);
        await Task.Delay(PollHints.MinInterval * 3, Token);
        Assert.InRange(polls, 1, maxPolls);
    }

    /// <summary>Otherwise, any client that can reach the port could block the Git provider's webhooks.</summary>
    [Fact]
    public async Task Unauthenticated_requests_do_not_consume_the_webhook_rate_limit()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, "github");
        await WebhookFixture.FirstPollAsync(host);

        var strangers = await Task.WhenAll(
            Enumerable
                .Range(0, WebhookRoutes.MaxCalls / 2)
                .Select(_ => WebhookFixture.CallAsync(host, "{}", headers: WebhookFixture.Signed("{}", "a guess")))
        );
        var forge = await Task.WhenAll(
            Enumerable
                .Range(0, WebhookRoutes.MaxCalls * 3 / 4)
                .Select(_ => WebhookFixture.CallAsync(host, "{}", headers: WebhookFixture.Signed("{}")))
        );

        Assert.All(strangers, response => Assert.Equal(HttpStatusCode.Unauthorized, response.Code));
        Assert.All(forge, response => Assert.Equal(HttpStatusCode.Accepted, response.Code));
    }

    [Fact]
    public async Task Standby_forwards_the_webhook_to_the_leader_and_does_not_poll()
    {
        await using var world = await OperatorWorld.StartAsync();
        var active = await WebhookFixture.StartOperatorAsync(world, "github");
        await WebhookFixture.FirstPollAsync(active);
        var standby = await WebhookFixture.StartOperatorAsync(world, "github", name: "standby");
        await OperatorWorld.UntilReadyAsync(standby);
        var polls = 0;
        OperatorWorld.State(active).Repositories.Polled += _ => Interlocked.Increment(ref polls);

        Assert.Equal(
            HttpStatusCode.Unauthorized,
            (await WebhookFixture.CallAsync(standby, "{}", headers: WebhookFixture.Signed("{}", "another"))).Code
        );
        Assert.Equal(HttpStatusCode.Accepted, (await WebhookFixture.CallAsync(standby, "{}", headers: WebhookFixture.Signed("{}"))).Code);

        await OperatorWorld.UntilAsync(() => Task.FromResult(polls > 0), "the active replica has polled");
        Assert.False(OperatorWorld.State(standby).Repositories["platform"].IsPolled);

        // A forwarded request is not forwarded again, and it cannot be forged without the secret.
        Assert.Equal(
            HttpStatusCode.ServiceUnavailable,
            (await WebhookFixture.CallAsync(standby, "", headers: WebhookFixture.OfStandby("platform"))).Code
        );
        Assert.Equal(
            HttpStatusCode.Accepted,
            (await WebhookFixture.CallAsync(active, "", headers: WebhookFixture.OfStandby("platform"))).Code
        );
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            (await WebhookFixture.CallAsync(active, "", headers: WebhookFixture.OfStandby("other"))).Code
        );
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            (await WebhookFixture.CallAsync(active, "", headers: WebhookFixture.OfStandby("platform", "another"))).Code
        );
        Assert.Equal(
            HttpStatusCode.Unauthorized,
            (await WebhookFixture.CallAsync(active, "{}", headers: [(LeaderClient.ForwardedHeader, "1"), WebhookFixture.Signed("{}")])).Code
        );
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task Forwarding_fails_if_the_leader_is_unknown_or_unreachable(bool isKnown)
    {
        var leadership = new LeadershipState("standby", TimeSpan.FromSeconds(10), TimeProvider.System);
        leadership.SetOtherHolderUrl(isKnown ? new(LoopbackPorts.RefusingUrl) : null);
        using var calls = new WebhookForwarder(leadership, TimeProvider.System);

        Assert.False(await calls.ForwardAsync("platform", [WebhookFixture.Secret], Token));
    }

    [Fact]
    public async Task Oversized_body_is_rejected_with_413_and_is_not_buffered()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, "github");
        using var connection = await ConnectAsync(host.Services.GetRequiredService<HttpEndpoint>().Address!);
        var response = ReadResponseAsync(connection);
        var before = GC.GetTotalMemory(forceFullCollection: true);
        var chunk = Encoding.ASCII.GetBytes($"10000\r\n{new string('a', 0x10000)}\r\n");
        var sent = 0L;
        try
        {
            while (sent < 5L << 30)
            {
                sent += await connection.SendAsync(chunk, Token);
            }
        }
        catch (SocketException)
        {
            // The server closed the connection, as the test expects.
        }

        Assert.InRange(sent, WebhookRoutes.MaxBodyBytes, 3L * WebhookRoutes.MaxBodyBytes);
        Assert.Contains("413", await response, StringComparison.Ordinal);
        Assert.InRange(GC.GetTotalMemory(forceFullCollection: true) - before, long.MinValue, WebhookRoutes.MaxBodyBytes / 2);
        Assert.Equal(HttpStatusCode.OK, (await OperatorWorld.QueryAsync(host, "/healthz")).Code);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Slow_body_times_out_with_408()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await WebhookFixture.StartOperatorAsync(world, "github");
        using var connection = await ConnectAsync(host.Services.GetRequiredService<HttpEndpoint>().Address!);
        var response = ReadResponseAsync(connection);

        // Send faster than the server's minimum rate of 240 bytes per second, so that this limit does not cause the timeout.
        while (!response.IsCompleted)
        {
            try
            {
                await connection.SendAsync(Encoding.ASCII.GetBytes($"190\r\n{new string('a', 0x190)}\r\n"), Token);
            }
            catch (SocketException)
            {
                break;
            }

            await Task.Delay(500, Token);
        }

        Assert.Contains("408", await response, StringComparison.Ordinal);
    }

    /// <summary>Signals when a job starts.</summary>
    private sealed class FiredJob(JobKey job, TaskCompletionSource fired) : IJobListener
    {
        public string Name => nameof(FiredJob);

        public ValueTask JobToBeExecuted(IJobExecutionContext context, CancellationToken cancellationToken = default)
        {
            if (context.JobDetail.Key.Equals(job))
            {
                fired.TrySetResult();
            }

            return ValueTask.CompletedTask;
        }

        public ValueTask JobExecutionVetoed(IJobExecutionContext context, CancellationToken cancellationToken = default) =>
            ValueTask.CompletedTask;

        public ValueTask JobWasExecuted(
            IJobExecutionContext context,
            JobExecutionException? jobException,
            CancellationToken cancellationToken = default
        ) => ValueTask.CompletedTask;
    }

    private static async Task<Socket> ConnectAsync(Uri address)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Parse(address.Host), address.Port, Token);
        var (name, value) = WebhookFixture.Signed("{}");
        await socket.SendAsync(
            Encoding.ASCII.GetBytes(
                $"POST /webhooks/platform HTTP/1.1\r\nHost: operator\r\n{name}: {value}\r\nTransfer-Encoding: chunked\r\n\r\n"
            ),
            Token
        );
        return socket;
    }

    /// <summary>Returns the status line of the response.</summary>
    private static async Task<string> ReadResponseAsync(Socket connection)
    {
        var buffer = new byte[4096];
        return Encoding.ASCII.GetString(buffer, 0, await connection.ReceiveAsync(buffer, Token)).Split('\r')[0];
    }
}
