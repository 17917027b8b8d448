using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Election;
using GitOpsOperator.Operator.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Cli.Tests.Client;

/// <summary>Tests the commands against an operator that is busy or is changing its active replica.</summary>
[Tier(Tier.Long)]
public sealed class SlowOperatorTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("status")]
    [InlineData("events")]
    public async Task Request_to_an_unresponsive_operator_times_out_as_set_by_the_timeout_flag(string command)
    {
        await using var server = await ServeAsync(context => Task.Delay(Timeout.InfiniteTimeSpan, context.RequestAborted));

        var (code, text) = await RunAsync(command, "--server", $"{server.Address}", "--timeout", "1s");

        Assert.Equal((2, $"The operator at {server.Address} does not respond: timed out after 1 s\n"), (code, text));
    }

    [Theory, InlineData("status"), InlineData("diff")]
    public async Task Operator_from_another_release_is_reported(string command)
    {
        await using var server = await ServeAsync(context => RespondAsync(context, new() { Operator = new() { IsActive = true } }));

        var (code, text) = await RunAsync(command, "--server", $"{server.Address}");

        Assert.Equal(2, code);
        Assert.Contains("Upgrade both together", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_watch_continues_after_a_failed_request()
    {
        var responses = new Queue<RequestDelegate>([
            context => RespondAsync(context, Status("Progressing")),
            context => Fail(context, HttpStatusCode.ServiceUnavailable),
            context => RespondAsync(context, Status("Converged")),
            // The watch exits only on an authentication error.
            context => Fail(context, HttpStatusCode.Unauthorized),
        ]);
        await using var server = await ServeAsync(context => responses.Dequeue()(context));

        var (_, text) = await RunAsync("status", "--watch", "--server", $"{server.Address}");

        Assert.Contains("does not respond", text, StringComparison.Ordinal);
        Assert.Contains("etcd/orders  Converged", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Status_watch_cannot_send_commands_to_a_terminal_or_a_CI_runner()
    {
        var hostile = Status("Converged");
        hostile.Clusters![0].Summary = "\u001b[2J##vso[task.complete]";
        var responses = new Queue<RequestDelegate>([
            context => RespondAsync(context, Status("Progressing")),
            context => RespondAsync(context, hostile),
            context => Fail(context, HttpStatusCode.Unauthorized),
        ]);
        await using var server = await ServeAsync(context => responses.Dequeue()(context));

        var (_, text) = await RunAsync("status", "--watch", "--server", $"{server.Address}");

        Assert.Contains("·[2J#\u200b#vso[task.complete]", text, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Wait_reports_once_why_the_operator_does_not_respond_and_keeps_waiting()
    {
        var requestCount = 0;
        await using var server = await ServeAsync(context =>
            Interlocked.Increment(ref requestCount) switch
            {
                <= 2 => Fail(context, HttpStatusCode.BadGateway),
                _ => Fail(context, HttpStatusCode.Unauthorized),
            }
        );

        var (_, text) = await RunAsync("wait", "etcd/orders", "--server", $"{server.Address}");

        Assert.Equal(3, requestCount);
        Assert.Single(text.Split('\n'), line => line.Contains("does not respond: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Wait_shows_the_last_status_and_its_age_if_the_operator_stops_responding()
    {
        var requestCount = 0;
        await using var server = await ServeAsync(context =>
            Interlocked.Increment(ref requestCount) == 1
                ? RespondAsync(context, Status("Progressing"))
                : Fail(context, HttpStatusCode.BadGateway)
        );

        var (code, text) = await RunAsync(
            "wait",
            "etcd/orders",
            "--revision",
            "abcdef0",
            "--timeout",
            "1s",
            "--server",
            $"{server.Address}"
        );

        Assert.Equal(2, code);
        Assert.Matches(@"does not respond: .+ \(\d\w+ ago\): etcd/orders: Progressing", text);
    }

    [Fact]
    public async Task Reconcile_exits_as_progressing_if_the_poll_is_still_running()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await client.CoreV1.CreateNamespacedConfigMapAsync(
            new() { Metadata = new() { Name = "requests" } },
            "default",
            cancellationToken: Token
        );
        await using var server = await ServeAsync(async context =>
        {
            var map = await client.CoreV1.ReadNamespacedConfigMapAsync("requests", "default", cancellationToken: Token);
            var request = new ReconcileRequestDto
            {
                Value = map.GetAnnotation(ReconcileRequest.Annotation),
                Error = "it goes on",
                GoesOn = true,
            };
            await RespondAsync(
                context,
                new()
                {
                    Operator = new()
                    {
                        Protocol = ReportRoutes.Protocol,
                        ConfigMap = "default/requests",
                        Request = request,
                    },
                }
            );
        });

        var (code, text) = await RunAsync("reconcile", "--server", $"{server.Address}", "--kubeconfig", world.Kubeconfig);

        Assert.Equal((3, $"Kubernetes API: {client.BaseUri}\nit goes on\n"), (code, text));
    }

    [Theory]
    [InlineData("pod_1"), InlineData("2 shards")]
    public async Task Suspend_request_is_saved_before_the_operator_responds(string commonHolder)
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        await using var server = await ServeAsync(async context =>
        {
            await OperatorWorld.UntilAsync(IsStoppedAsync, "the stop is written");
            await RespondAsync(
                context,
                new()
                {
                    Operator = new() { Protocol = ReportRoutes.Protocol, Stopped = StopSwitch.FormatMessage("") },
                }
            );
        });
        await CreateLeaseAsync("databases", commonHolder);
        await CreateLeaseAsync("databases-shard-0", "pod_2");
        await CreateLeaseAsync("databases-shard-1", "pod_3");

        var (code, text) = await RunAsync("suspend", "--operator", "default/databases", "--kubeconfig", world.Kubeconfig);

        Assert.True(code == 0, text);

        async Task<bool> IsStoppedAsync() =>
            (await client.CoreV1.ListNamespacedConfigMapAsync("default", cancellationToken: Token)).Items.Any(map =>
                map.GetAnnotation(StopSwitch.Annotation) is not null
            );

        Task CreateLeaseAsync(string name, string holder)
        {
            var lease = new V1Lease
            {
                Metadata = new() { Name = name },
                Spec = new() { HolderIdentity = holder.Replace("pod", Environment.MachineName, StringComparison.Ordinal) },
            };
            lease.SetAnnotation(LeaseCalls.PageAnnotation, $"{server.Address}");
            return client.CoordinationV1.CreateNamespacedLeaseAsync(lease, "default", cancellationToken: Token);
        }
    }

    [Fact]
    public async Task Loopback_address_of_another_machine_is_not_called()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        using var bystander = new TcpListener(IPAddress.Loopback, 0);
        bystander.Start();
        var lease = new V1Lease
        {
            Metadata = new() { Name = "databases" },
            Spec = new() { HolderIdentity = "another-machine_0123abcd" },
        };
        lease.SetAnnotation(LeaseCalls.PageAnnotation, $"http://{bystander.LocalEndpoint}/");
        await client.CoordinationV1.CreateNamespacedLeaseAsync(lease, "default", cancellationToken: Token);

        var (code, text) = await RunAsync("status", "--operator", "default/databases", "--kubeconfig", world.Kubeconfig);

        Assert.False(bystander.Pending());
        Assert.NotEqual(0, code);
        Assert.Matches("another-machine.* --server", text);
    }

    [Fact]
    public async Task Status_reports_when_the_Lease_was_released_if_no_replica_is_active()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var released = new V1Lease
        {
            Metadata = new() { Name = "gitops-operator-default" },
            Spec = new() { HolderIdentity = "", RenewTime = TimeProvider.System.GetUtcNow().UtcDateTime.AddHours(-3) },
        };
        await client.CoordinationV1.CreateNamespacedLeaseAsync(released, "default", cancellationToken: Token);

        var (code, text) = await RunAsync("status", "--operator", "default/default", "--kubeconfig", world.Kubeconfig);

        Assert.Equal(2, code);
        Assert.Matches(@"Lease default/gitops-operator-default has no holder\. .+ released \S+ ago\n$", text);
    }

    private static OperatorStatusDto Status(string phase) => new() { Clusters = [new() { Cluster = "etcd/orders", Phase = phase }] };

    private static Task RespondAsync(HttpContext context, OperatorStatusDto status) =>
        context.Response.WriteAsJsonAsync(status, OperatorStatusDto.Json, Token);

    private static Task Fail(HttpContext context, HttpStatusCode code)
    {
        context.Response.StatusCode = (int)code;
        return Task.CompletedTask;
    }

    private static Task<HttpServer> ServeAsync(RequestDelegate handler) =>
        HttpServer.StartAsync(new(IPAddress.Loopback, 0), null, _ => { }, routes => routes.MapGet(ReportRoutes.Status, handler), Token);

    private static Task<(int Code, string Text)> RunAsync(params string[] arguments) =>
        Programs.RunAsync(Path.Combine(AppContext.BaseDirectory, "gitops-operator"), arguments, "", Token);
}
