using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Cli.Tests.Parsing;

/// <summary>Tests the behavior that all commands share.</summary>
public sealed class CommandLineTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("command-line-");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("plan --repo", "gitops-operator plan: unknown option '--repo'. Did you mean --repository? See gitops-operator plan --help")]
    [InlineData("stauts", "gitops-operator: unknown command 'stauts'. Did you mean status? See gitops-operator --help")]
    [InlineData(
        "plan --revison a",
        "gitops-operator plan: unknown option '--revison'. Did you mean --revision? See gitops-operator plan --help"
    )]
    [InlineData(
        "validate",
        "gitops-operator validate: Required argument 'path' missing for command: 'validate'. See gitops-operator validate --help"
    )]
    [InlineData(
        "plan --repository a",
        "gitops-operator plan: --repository and --documents-only require --revision. See gitops-operator plan --help"
    )]
    [InlineData(
        "wait etcd/orders --timeout soon",
        "gitops-operator wait: --timeout: invalid duration 'soon'. Use a positive value up to one day, such as 90, 90s or 15m. "
            + "See gitops-operator wait --help"
    )]
    [InlineData(
        "snapshot etcd/orders --keep-for 90",
        "gitops-operator snapshot: --keep-for: missing unit in '90'. Use a value such as 12h or 90d. See gitops-operator snapshot --help"
    )]
    public async Task Usage_error_prints_one_line_to_standard_error_and_exits_with_2(string line, string expected)
    {
        var (code, output, error) = await RunAsync(line.Split(' '));

        Assert.Equal((2, "", expected + "\n"), (code, output, error));
    }

    [Theory]
    [InlineData("val", "validate")]
    [InlineData("plan --out", "--output")]
    [InlineData("plan --output m", "markdown")]
    [InlineData("completion z", "zsh")]
    public async Task Shell_completion_suggests_matching_words(string line, string expected) =>
        Assert.Equal((0, $"{expected}\n", ""), await RunAsync(["__complete", .. line.Split(' ')]));

    [Fact]
    public void Plugin_name_replaces_the_program_name_in_usage_text_but_not_in_paths() =>
        Assert.Equal(
            "Usage:\n  kubectl gitops plan\n/etc/gitops-operator/config.yaml gitops-operator-system/default",
            ProgramName.ReplaceIn(
                "Usage:\n  gitops-operator plan\n/etc/gitops-operator/config.yaml gitops-operator-system/default",
                "kubectl gitops"
            )
        );

    [Fact]
    [Tier(Tier.Test)]
    public async Task Help_uses_the_plugin_name_when_invoked_through_a_kubectl_symlink()
    {
        var link = Path.Combine(_folder.FullName, "kubectl-gitops");
        File.CreateSymbolicLink(link, Path.Combine(AppContext.BaseDirectory, "gitops-operator"));

        var (code, text) = await Programs.RunAsync(link, ["status", "--help"], "", Token);

        Assert.Equal(0, code);
        Assert.Contains("kubectl gitops status [<cluster>] [options]", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Manifests_of_a_disabled_domain_cause_one_warning_and_are_not_validated()
    {
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "prometheus.yaml"),
            "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: k8s}\nspec: {version: v3.5.0}\n---\n"
                + "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: other}\nspec: {replicas: many}\n",
            Token
        );
        var config = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder.FullName, ".hidden")).FullName, "config");
        await File.WriteAllTextAsync(config, "repositories: [{name: a, url: /tmp/a}]\nprometheus: {enabled: false}\n", Token);

        var (code, output, _) = await RunAsync(["validate", _folder.FullName, "--config", config, "-o", "json"]);

        Assert.Equal(0, code);
        var result = JsonNode.Parse(output)!;
        Assert.Equal(1, (int)result["version"]!);
        var finding = Assert.Single(result["findings"]!.AsArray())!;
        Assert.Equal(("warning", "domain-disabled"), ((string?)finding["severity"], (string?)finding["rule"]));
        Assert.Contains("prometheus.enabled is false", (string?)finding["message"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("repositories: [{name: a, url: /tmp/a}]")]
    public async Task Disabled_kind_of_the_operators_own_group_is_skipped_with_one_warning(string repositories)
    {
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "valkey.yaml"),
            "apiVersion: gitops-operator.dev/v1alpha1\nkind: Valkey\nmetadata: {name: carts}\n"
                + "spec: {size: 3, version: 9.1.0, storage: {size: 1Gi}, resources: {limits: {memory: 256Mi}}}\n",
            Token
        );
        var config = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder.FullName, ".hidden")).FullName, "config");
        await File.WriteAllTextAsync(
            config,
            $"{repositories}\nvalkey: {{enabled: false}}\n"
                + $"appliedObjects: {{enabled: {repositories.Length == 0}, allow: {{namespaces: [default]}}}}\n",
            Token
        );

        var (code, output, error) = await RunAsync(["validate", _folder.FullName, "--config", config, "-o", "json"]);

        Assert.True(code == 0, output + error);
        Assert.Equal("domain-disabled", (string?)Assert.Single(JsonNode.Parse(output)!["findings"]!.AsArray())!["rule"]);
    }

    /// <summary>
    /// The components in deploy/ enable domains through the operator's environment variables, which are not visible to a command.
    /// </summary>
    [Theory]
    [InlineData("metadata: {name: main, namespace: monitoring}\nspec: {}", "[namespace-not-allowed]")]
    [InlineData("metadata: {name: main, namespace: shop}\nspec: {replicas: many}", "[wrong-type]")]
    public async Task Manifests_are_validated_if_the_configuration_does_not_mention_their_domain(string document, string error)
    {
        await File.WriteAllTextAsync(
            Path.Combine(_folder.FullName, "main.yaml"),
            $"apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\n{document}\n",
            Token
        );
        var config = Path.Combine(Directory.CreateDirectory(Path.Combine(_folder.FullName, ".hidden")).FullName, "config");
        await File.WriteAllTextAsync(config, "repositories: [{name: a, url: /tmp/a, allow: {namespaces: [shop]}}]\n", Token);

        var (code, output, _) = await RunAsync(["validate", _folder.FullName, "--config", config]);

        Assert.Equal(4, code);
        Assert.Contains(error, output, StringComparison.Ordinal);
        Assert.EndsWith(" (not counted: 1 invalid cluster)\n", output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("etcd/orders", null, "etcd/orders")]
    [InlineData("etcd/shop/orders", null, "etcd/shop/orders|etcd/shop:orders")]
    [InlineData("etcd/orders", "shop", "etcd/shop/orders")]
    [InlineData("etcd/orders/orders-0", "shop", "etcd/shop/orders:orders-0")]
    [InlineData("etcd/shop/orders/orders-0", null, "etcd/shop/orders:orders-0")]
    public void Logs_argument_resolves_to_a_cluster_or_a_single_member(string named, string? @namespace, string expected) =>
        Assert.Equal(
            expected,
            string.Join(
                '|',
                LogsCommand
                    .ParseCandidateTargets(named, @namespace)
                    .Select(target => $"{target.Cluster}{(target.Member is null ? "" : $":{target.Member}")}")
            )
        );

    [Fact]
    public void Progress_updates_in_place_on_a_terminal_and_prints_each_change_elsewhere()
    {
        var time = new FakeTimeProvider();
        using var terminal = new StringWriter();
        using var file = new StringWriter();
        var lines = (ProgressLine[])[new(terminal, 20, time), new(file, null, time)];
        foreach (var text in (string[])["step 1 of 2: start", "step 1 of 2: start", "step 2 of 2: end"])
        {
            lines[0].Show(text);
            lines[1].Show(text);
            time.Advance(TimeSpan.FromSeconds(61));
        }

        lines[0].Clear();
        Assert.Equal("step 1 of 2: start\nstep 2 of 2: end\n", file.ToString());
        Assert.Equal(
            "\r\u001b[K0s  step 1 of 2: s…\r\u001b[K61s  step 1 of 2: …\r\u001b[K2m2s  step 2 of 2:…\r\u001b[K",
            terminal.ToString()
        );
    }

    private static async Task<(int Code, string Output, string Error)> RunAsync(string[] arguments)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = await CommandLine.RunAsync(arguments, Modules.Create, new() { Output = output, Error = error });
        return (code, output.ToString(), error.ToString());
    }
}
