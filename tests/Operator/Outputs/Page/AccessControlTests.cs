using System.Net.Sockets;
using GitOpsOperator.Operator.Outputs;
using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.Operator.Outputs.Viewers;
using GitOpsOperator.OperatorKit.Applied;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Outputs.Page;

[Tier(Tier.Test)]
public sealed class AccessControlTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Other_pod_without_a_token_reaches_only_metrics_and_probes_on_both_replicas()
    {
        await using var world = await OperatorWorld.StartAsync();
        var leader = await world.StartOperatorAsync("leader");
        await OperatorWorld.UntilAsync(() => Task.FromResult(OperatorWorld.State(leader).Leadership.IsLeader), "the first replica leads");
        var standby = await world.StartOperatorAsync("standby");
        await OperatorWorld.UntilAsync(() => Task.FromResult(OperatorWorld.State(standby).Leadership.HasSeenLeader), "the standby follows");

        foreach (var replica in (IHost[])[leader, standby])
        {
            using var client = CreateSidecarClient(replica);
            client.DefaultRequestHeaders.Add("X-Forwarded-For", "127.0.0.1");
            if (replica == leader)
            {
                client.DefaultRequestHeaders.Add(LeaderClient.ForwardedHeader, "1");
            }

            client.DefaultRequestHeaders.Add(ViewerFilter.KeyHeader, "");
            foreach (var path in (string[])["/", "/api/status", CommandRoutes.Settings, "/api/refresh", .. ListPaths("default/orders")])
            {
                using var response = await client.GetAsync(path, Token);
                Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
                Assert.Matches("(?s)port-forward.*http.viewers", await response.Content.ReadAsStringAsync(Token));
            }

            using var poll = await client.PostAsync("/api/poll", null, Token);
            Assert.Equal(HttpStatusCode.Forbidden, poll.StatusCode);
            Assert.Contains("gitops_", await client.GetStringAsync("/metrics", Token), StringComparison.Ordinal);
        }

        using var keyHolder = CreateSidecarClient(leader);
        keyHolder.DefaultRequestHeaders.Add(ViewerFilter.KeyHeader, OperatorWorld.State(standby).Leadership.HolderAccessKey);
        Assert.Contains("platform", await keyHolder.GetStringAsync("/api/status", Token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Applied_tenants_do_not_see_each_other()
    {
        await using var applied = await AppliedWorld.CreateAsync();
        string[] tenants = ["team-a", "team-b"];
        foreach (var tenant in tenants)
        {
            await applied.KubectlAsync("create", "namespace", tenant);
            await applied.ApplyAsync("store", metadata: $", namespace: {tenant}");
        }

        var host = await applied.Git.StartOperatorAsync("operator", configure: configuration =>
        {
            configuration.AppliedObjects = new()
            {
                Enabled = true,
                Allow = new() { Namespaces = tenants },
            };
            configuration.Http.Viewers =
            [
                .. tenants.Select(tenant => new ViewerConfiguration
                {
                    TokenFile = applied.Git.Write(tenant, tenant),
                    Namespaces = [tenant],
                }),
            ];
        });
        var state = OperatorWorld.State(host);
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(state.Clusters.All.Length == 3 && state.Repositories.All.All(source => source.IsPolled)),
            "all clusters are reported"
        );
        state.HandledRequest = new("1 etcd/team-b/store", [AppliedSource.Name], null);

        using var client = CreateSidecarClient(host);
        client.DefaultRequestHeaders.Add(ViewerFilter.KeyHeader, state.Leadership.AccessKey);
        using var withoutToken = await client.GetAsync("/api/status", Token);
        Assert.Equal(HttpStatusCode.Unauthorized, withoutToken.StatusCode);

        client.DefaultRequestHeaders.Authorization = new("Bearer", "team-a");
        foreach (var path in (string[])["/", "/api/status", CommandRoutes.Settings])
        {
            var text = await client.GetStringAsync(path, Token);
            Assert.Contains("team-a", text, StringComparison.Ordinal);
            Assert.DoesNotMatch("team-b|orders|platform", text);
        }

        foreach (var (ownPath, otherPath) in ListPaths("team-a/store").Zip(ListPaths("team-b/store")))
        {
            await OperatorWorld.UntilAsync(async () => await ReadCodeAsync(ownPath) == HttpStatusCode.OK, $"{ownPath} is served");
            Assert.Equal(HttpStatusCode.NotFound, await ReadCodeAsync(otherPath));
        }

        async Task<HttpStatusCode> ReadCodeAsync(string path)
        {
            using var response = await client.GetAsync(path, Token);
            return response.StatusCode;
        }
    }

    private static string[] ListPaths(string cluster) =>
        [
            $"/clusters/etcd/{cluster}",
            .. ((string[])["plan", "drift", "explanation"]).Select(query => $"/api/clusters/etcd/{cluster}/{query}"),
        ];

    /// <summary>Connects from the address that Istio's sidecar uses for the requests of other pods.</summary>
    private static HttpClient CreateSidecarClient(IHost host)
    {
        var address = host.Services.GetRequiredService<HttpEndpoint>().Address!;
        return new(new SocketsHttpHandler { UseProxy = false, ConnectCallback = ConnectAsync }) { BaseAddress = address };

        async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(IPEndPoint.Parse("127.0.0.6:0"));
            await socket.ConnectAsync(IPAddress.Loopback, address.Port, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }
}
