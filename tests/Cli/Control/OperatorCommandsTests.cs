using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Election;

namespace GitOpsOperator.Cli.Tests.Control;

/// <summary>Tests the commands for daily use against a running operator.</summary>
[Tier(Tier.Long)]
public sealed partial class OperatorCommandsTests(ITestOutputHelper output)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    [Tier(Tier.Test)]
    public async Task Suspend_stops_the_operator_and_resume_clears_the_stop()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator", configure: configuration => configuration.OperatorId = "of-a-test");
        await OperatorWorld.UntilReadyAsync(host);

        Assert.Equal(
            (0, "All changes are suspended: the operator is stopped by hand: the disks are moved\n"),
            await RunAsync(world, host, "suspend", "--reason", "the disks are moved")
        );
        Assert.Equal("the operator is stopped by hand: the disks are moved", OperatorWorld.State(host).StopReason);
        Assert.StartsWith("STOPPED: the operator is stopped", (await RunAsync(world, host, "status")).Text, StringComparison.Ordinal);
        Assert.Equal((0, "The operator has resumed\n"), await RunAsync(world, host, "resume"));
        Assert.Null(OperatorWorld.State(host).StopReason);
        Assert.Equal((0, "The operator was not suspended\n"), await RunAsync(world, host, "resume"));
    }

    [Fact]
    public async Task Suspend_request_is_saved_even_if_the_operator_is_unreachable()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());

        var (code, text) = await RunAsync([
            "suspend",
            "--operator",
            "default/gone",
            "--server",
            LoopbackPorts.RefusingUrl,
            "--kubeconfig",
            world.Kubeconfig,
        ]);

        Assert.Equal(3, code);
        Assert.StartsWith(
            "The suspend request was saved in ConfigMap default/gitops-operator-gone. The operator",
            text,
            StringComparison.Ordinal
        );
        Assert.Equal(
            "",
            (await client.CoreV1.ReadNamespacedConfigMapAsync("gitops-operator-gone", "default", cancellationToken: Token))
                .Metadata
                .Annotations["gitops-operator.dev/stop"]
        );
    }

    [Fact]
    public async Task Reconcile_polls_immediately_and_reports_the_result()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator", configure: configuration =>
            configuration.Repositories[0].Interval = TimeSpan.FromHours(1)
        );
        await OperatorWorld.UntilReadyAsync(host);
        world.Commit("orders.yaml", text => text.Replace("3.5.16", "3.5.17", StringComparison.Ordinal));

        var (code, text) = await RunAsync(world, host, "reconcile", "etcd/orders");

        Assert.Equal(0, code);
        Assert.Matches($"^repository platform: at {world.Head}, [0-9]+ validation issues?\netcd/orders: Progressing: ", text);
        Assert.Equal(
            (2, "Cannot reconcile: unknown repository 'platfrom'. Configured repositories: platform\n"),
            await RunAsync(world, host, "reconcile", "platfrom")
        );
    }

    [Fact]
    public async Task Restart_records_a_request_for_a_known_cluster_and_rejects_an_unknown_one()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilReadyAsync(host);

        // An invalid manifest for another cluster must not prevent the restart.
        world.Commit("stock.yaml", _ => world.Document.Replace("orders", "stock").Replace("size: 3", "sise: 3"));
        var (code, text) = await RunAsync(world, host, "restart", "etcd/orders");

        Assert.Equal(0, code);
        Assert.Matches(@"^etcd/orders: pods created before \S+Z will be restarted", text);
        var map = await client.CoreV1.ReadNamespacedConfigMapAsync("gitops-operator-default", "default", cancellationToken: Token);
        Assert.StartsWith("etcd/orders=", map.Metadata.Annotations["gitops-operator.dev/restart"], StringComparison.Ordinal);
        Assert.Matches("^.+ does not manage etcd/gone\\. ", (await RunAsync(world, host, "restart", "etcd/gone")).Text);
    }

    [Fact]
    public async Task Restart_succeeds_during_a_sync_error()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilReadyAsync(host);
        Directory.Move(world.RepositoryUrl, world.RepositoryUrl + ".moved");

        var (code, text) = await RunAsync(world, host, "restart", "etcd/orders");

        Assert.Equal(0, code);
        Assert.DoesNotContain("repository platform", text, StringComparison.Ordinal);
        Assert.Equal(2, (await RunAsync(world, host, "reconcile")).Code);
    }

    [Fact]
    public async Task Reconcile_of_a_cluster_ignores_the_invalid_manifest_of_another_cluster()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilReadyAsync(host);
        world.Commit("stock.yaml", _ => world.Document.Replace("orders", "stock").Replace("size: 3", "sise: 3"));

        var (code, text) = await RunAsync(world, host, "reconcile", "etcd/orders");

        Assert.Equal(0, code);
        Assert.DoesNotContain("stock", text, StringComparison.Ordinal);
        Assert.Equal(4, (await RunAsync(world, host, "reconcile")).Code);
        world.Commit("orders.yaml", document => document.Replace("size: 3", "sise: 3"));
        Assert.Equal(4, (await RunAsync(world, host, "reconcile", "etcd/orders")).Code);
    }

    /// <summary>Otherwise, the restart would run unexpectedly when the cluster is resumed.</summary>
    [Fact]
    public async Task Restart_of_a_suspended_cluster_is_rejected()
    {
        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", text => $"{text}\n  suspend: true\n");
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(host).Clusters.All is [{ Phase: ClusterPhase.Suspended }]),
            "the cluster is suspended"
        );

        var (code, text) = await RunAsync(world, host, "restart", "etcd/orders");

        Assert.Equal(4, code);
        Assert.Matches("^Cannot restart etcd/orders, .+ Suspended", text);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Concurrent_ConfigMap_requests_are_all_preserved()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var map = new OperatorConfigMap(client, "default", "requests");

        await Task.WhenAll("abcdefgh".Select(letter => map.UpdateAnnotationAsync("example.com/all", before => $"{before}{letter}", Token)));

        var written = await client.CoreV1.ReadNamespacedConfigMapAsync("requests", "default", cancellationToken: Token);
        Assert.Equal("abcdefgh", string.Concat(written.Metadata.Annotations["example.com/all"].Order()));
    }

    /// <summary>Shards that are installed with Helm keep all their Leases in the namespace of the first shard.</summary>
    [Fact]
    public async Task Logs_looks_for_the_operator_pod_in_the_pod_namespace_not_the_Lease_namespace()
    {
        await using var world = await OperatorWorld.StartAsync();
        using var client = new Kubernetes(world.Api.ClientConfiguration());
        var terms = new LeaderElectionConfiguration { Enabled = true, Namespace = "default" }.CreateLeaseOptions(
            "default",
            world.Kubeconfig
        )! with
        {
            PodNamespace = "shard-1",
            RenewDeadline = TimeSpan.FromHours(1),
        };
        await new LeaseCalls(client, terms, TimeProvider.System).TryWriteAsync(null, "pod_1", new(LoopbackPorts.RefusingUrl), Token);

        var (_, text) = await RunAsync(["logs", "--operator", "default/default", "--kubeconfig", world.Kubeconfig]);

        Assert.Matches(@"Cannot find a pod .+ in namespace shard-1\.", text);
    }

    [Fact]
    public async Task Wait_reports_progress_on_timeout_and_rejects_an_unknown_cluster()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilReadyAsync(host);

        await WaitForOutputAsync(world.Head[..8], @"etcd/orders: Progressing: step \d+ of \d+: .+ \(timed out after \S+\)\n$");
        await WaitForOutputAsync("0123456789", @"^etcd/orders: the operator has not read commit 0123456789 yet\n");

        Assert.Equal(
            (2, "Unknown cluster etcd/shop/orders. Clusters with this name in other namespaces: etcd/default/orders\n"),
            await RunAsync(world, host, "wait", "etcd/orders", "-n", "shop")
        );

        // The operator may not reach the expected state or respond within the one-second timeout, so the command is retried.
        Task WaitForOutputAsync(string revision, string pattern) =>
            Eventually.ReturnsAsync(
                () => RunAsync(world, host, "wait", "etcd/orders", "--timeout", "1s", "--revision", revision),
                result => result.Code == 3 && Regex.IsMatch(result.Text, pattern),
                result => $"{result}",
                Token
            );
    }

    [Fact]
    public async Task Events_command_lists_the_events_recorded_by_the_operator()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        var text = "";
        await OperatorWorld.UntilAsync(
            async () => (text = (await RunAsync(world, host, "events")).Text).Contains("StartSeed", StringComparison.Ordinal),
            () => text
        );

        Assert.Matches(@"^LAST SEEN +TYPE +REASON +CLUSTER +MESSAGE\n", text);
        Assert.Matches(@"\S+ +Normal +StartSeed +etcd/orders +start orders-0 as the seed", text);
        Assert.Contains(
            "\"reason\": \"StartSeed\"",
            (await RunAsync(world, host, "events", "etcd/orders", "-o", "json")).Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Short_cluster_name_uses_the_namespace_of_the_kubeconfig_context()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilReadyAsync(host);
        var (kubeconfig, server) = ($"{world.Kubeconfig}-shop", $"{host.Services.GetRequiredService<HttpEndpoint>().Address}");
        var document = k8s.KubernetesClientConfiguration.LoadKubeConfig(world.Kubeconfig);
        document.Contexts.Single().ContextDetails.Namespace = "shop";
        document.FileName = null;
        var yaml = new YamlDotNet.Serialization.SerializerBuilder().Build().Serialize(document);
        await File.WriteAllTextAsync(kubeconfig, yaml, Token);
        async Task<string> RunInShopAsync(params string[] arguments) => (await RunAsync([.. arguments, "--kubeconfig", kubeconfig])).Text;

        foreach (var command in (string[])["status", "wait", "explain", "logs"])
        {
            Assert.Contains("etcd/shop/orders", await RunInShopAsync(command, "etcd/orders", "--server", server));
        }

        Assert.Contains("does not exist in namespace shop", await RunInShopAsync("backups", "etcd/orders"));
        Assert.Contains("does not exist in namespace mail", await RunInShopAsync("backups", "etcd/orders", "-n", "mail"));
        Assert.DoesNotContain("Unknown cluster", await RunInShopAsync("status", "etcd/default/orders", "--server", server));
        Assert.Contains("etcd/orders", await RunInShopAsync("status", "--server", server));
    }

    [Fact]
    public async Task Logs_reports_an_error_if_the_cluster_or_operator_has_no_pods()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilReadyAsync(host);

        Assert.Equal((2, "etcd/shop/orders has no pods. etcd/shop has no pods\n"), await RunAsync(world, host, "logs", "etcd/shop/orders"));
        Assert.Matches(
            new Regex(@"^Cannot find a pod for operator default/default \(.+\) in namespace default\. .+ on its host\n$"),
            (await RunAsync(world, host, "logs", "--operator", "default/default")).Text
        );
    }

    private Task<(int Code, string Text)> RunAsync(OperatorWorld world, IHost host, params string[] arguments) =>
        RunAsync([
            .. arguments,
            "--server",
            $"{host.Services.GetRequiredService<HttpEndpoint>().Address}",
            "--kubeconfig",
            world.Kubeconfig,
        ]);

    private async Task<(int Code, string Text)> RunAsync(string[] arguments)
    {
        var result = await Programs.RunAsync(Path.Combine(AppContext.BaseDirectory, "gitops-operator"), arguments, "", Token);
        output.WriteLine($"{string.Join(' ', arguments)}: {result}");

        // Commands that make changes print the API server's address, which is irrelevant to these tests.
        return (result.Code, Acting().Replace(result.Text, ""));
    }

    [GeneratedRegex(@"(?m)^Kubernetes API: http\S+\n")]
    private static partial Regex Acting();
}
