using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Election;

namespace GitOpsOperator.Cli.Tests.Syncing;

/// <summary><c>sync</c> never changes a cluster while the installed operator is stopped or is managing that cluster.</summary>
[Tier(Tier.Long)]
public sealed class SyncBesideOperatorTests : IAsyncLifetime
{
    private const string Installed = OperatorConnectionOptions.Namespace;
    private const string Name = "gitops-operator-default";

    private OperatorWorld _world = null!;
    private Kubernetes _client = null!;
    private ToyCommands _toys = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _world = await OperatorWorld.StartAsync();
        _client = new(_world.Api.ClientConfiguration());
        _toys = new(_world);
        ToyCommands.Commit(_world, nodes: 1, "a");
        foreach (var name in (string[])[Installed, "platform"])
        {
            await _client.CoreV1.CreateNamespaceAsync(new() { Metadata = new() { Name = name } }, cancellationToken: Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _world.DisposeAsync();
    }

    [Theory]
    [InlineData(Installed, Name, null)]
    [InlineData("default", Name, null)]
    [InlineData("platform", Name, "")]
    [InlineData(Installed, $"{Name}-shard-1", "2 shards")]
    public async Task Sync_changes_nothing_during_an_emergency_stop(string @namespace, string map, string? holder)
    {
        if (holder is not null)
        {
            var lease = new V1Lease
            {
                Metadata = new() { Name = Name },
                Spec = new() { HolderIdentity = holder },
            };
            await _client.CoordinationV1.CreateNamespacedLeaseAsync(lease, @namespace, cancellationToken: Token);
        }

        await new OperatorConfigMap(_client, @namespace, map).AnnotateAsync(StopSwitch.Annotation, "disks are moved", Token);

        var (code, _, error) = await SyncAsync(_toys.Configure());

        Assert.Equal((ExitCode.Blocked, 0), (code, _toys.CountNodes("a")));
        Assert.Contains("disks are moved", error, StringComparison.Ordinal);
        Assert.Contains($"kubectl -n {@namespace} annotate configmap {map} ", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Installed, 1), InlineData(Installed, 2), InlineData("platform", 1)]
    public async Task Sync_refuses_while_the_operator_follows_the_same_repository(string @namespace, int shards)
    {
        await InstallAsync(@namespace, shards);
        ToyCommands.Commit(_world, nodes: 2, "a");

        var (code, _, error) = await SyncAsync(_toys.Configure());

        Assert.Equal((ExitCode.Error, 1), (code, _toys.CountNodes("a")));
        Assert.Contains($"operator {@namespace}/default is running", error, StringComparison.Ordinal);
    }

    /// <summary>A fork or a local clone has another URL, but it defines the same clusters.</summary>
    [Theory]
    [InlineData("a", ExitCode.Error, 1), InlineData("other", ExitCode.Success, 2)]
    public async Task Sync_of_another_repository_runs_only_if_it_shares_no_cluster(string cluster, ExitCode expected, int nodes)
    {
        await InstallAsync();
        await using var other = await OperatorWorld.StartAsync();
        ToyCommands.Commit(other, nodes: 2, cluster);

        var (code, _, _) = await SyncAsync(_toys.Configure(url: other.RepositoryUrl));

        Assert.Equal((expected, nodes), (code, _toys.CountNodes(cluster)));
    }

    [Fact]
    public async Task Sync_runs_if_the_operator_lists_its_cluster_only_as_an_orphan()
    {
        var installed = OperatorWorld.State((await InstallAsync())[0]);
        installed.Clusters.MarkFullyListedAndUpdateOrphans("platform", releasedClusters: [], orphans: [new("toy", "default", "other")]);
        await using var other = await OperatorWorld.StartAsync();
        ToyCommands.Commit(other, nodes: 2, "other");

        var (code, _, _) = await SyncAsync(_toys.Configure(url: other.RepositoryUrl));

        Assert.Equal((ExitCode.Success, 2), (code, _toys.CountNodes("other")));
    }

    [Fact]
    public async Task Sync_does_not_mistake_the_Lease_of_an_earlier_local_run_for_a_second_operator()
    {
        foreach (var @namespace in (string[])[Installed, "default"])
        {
            var lease = new V1Lease { Metadata = new() { Name = Name } };
            await _client.CoordinationV1.CreateNamespacedLeaseAsync(lease, @namespace, cancellationToken: Token);
        }

        Assert.Equal(ExitCode.Success, (await SyncAsync(_toys.Configure())).Code);
    }

    [Fact]
    public async Task Sync_with_its_own_operator_ID_ignores_the_stop()
    {
        await new OperatorConfigMap(_client, Installed, Name).AnnotateAsync(StopSwitch.Annotation, "", Token);

        var (code, _, _) = await SyncAsync(_toys.Configure(settings: "operatorId: ci"));

        Assert.Equal((ExitCode.Success, 1), (code, _toys.CountNodes("a")));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("leaderElection: {enabled: true, namespace: " + Installed + "}", 1)]
    public async Task Sync_takes_the_Lease_of_a_stopped_operator_only_if_leader_election_is_enabled(string settings, int transitions)
    {
        await _world.StopOperatorAsync((await InstallAsync())[0]);
        ToyCommands.Commit(_world, nodes: 2, "a");

        var (code, _, _) = await SyncAsync(_toys.Configure(settings: settings));

        Assert.Equal((ExitCode.Success, 2), (code, _toys.CountNodes("a")));
        var lease = await _client.CoordinationV1.ReadNamespacedLeaseAsync(Name, Installed, cancellationToken: Token);
        Assert.Equal((transitions, ""), (lease.Spec.LeaseTransitions ?? 0, lease.Spec.HolderIdentity ?? ""));
    }

    [Theory]
    [InlineData(0, "", ExitCode.Error, 0)]
    [InlineData(2, "", ExitCode.Success, 1)]
    [InlineData(0, "leaderElection: {enabled: false, namespace: default}", ExitCode.Success, 1)]
    public async Task Sync_refuses_while_an_unreachable_operator_holds_the_Lease(int hours, string settings, ExitCode expected, int nodes)
    {
        var lease = new V1Lease
        {
            Metadata = new() { Name = Name },
            Spec = new()
            {
                HolderIdentity = "operator-0_0123abcd",
                LeaseDurationSeconds = 3600,
                RenewTime = TimeProvider.System.GetUtcNow().AddHours(-hours).UtcDateTime,
            },
        };
        await _client.CoordinationV1.CreateNamespacedLeaseAsync(lease, Installed, cancellationToken: Token);

        var (code, _, error) = await SyncAsync(_toys.Configure(settings: settings));

        Assert.Equal((expected, nodes), (code, _toys.CountNodes("a")));
        Assert.Equal(expected == ExitCode.Error, error.Contains("holds its Lease", StringComparison.Ordinal));
    }

    /// <summary>The listener never responds, so the query times out after the renewal that the command read has expired.</summary>
    [Fact]
    public async Task Sync_refuses_if_the_query_takes_longer_than_the_Lease_lasts()
    {
        using var unresponsive = new TcpListener(IPAddress.Loopback, 0);
        unresponsive.Start();
        var lease = new V1Lease
        {
            Metadata = new()
            {
                Name = Name,
                Annotations = new Dictionary<string, string> { [LeaseCalls.PageAnnotation] = $"http://{unresponsive.LocalEndpoint}/" },
            },
            Spec = new()
            {
                HolderIdentity = $"{Environment.MachineName}_0123abcd",
                LeaseDurationSeconds = 15,
                RenewTime = TimeProvider.System.GetUtcNow().UtcDateTime,
            },
        };
        await _client.CoordinationV1.CreateNamespacedLeaseAsync(lease, Installed, cancellationToken: Token);

        var (code, _, error) = await SyncAsync(_toys.Configure());

        Assert.Equal((ExitCode.Error, 0, true), (code, _toys.CountNodes("a"), unresponsive.Pending()));
        Assert.Contains("holds its Lease", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Sync_does_not_mistake_its_own_Lease_for_a_second_operator()
    {
        var lease = new V1Lease { Metadata = new() { Name = Name } };
        await _client.CoordinationV1.CreateNamespacedLeaseAsync(lease, Installed, cancellationToken: Token);
        var configuration = _toys.Configure(settings: "leaderElection: {enabled: true}");

        var first = await SyncAsync(configuration);
        var second = await SyncAsync(configuration);

        Assert.Equal((ExitCode.Success, ExitCode.Success), (first.Code, second.Code));
    }

    [Fact]
    public async Task Sync_refuses_if_it_is_not_allowed_to_look_for_the_operator()
    {
        await _client.CoreV1.CreateNamespacedServiceAccountAsync(
            new() { Metadata = new() { Name = "ci" } },
            "default",
            cancellationToken: Token
        );

        var (code, _, error) = await SyncAsync(_toys.Configure(kubeconfig: await _world.CreateKubeconfigAsync("default", "ci")));

        Assert.Equal((ExitCode.Error, 0), (code, _toys.CountNodes("a")));
        Assert.Contains("set leaderElection.namespace", error, StringComparison.Ordinal);
    }

    private Task<(ExitCode Code, string Output, string Error)> SyncAsync(string configuration) =>
        _toys.RunAsync("sync", "--config", configuration, "--timeout", "30");

    /// <summary>Starts an operator that reads the repository only once, so that any later change must come from <c>sync</c>.</summary>
    private async Task<List<IHost>> InstallAsync(string @namespace = Installed, int shards = 1)
    {
        var hosts = new List<IHost>();
        for (var index = 0; index < shards; index++)
        {
            hosts.Add(
                await _world.StartOperatorAsync(
                    $"operator-{index}",
                    leaseNamespace: @namespace,
                    configure: started =>
                        (started.Shard, started.Repositories[0].Interval) = (new() { Index = index, Of = shards }, TimeSpan.FromHours(1)),
                    modules: _toys.CreateModules
                )
            );
        }

        var states = hosts.ConvertAll(OperatorWorld.State);
        await OperatorWorld.UntilAsync(
            () =>
                Task.FromResult(
                    states.TrueForAll(state => state.Repositories["platform"].IsPolled)
                        && states.Exists(state => state.Clusters.All is [{ Phase: ClusterPhase.Converged }])
                ),
            "the installed operator has created the cluster"
        );
        return hosts;
    }
}
