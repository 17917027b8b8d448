namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary>Runs <c>validate</c> as pre-commit hooks and CI jobs do.</summary>
public sealed class ValidateFilesTests : IDisposable
{
    private const string Cluster = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders}
        spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}}
        """;

    private const string Monitoring = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: web}
        spec: {selector: {}, endpoints: [{port: web}]}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PodMonitor
        metadata: {name: web}
        spec: {selector: {}, podMetricsEndpoints: [{port: web}]}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: web}
        spec: {groups: [{name: a, rules: [{alert: Down, expr: up == 0}]}]}
        ---
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata: {name: web}
        spec: {route: {receiver: web}, receivers: [{name: web}]}
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("validate-files-");

    private string Manifests => Path.Combine(_folder.FullName, "manifests");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("")]
    [InlineData("# only a comment\n")]
    [InlineData("apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\n")]
    public async Task File_without_supported_manifests_is_valid_but_its_folder_is_not(string content)
    {
        var file = Write("manifests/other.yaml", content);

        Assert.Equal((0, "0 clusters in 1 file: 0 errors, 0 warnings\n"), await ValidateAsync(file));
        Assert.Equal(2, (await ValidateAsync(Manifests)).Code);
    }

    [Fact]
    public async Task Summary_counts_clusters_monitors_rules_and_receivers()
    {
        Write("manifests/orders.yaml", Cluster);
        Write("manifests/monitoring.yaml", Monitoring);

        var text = (await ValidateAsync(Manifests)).Output;
        var counts = JsonNode.Parse((await ValidateAsync(Manifests, "-o", "json")).Output)!["counts"]!.AsObject();

        Assert.Contains("1 cluster, 2 monitors, 1 rule and 1 receiver in 2 files: 0 errors", text, StringComparison.Ordinal);
        Assert.Equal(
            ["clusters 1", "monitors 2", "rules 1", "receivers 1", "files 2", "errors 0"],
            counts.Where(count => count.Key != "warnings").Select(count => $"{count.Key} {count.Value}")
        );
    }

    [Fact]
    public async Task Summary_lists_invalid_resources_separately()
    {
        var file = Write("manifests/monitoring.yaml", Monitoring.Replace("podMetricsEndpoints", "endpoint", StringComparison.Ordinal));

        var (code, output) = await ValidateAsync(file);

        Assert.Equal(4, code);
        Assert.Matches(@"0 clusters, 1 monitor, 1 rule and 1 receiver in 1 file: .* \(not counted: 1 invalid monitor\)\n$", output);
    }

    [Fact]
    public void Summary_counts_entries_with_the_same_path_as_one_file()
    {
        SourceFile[] files = [new("a.yaml", "1", default), new("a.yaml", "2", default), new("b.yaml", "3", default)];

        Assert.Equal("0 clusters in 2 files: 0 errors, 0 warnings", new ValidationSummary(new([], []), files, [], []).ToText());
    }

    [Theory]
    [InlineData("/var/run/secrets/gitops-operator/git")]
    [InlineData("/no/such/folder")]
    public async Task Configuration_applies_without_its_credential_files(string folder)
    {
        Write("manifests/orders.yaml", Cluster);
        var config = $$"""
            kubeconfig: {{folder}}/kubeconfig
            http: {listen: "*:8080"}
            repositories:
              - name: a
                url: https://github.com/example/a.git
                tokenFile: {{folder}}/token
                caFile: {{folder}}/ca.pem
                webhook: {forge: github, secretFile: {{folder}}/webhook}
                pullRequests:
                  forge: github
                  app: {id: "1", installation: 1, privateKeyFile: {{folder}}/app.pem}
                allow: {namespaces: [default]}
            """;

        Assert.Equal(0, await ValidateWithAsync(config));
        Assert.Equal(4, await ValidateWithAsync(config.Replace("[default]", "[team-a]", StringComparison.Ordinal)));
        Assert.Equal(2, await ValidateWithAsync(config.Replace("name: a", "name: A_", StringComparison.Ordinal)));

        async Task<int> ValidateWithAsync(string text) => (await ValidateAsync(Manifests, "--config", Write("config.yaml", text))).Code;
    }

    private string Write(string name, string content)
    {
        var path = Path.Combine(_folder.FullName, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
        return path;
    }

    private static async Task<(int Code, string Output)> ValidateAsync(params string[] arguments)
    {
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync(["validate", .. arguments], Modules.Create, new() { Output = output, Error = output });
        return (code, output.ToString());
    }
}
