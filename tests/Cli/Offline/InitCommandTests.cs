namespace GitOpsOperator.Cli.Tests.Offline;

public sealed class InitCommandTests
{
    [Theory]
    [InlineData("etcd/locks", "  name: locks\n")]
    [InlineData("etcd/shop/locks", "  namespace: shop\n")]
    [InlineData("valkey/shop/cache", "  name: cache\n")]
    [InlineData("prometheus/shop/metrics", "  name: metrics\n")]
    [InlineData("alertmanager/shop/pager", "  name: pager\n")]
    public async Task Generated_manifest_validates_without_a_remark(string cluster, string expected)
    {
        var (code, text) = await RunAsync("init", cluster);
        Assert.Equal(ExitCode.Success, code);
        Assert.Contains(expected, text, StringComparison.Ordinal);
        var folder = Directory.CreateTempSubdirectory("init-");
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "begun.yaml"), text, TestContext.Current.CancellationToken);
            var (validated, findings) = await RunAsync("validate", folder.FullName);
            Assert.Equal(ExitCode.Success, validated);
            Assert.EndsWith(": 0 errors, 0 warnings\n", findings, StringComparison.Ordinal);
            Assert.DoesNotMatch("(?i)note|retentionSize", findings);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("etcd")]
    [InlineData("valkey")]
    [InlineData("prometheus")]
    [InlineData("alertmanager")]
    public async Task Generated_manifest_pins_the_version_in_the_image_list(string kind)
    {
        var image = File.ReadLines(Checkout.File("deploy", "images.txt")).Single(line => line.Split(' ')[0] == kind);

        Assert.Matches($"\n  version: v?{image.Split(':')[1].TrimStart('v')}\n", (await RunAsync("init", $"{kind}/main")).Text);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("  image: registry.example/prometheus:custom\n", false)]
    public async Task Prometheus_without_its_version_is_valid_but_gets_a_warning(string replacement, bool warns)
    {
        var (_, text) = await RunAsync("init", "prometheus/main");
        var folder = Directory.CreateTempSubdirectory("init-");
        try
        {
            var manifest = Regex.Replace(text, "  version: .*\n", replacement);
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "main.yaml"), manifest, TestContext.Current.CancellationToken);

            var (code, findings) = await RunAsync("validate", folder.FullName);

            Assert.Equal(ExitCode.Success, code);
            Assert.Equal(warns, Regex.IsMatch(findings, @"main.yaml:\d+:\d+: warning: spec.version: .* runs Prometheus 3\.5\.3, which"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Theory]
    [InlineData("etcd/Orders_1")]
    [InlineData("etcd/My_Shop/orders")]
    [InlineData("prometheus/main.eu")]
    public async Task Invalid_cluster_name_is_rejected(string cluster)
    {
        var (code, text) = await RunAsync("init", cluster);

        Assert.Equal(ExitCode.Error, code);
        Assert.Empty(text);
    }

    [Fact]
    public async Task Schema_command_supports_etcd_and_rejects_other_domains()
    {
        var (code, text) = await RunAsync("schema", "etcd");
        Assert.Equal(ExitCode.Success, code);
        Assert.Contains("\"const\": \"EtcdCluster\"", text, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Error, (await RunAsync("schema", "prometheus")).Code);
        Assert.Equal(ExitCode.Error, (await RunAsync("schema", "mysql")).Code);
    }

    private static async Task<(ExitCode Code, string Text)> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        return ((ExitCode)await CommandLine.RunAsync(arguments, Modules.Create, new() { Output = output }), output.ToString());
    }
}
