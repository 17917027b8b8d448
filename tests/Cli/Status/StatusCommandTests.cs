namespace GitOpsOperator.Cli.Tests.Status;

/// <summary>Tests <c>status</c> against a running operator.</summary>
[Tier(Tier.Test)]
public sealed class StatusCommandTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Status_shows_a_table_of_clusters_or_the_details_of_one_cluster()
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        var all = await UntilAsync(host, "waiting for the first member, orders-0, to respond");
        Assert.Matches(
            @"^CLUSTER +PHASE +SINCE +CURRENT +DESIRED +DRIFT +ACTIVITY\netcd/orders +Progressing +\S+ +starting the first member",
            all
        );

        var (code, clusterStatus) = await StatusAsync(host, "etcd/orders");
        Assert.Equal(0, code);
        Assert.Matches(@"^etcd/orders: Progressing for \S+\n", clusterStatus);
        Assert.Contains($"3 members, etcd 3.5.16, orders.yaml at {world.Head[..8]}", clusterStatus, StringComparison.Ordinal);
        Assert.Matches(@"\S+ +Normal +StartSeed +start orders-0 as the seed of a new cluster", clusterStatus);

        Assert.Contains(
            "\"phase\": \"Progressing\"",
            (await StatusAsync(host, "etcd/orders", "-o", "json")).Text,
            StringComparison.Ordinal
        );
        Assert.Contains("\nphase: Progressing\n", (await StatusAsync(host, "etcd/orders", "-o", "yaml")).Text, StringComparison.Ordinal);
        Assert.Equal((2, "Unknown cluster etcd/order. Known clusters: etcd/orders\n"), await StatusAsync(host, "etcd/order"));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Status_names_the_expected_Lease_if_no_operator_is_found()
    {
        await using var world = await OperatorWorld.StartAsync();

        // On a slow machine, the request to the API server can time out, so the command is retried.
        var (code, text) = await Eventually.ReturnsAsync(
            () => RunAsync("--kubeconfig", world.Kubeconfig),
            result => !result.Text.Contains("timed out after", StringComparison.Ordinal),
            result => result.Text,
            TestContext.Current.CancellationToken
        );
        Assert.Equal(2, code);
        Assert.Matches("^Cannot find operator gitops-operator-system/default .+ gitops-operator-system/gitops-operator-default ", text);
        Assert.Single(text.Trim().Split('\n'));
    }

    private async Task<string> UntilAsync(IHost host, string expected)
    {
        var text = "";
        await OperatorWorld.UntilAsync(
            async () => (text = (await StatusAsync(host)).Text).Contains(expected, StringComparison.Ordinal),
            () => $"{expected}: {text}"
        );
        return text;
    }

    private Task<(int Code, string Text)> StatusAsync(IHost host, params string[] arguments) =>
        RunAsync([.. arguments, "--server", $"{host.Services.GetRequiredService<HttpEndpoint>().Address}"]);

    private async Task<(int Code, string Text)> RunAsync(params string[] arguments)
    {
        var result = await Programs.RunAsync(
            Path.Combine(AppContext.BaseDirectory, "gitops-operator"),
            ["status", .. arguments],
            "",
            TestContext.Current.CancellationToken
        );
        output.WriteLine(result.Text);
        return result;
    }
}
