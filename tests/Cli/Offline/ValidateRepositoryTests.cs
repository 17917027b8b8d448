namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary>
/// <c>validate --config</c> applies the settings of one configured repository to a folder, and reports which repository it used.
/// </summary>
public sealed class ValidateRepositoryTests : IDisposable
{
    private const string UrlOfA = "https://git.example.com/a.git";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("validate-repository-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("https://git.example.com/other.git", "", 0, "settings of repository b. The repository was inferred")]
    [InlineData("https://git.example.com/other.git", "--repository a", 4, "settings of repository a\n")]
    [InlineData(UrlOfA, "", 4, "settings of repository a\n")]
    [InlineData(UrlOfA, "--repository b", 0, "settings of repository b\n")]
    public async Task Validate_reports_which_repository_allow_list_it_applies(string remote, string options, int code, string expected)
    {
        Write("clone/.git/config", $"[remote \"origin\"]\nurl = {remote}\n");
        Write("clone/orders.yaml", Cluster("team-b"));

        var result = await ValidateAsync(options: options);

        Assert.Contains(expected, result.Output, StringComparison.Ordinal);
        Assert.Equal(code, result.Code);
    }

    [Fact]
    public async Task JSON_output_flags_a_guessed_repository()
    {
        Write("clone/orders.yaml", Cluster("team-b"));

        var result = JsonNode.Parse((await ValidateAsync(options: "-o json")).Output)!;

        Assert.Equal("b", (string?)Assert.Single(result["repositories"]!.AsArray()));
        Assert.True((bool)result["repositoryGuessed"]!);
    }

    [Theory]
    [InlineData("maxFileBytes: 500", "big.yaml:1:1: error: the file is too large (1000 bytes). The limit is 500 bytes")]
    [InlineData("maxFiles: 1", "[too-many-files]")]
    [InlineData("maxTotalBytes: 500", "[too-many-bytes]")]
    public async Task Repository_limits_apply_unless_the_repository_was_guessed(string limit, string error)
    {
        Write("clone/orders.yaml", Cluster("team-a"));
        Write("clone/big.yaml", new('#', 1000));
        var guessed = await ValidateAsync(limit);
        var named = await ValidateAsync(limit, "--repository a");
        Write("clone/.git/config", $"[remote \"origin\"]\nurl = {UrlOfA}\n");
        var recognised = await ValidateAsync(limit);

        Assert.Equal((0, 4, 4), (guessed.Code, named.Code, recognised.Code));
        Assert.Contains(error, named.Output, StringComparison.Ordinal);
        Assert.Contains(error, recognised.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ServiceMonitor", "{selector: {}, endpoints: [{port: web}], namespaceSelector: {matchNames: [NAME]}}", "still be scraped")]
    [InlineData(
        "Prometheus",
        "{podMonitorNamespaceSelector: {matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [team-a, NAME]}]}}",
        "are ignored"
    )]
    [InlineData("Alertmanager", "{alertmanagerConfigNamespaceSelector: {matchLabels: {kubernetes.io/metadata.name: NAME}}}", "are ignored")]
    public async Task Selector_for_a_disallowed_namespace_is_a_warning(string kind, string spec, string effect)
    {
        var document = $"apiVersion: monitoring.coreos.com/v1\nkind: {kind}\nmetadata: {{name: main, namespace: team-a}}\nspec: {spec}\n";
        Write("clone/main.yaml", document.Replace("NAME", "team-a", StringComparison.Ordinal));
        Assert.DoesNotContain("namespace-not-allowed", (await ValidateAsync()).Output, StringComparison.Ordinal);

        Write("clone/main.yaml", document.Replace("NAME", "team-b", StringComparison.Ordinal));
        var (code, output) = await ValidateAsync();

        Assert.Matches($"warning: spec.+ \"team-b\".+{effect}.+\\[namespace-not-allowed\\]", output);
        Assert.Equal(0, code);
    }

    [Fact]
    public async Task Disallowed_namespace_error_explains_that_the_namespace_is_not_set()
    {
        Write("clone/orders.yaml", Cluster("team-a").Replace(", namespace: team-a", "", StringComparison.Ordinal));

        var (_, output) = await ValidateAsync();

        Assert.Matches("""metadata\.namespace: .+ "default", .+ not set .+\[namespace-not-allowed\]""", output);
    }

    private static string Cluster(string @namespace) =>
        $"apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {{name: orders, namespace: {@namespace}}}\n"
        + "spec: {size: 3, version: 3.5.16, storage: {size: 1Gi}}\n";

    private string Write(string name, string content)
    {
        var path = Path.Combine(_folder.FullName, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
        return path;
    }

    private async Task<(int Code, string Output)> ValidateAsync(string limitOfA = "maxFiles: 10", string options = "")
    {
        var config = Write(
            "config.yaml",
            $$"""
            repositories:
              - {name: a, url: "{{UrlOfA}}", allow: {namespaces: [team-a]}, limits: { {{limitOfA}} } }
              - {name: b, url: "https://git.example.com/b.git", allow: {namespaces: [team-b]} }
            """
        );
        using var output = new StringWriter();
        var clone = Path.Combine(_folder.FullName, "clone");
        var code = await CommandLine.RunAsync(
            ["validate", clone, "--config", config, .. options.Split(' ', StringSplitOptions.RemoveEmptyEntries)],
            Modules.Create,
            new() { Output = output, Error = output }
        );
        return (code, output.ToString());
    }
}
