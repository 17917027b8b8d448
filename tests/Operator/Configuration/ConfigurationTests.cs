using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Operator.Tests.Configuration;

public sealed class ConfigurationTests : IDisposable
{
    private readonly string _path = Path.Combine(Directory.CreateTempSubdirectory("configuration-").FullName, "config.yaml");

    [Fact]
    public void Omitted_options_use_their_defaults()
    {
        var configuration = Read(
            """
            repositories:
              - name: clusters
                url: https://git.example/clusters.git
                interval: 1m30s
            """
        );

        var repository = Assert.Single(configuration.Repositories);
        Assert.Equal(TimeSpan.FromSeconds(90), repository.Interval);
        Assert.Equal("refs/heads/main", repository.Ref);
        Assert.Equal("default", configuration.OperatorId);
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("leaseDuration: 6s, renewDeadline: 3s", 1.5)]
    [InlineData("leaseDuration: 6s, renewDeadline: 3s, retryPeriod: 1s", 1)]
    public void Default_retry_period_shrinks_for_a_short_Lease(string election, double seconds) =>
        Assert.Equal(
            TimeSpan.FromSeconds(seconds),
            Read($"repositories: [{{name: a, url: /tmp/a}}]\nleaderElection: {{{election}}}").LeaderElection.RetryPeriod
        );

    /// <summary>With Helm, each shard runs in its own namespace, and the first shard connects to the clusters of all shards.</summary>
    [Theory]
    [InlineData(1, "operators")]
    [InlineData(3, "")]
    public void Operator_namespace_restricts_cluster_access_only_without_sharding(int shards, string expected)
    {
        var configuration = Read($"repositories: [{{name: a, url: /tmp/a}}]\nshard: {{index: 0, of: {shards}}}");

        configuration.PodNamespace = "operators";

        Assert.Equal(expected, configuration.OperatorNamespace);
    }

