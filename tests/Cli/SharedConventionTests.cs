namespace GitOpsOperator.Cli.Tests;

/// <summary>What a user has learned from one kind or command works on the others, or gets a message with the right form.</summary>
public sealed class SharedConventionTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("conventions-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("v1", "Alertmanager", "suspend: true", "error: spec.suspend: unknown field. Use paused")]
    [InlineData("v1", "Prometheus", "suspend: true", "error: spec.suspend: unknown field. Use paused")]
    [InlineData("v1alpha1", "PrometheusAgent", "suspend: true", "error: spec.suspend: unknown field. Use paused")]
    [InlineData("v1", "Prometheus", "suspend: false", "warning: spec.suspend")]
    [InlineData("v1", "Alertmanager", "mode: report", "error: spec.mode: unknown field. Set mode in the operator")]
    [InlineData("v1", "Alertmanager", "size: 3", "warning: spec.size: unknown field. Use replicas")]
    [InlineData("v1", "Prometheus", "storage: {size: 1Gi}", "warning: spec.storage.size: unknown field. Use storage.volumeClaimTemplate")]
    [InlineData("v1", "Prometheus", "hibernate: true", "warning: spec.hibernate: unknown field. Use replicas: 0")]
    [InlineData("v1", "Prometheus", "deleteVolumes: true", "warning: spec.deleteVolumes: this setting has no effect unless")]
    [InlineData("v1", "Alertmanager", "deletionPolicy: Orphan", "error: spec.deletionPolicy: invalid value")]
    public async Task Field_of_a_database_names_its_equivalent(string version, string kind, string field, string expected)
    {
        var file = Path.Combine(_folder.FullName, "server.yaml");
        var manifest = $"apiVersion: monitoring.coreos.com/{version}\nkind: {kind}\nmetadata: {{name: main}}\nspec: {{{field}}}\n";
        await File.WriteAllTextAsync(file, manifest, TestContext.Current.CancellationToken);

        var (code, output) = await RunAsync("validate", file);

        Assert.Contains(expected, output);
        Assert.Equal(expected.StartsWith("warning", StringComparison.Ordinal), code == 0);
    }

    [Theory]
    [InlineData("paused: true", "suspend: true")]
    [InlineData("replicas: 3", "size")]
    [InlineData("members: 3", "size")]
    [InlineData("podMetadata: {}", "podLabels")]
    [InlineData("containers: []", "podTemplate")]
    [InlineData("storage: {volumeClaimTemplate: {}}", "storage: {size")]
    [InlineData("storage: {emptyDir: {}}", "storage: {ephemeral")]
    public async Task Field_of_a_server_is_an_error_that_names_its_equivalent_in_each_database(string field, string equivalent)
    {
        var file = Path.Combine(_folder.FullName, "database.yaml");
        foreach (var kind in (string[])["EtcdCluster", "Valkey"])
        {
            var manifest = $"apiVersion: gitops-operator.dev/v1alpha1\nkind: {kind}\nmetadata: {{name: main}}\nspec: {{{field}}}\n";
            await File.WriteAllTextAsync(file, manifest, TestContext.Current.CancellationToken);

            Assert.Matches($"error: .*unknown field. (Use|Set) {equivalent}", (await RunAsync("validate", file)).Output);
        }
    }

    [Theory]
    [InlineData("status")]
    [InlineData("wait")]
    [InlineData("events")]
    [InlineData("diff")]
    [InlineData("restart")]
    [InlineData("reconcile")]
    [InlineData("explain")]
    [InlineData("init")]
    public async Task Commands_compare_a_cluster_name_with_the_namespace_flag(string command) =>
        Assert.Contains(
            "is in namespace shop, but --namespace is mail",
            (await RunAsync(command, "etcd/shop/orders", "-n", "mail")).Output
        );

    [Fact]
    public void Logs_accepts_the_namespace_in_both_the_name_and_the_flag() =>
        Assert.Equal(
            (new("etcd", "shop", "orders"), null),
            GitOpsOperator.Cli.Status.LogsCommand.ParseCandidateTargets("etcd/shop/orders", "shop")[0]
        );

    [Theory]
    [InlineData("sync")]
    [InlineData("snapshot", "etcd/orders")]
    [InlineData("wait", "etcd/orders")]
    public async Task Commands_reject_a_timeout_with_the_same_advice(params string[] arguments)
    {
        var (_, output) = await RunAsync([.. arguments, "--timeout", "soon"]);

        Assert.Contains("--timeout: invalid duration 'soon'", output);
    }

    [Theory]
    [InlineData("90", 90)]
    [InlineData("15m", 900)]
    [InlineData("1w1d", 691_200)]
    [InlineData("0", 0)]
    public void Timeout_is_in_seconds_or_has_a_unit(string text, int seconds)
    {
        var option = TimeoutOption.Create("--timeout", "", TimeSpan.MaxValue, hasLimits: false);

        var timeout = new System.CommandLine.Command("run") { option }
            .Parse(["--timeout", text])
            .GetValue(option);

        Assert.Equal(TimeSpan.FromSeconds(seconds), timeout);
    }

    [Fact]
    public void Snapshot_waits_longer_than_the_operator_waits_for_a_node() =>
        Assert.True(
            RootCommandFactory.Create(Modules.Create).Parse("snapshot etcd/orders").GetValue<TimeSpan>("--timeout")
                > GitOpsOperator.Reconcile.Objects.Pods.PodLimits.Provisioning
        );

    private static async Task<(int Code, string Output)> RunAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync(arguments, Modules.Create, new() { Output = output, Error = output });
        return (code, output.ToString());
    }
}