    /// <summary>
    /// A merge of two branches can duplicate a key. Without this error, the second value would silently replace the first.
    /// </summary>
    [Theory]
    [InlineData("repositories: [{name: a, url: /tmp/a}]\nrepositories: [{name: b, url: /tmp/b}]", "2")]
    [InlineData("repositories:\n  - name: a\n    url: /tmp/a\n    allow: {namespaces: [a]}\n    allow: {images: [quay.io]}", "5")]
    public void Duplicate_key_is_an_error_with_its_line_number(string text, string line) =>
        Assert.Contains($":{line}:", Assert.Throws<ConfigurationException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Domain_section_is_parsed_and_an_unknown_root_key_is_rejected()
    {
        var configuration = Read(
            """
            repositories: [{name: a, url: /tmp/a}]
            prometheus:
              enabled: true
              promtool: /tools
            """
        );

        var prometheus = configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single();
        Assert.True(prometheus.Enabled);
        Assert.Equal("/tools", prometheus.Promtool);
        Assert.Contains(configuration.Kinds, kind => kind.Name == "ServiceMonitor");
        Assert.DoesNotContain(Read("repositories: [{name: a, url: /tmp/a}]").Kinds, kind => kind.Name == "ServiceMonitor");
        Assert.Contains(
            "prometheuz",
            Assert
                .Throws<ConfigurationException>(() => Read("repositories: [{name: a, url: /tmp/a}]\nprometheuz: {enabled: true}"))
                .Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Misspelled_option_is_reported_with_its_location_and_a_suggestion() =>
        Assert.Equal(
            $"Invalid configuration: {_path}:2:1: unknown option 'limts': did you mean \"limits\"?",
            Assert.Throws<ConfigurationException>(() => Read("repositories: [{name: a, url: /tmp/a}]\nlimts: {}")).Message
        );

    [Theory]
    [InlineData("enabled: true, kubeletService: kubelet", "prometheus.kubeletService: invalid value 'kubelet'")]
    [InlineData("kubeletService: kube-system/kubelet", "prometheus.kubeletService: this setting requires prometheus.enabled")]
    public void Error_in_a_domain_section_names_the_section(string section, string expected) =>
        Assert.Contains(
            expected,
            Assert
                .Throws<ConfigurationException>(() => Read($"repositories: [{{name: a, url: /tmp/a}}]\nprometheus: {{{section}}}"))
                .Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("", DriftMode.Correct)]
    [InlineData("mode: report", DriftMode.Report)]
    [InlineData("mode: correct", DriftMode.Correct)]
    public void Drift_mode_is_read_for_each_repository(string mode, DriftMode expected) =>
        Assert.Equal(
            expected,
            Assert.Single(Read($"repositories: [{{name: a, url: /tmp/a{(mode.Length > 0 ? $", {mode}" : "")}}}]").Repositories).Mode
        );

    [Fact]
    public void Flags_override_environment_variables_which_override_the_file()
    {
        var file = """
            operatorId: from-file
            stateDirectory: /from-file
            repositories: [{name: a, url: /tmp/a}]
            """;

        var configuration = Read(
            file,
            environment: new() { ["GITOPS_OPERATOR_ID"] = "from-environment", ["GITOPS_OPERATOR_STATE_DIRECTORY"] = "/from-environment" },
            flags: read => read.StateDirectory = "/from-flag"
        );

        Assert.Equal("from-environment", configuration.OperatorId);
        Assert.Equal("/from-flag", configuration.StateDirectory);
    }

    [Fact]
    public void Empty_environment_variable_does_not_override_the_file()
    {
        var configuration = Read(
            "operatorId: from-file\nstateDirectory: /from-file\nrepositories: [{name: a, url: /tmp/a}]",
            environment: new() { ["GITOPS_OPERATOR_ID"] = "", ["GITOPS_OPERATOR_STATE_DIRECTORY"] = "" }
        );

        Assert.Equal(("from-file", "/from-file"), (configuration.OperatorId, configuration.StateDirectory));
    }

    [Fact]
    public void All_validation_errors_are_reported_together()
    {
        var faults = Assert
            .Throws<ConfigurationException>(() =>
                Read(
                    """
                    operatorId: Not a name
                    kubeconfig: /there/is/no/such/file
                    repositories:
                      - name: twice
                        url: https://user:secret@git.example/a.git
                      - name: twice
                        interval: 10ms
                    timing:
                      settle: 1s
                    """
                )
            )
            .Errors;

        Assert.Collection(
            faults,
            error => Assert.Contains("operatorId: invalid ID 'Not a name'", error, StringComparison.Ordinal),
            error => Assert.Contains("'twice' is used 2 times", error, StringComparison.Ordinal),
            error => Assert.Contains("repositories[0].url must not contain credentials", error, StringComparison.Ordinal),
            error => Assert.Contains("repositories[1].url is empty", error, StringComparison.Ordinal),
            error => Assert.Matches(@"repositories\[1\]\.interval: 0\.01 s .* 1 s", error),
            error => Assert.Matches(@"timing\.settle: 1 s .* 5 s", error),
            error => Assert.Contains("kubeconfig: /there/is/no/such/file does not exist", error, StringComparison.Ordinal)
        );
        Assert.DoesNotContain(faults, error => error.Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public void Allow_policy_is_read_for_each_repository_and_defaults_to_all_namespaces()
    {
        var policy = Assert
            .Single(
                Read(
                    "repositories: [{name: a, url: /tmp/a, allow: {namespaces: [team-a, team-a-*], kinds: [EtcdCluster], "
                        + "images: [gcr.io/etcd-development]}}]"
                ).Repositories
            )
            .Allow.Policy;

        Assert.Equal(["team-a", "team-a-*"], policy.Namespaces);
        Assert.Equal(["EtcdCluster"], policy.Kinds);
        Assert.Equal(["gcr.io/etcd-development"], policy.Images);
        Assert.Equal(["*"], Assert.Single(Read("repositories: [{name: a, url: /tmp/a, allow: }]").Repositories).Allow.Policy.Namespaces);
    }

    [Fact]
    public void AlsoRead_adds_known_API_groups_only_to_its_own_repository()
    {
        var configuration = Read(
            "repositories: [{name: a, url: /tmp/a, alsoRead: [operator.etcd.io]}, {name: b, url: /tmp/b, alsoRead: }]"
        );

        Assert.Equal(
            ["operator.etcd.io"],
            configuration.GetKinds(configuration.Repositories[0]).Except(configuration.Kinds).Select(kind => kind.ApiGroup)
        );
        Assert.Equal(configuration.Kinds, configuration.GetKinds(configuration.Repositories[1]));
        Assert.Contains(
            "repositories[0].alsoRead: unsupported API group 'etcd.io'. Supported groups: etcd.database.coreos.com, operator.etcd.io",
            Assert.Throws<ConfigurationException>(() => Read("repositories: [{name: a, url: /tmp/a, alsoRead: [etcd.io]}]")).Message,
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData("namespaces: []", "allow.namespaces: an empty list")]
    [InlineData("kinds: [EtcdClusters]", "allow.kinds: unknown kind 'EtcdClusters'")]
    [InlineData("images: [\"gcr.io/*\"]", "allow.images: 'gcr.io/*' must not contain '*'")]
    [InlineData("images: [\"\"]", "allow.images: the list contains an empty entry")]
    public void Invalid_allow_list_is_rejected(string allow, string error) =>
        Assert.Contains(
            error,
            Assert.Throws<ConfigurationException>(() => Read($"repositories: [{{name: a, url: /tmp/a, allow: {{{allow}}}}}]")).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("repositores: []", ":1:1: ", "repositores")]
    [InlineData("repositories: [{name: a, url: /tmp/a, interval: soon}]", ":1:", "invalid duration 'soon'")]
    [InlineData("repositories: [", ":2:1", "")]
    [InlineData("- a", ":1:1: ", "list. Specify a mapping with any of these keys: alertPreview, ")]
    [InlineData("repositories: {name: a}", ":1:15: ", "mapping. Specify a list")]
    [InlineData("leaderElection: true", ":1:17: ", "\"true\". Specify a mapping with any of these keys: enabled, ")]
    [InlineData("logging: {format: xml}", ":1:19: ", "\"xml\". Valid values: text, json")]
    [InlineData("logging: {format: {}}", ":1:19: ", "mapping. Valid values: text, json")]
    [InlineData("limits: {clustersChangedAtOnce: many}", ":1:33: ", "\"many\". Specify a number")]
    [InlineData("timing: {settle: [5s]}", ":1:18: ", "list. Specify a single value")]
    [InlineData(
        "repositories: [{name: a, waves: [{name: b, selector: {matchLabels: [c]}}]}]",
        ":1:68: ",
        "list. Specify a mapping of names to values"
    )]
    [InlineData("namespaces: default", ":1:13: ", "\"default\". Specify a list")]
    [InlineData("repositories: [{name: a, branch: main}]", ":1:26: ", "'branch'. Use 'ref'")]
    public void Unparsable_file_is_reported_with_the_location_and_cause(string text, string where, string reason)
    {
        var error = Assert.Single(Assert.Throws<ConfigurationException>(() => Read(text + "\n")).Errors);

        Assert.Contains(where, error, StringComparison.Ordinal);
        Assert.Contains(reason, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*:8080", 0, "[::]:8081")]
    [InlineData(":8080", 0, "[::]:8081")]
    [InlineData("127.0.0.1:8080", 9000, "127.0.0.1:9000")]
    [InlineData("127.0.0.1:0", 0, "127.0.0.1:0")]
    public void Health_endpoint_uses_a_separate_port_by_default(string listen, int healthPort, string expected) =>
        Assert.Equal(
            expected,
            Read($"{{repositories: [{{name: a, url: /tmp/a}}], http: {{listen: '{listen}', healthPort: {healthPort}}}}}")
                .Http.HealthEndpoint?.ToString()
        );

    [Theory]
    [InlineData("listen: '*:8080', healthPort: 8080", "http.listen port (8080)")]
    [InlineData("listen: '*:65535'", "http.listen port (65535)")]
    [InlineData("listen: '*:8080', healthPort: 65536", "http.listen port (8080)")]
    [InlineData("listen: '*:8080', healthPort: -1", "http.listen port (8080)")]
    [InlineData("pageUrl: gitops.example.com", "http.pageUrl: invalid URL 'gitops.example.com'")]
    [InlineData("pageUrl: 'https://gitops.example.com/) @all'", "http.pageUrl: invalid URL")]
    [InlineData("healthPort: 8081", "http.listen is empty")]
    public void Invalid_health_port_is_rejected(string http, string error) =>
        Assert.Contains(
            error,
            Assert.Throws<ConfigurationException>(() => Read($"{{repositories: [{{name: a, url: /tmp/a}}], http: {{{http}}}}}")).Message,
            StringComparison.Ordinal
        );

    /// <summary>Removing the last repository from the list must not grant access to all repositories.</summary>
    [Theory]
    [InlineData("", true)]
    [InlineData(", repositories: []", false)]
    [InlineData(", repositories: ", false)]
    public void Viewer_sees_all_repositories_only_if_the_list_is_omitted(string repositories, bool seesAll)
    {
        var configuration = Read(
            $"{{repositories: [{{name: a, url: /tmp/a}}], http: {{listen: '*:8080', viewers: [{{tokenFile: /dev/null{repositories}}}]}}}}"
        );

        Assert.Equal(seesAll, Assert.Single(configuration.Http.Viewers).Viewer.CanView("a"));
    }

    [Theory]
    [InlineData("{}", "http.viewers[0].tokenFile: missing")]
    [InlineData("{tokenFile: /tmp/gone-since}", "http.viewers[0].tokenFile: /tmp/gone-since does not exist")]
    [InlineData("{tokenFile: /dev/null, repositories: [b]}", "http.viewers[0].repositories: unknown repository 'b'")]
    public void Viewer_with_a_missing_token_file_or_unknown_repository_is_rejected(string viewer, string error) =>
        Assert.Contains(
            error,
            Assert
                .Throws<ConfigurationException>(() =>
                    Read($"{{repositories: [{{name: a, url: /tmp/a}}], http: {{listen: '*:8080', viewers: [{viewer}]}}}}")
                )
                .Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("500ms", 0.5)]
    [InlineData("10s", 10)]
    [InlineData("5m", 300)]
    [InlineData("1h30m", 5400)]
    public void Durations_are_parsed_in_Kubernetes_format(string text, double seconds)
    {
        Assert.True(Duration.TryParse(text, out var duration));
        Assert.Equal(TimeSpan.FromSeconds(seconds), duration);
    }

    [Theory]
    [InlineData("")]
    [InlineData("10")]
    [InlineData("-5s")]
    [InlineData("1w")]
    public void Invalid_duration_is_rejected(string text) => Assert.False(Duration.TryParse(text, out _));

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_path)!, recursive: true);

    private OperatorConfiguration Read(
        string text,
        Dictionary<string, string>? environment = null,
        Action<OperatorConfiguration>? flags = null
    )
    {
        File.WriteAllText(_path, text);
        return ConfigurationReader.Read(_path, name => environment?.GetValueOrDefault(name), flags ?? (_ => { }));
    }
}
