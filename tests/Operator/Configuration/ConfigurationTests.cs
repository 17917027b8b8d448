using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Tests.Configuration;

public sealed class ConfigurationTests : IDisposable
{
    private readonly string _path = Path.Combine(Directory.CreateTempSubdirectory("configuration-").FullName, "config.yaml");

    [Fact]
    public void Defaults_are_laid_under_what_the_file_says()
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
    public void A_lease_that_is_shorter_than_usual_is_asked_for_often_enough_by_itself(string election, double seconds) =>
        Assert.Equal(
            TimeSpan.FromSeconds(seconds),
            Read($"repositories: [{{name: a, url: /tmp/a}}]\nleaderElection: {{{election}}}").LeaderElection.RetryPeriod
        );

    /// <summary>Releases of the chart that share the work have a namespace each, and the first shard asks the clusters of all.</summary>
    [Theory]
    [InlineData(1, "operators")]
    [InlineData(3, "")]
    public void Clusters_are_reached_from_the_operators_namespace_and_from_any_where_there_are_shards(int shards, string expected)
    {
        var configuration = Read($"repositories: [{{name: a, url: /tmp/a}}]\nshard: {{index: 0, of: {shards}}}");

        configuration.PodNamespace = "operators";

        Assert.Equal(expected, configuration.OperatorNamespace);
    }

    /// <summary>As after a merge of two branches. Else the second would be all that holds, and the first gone without a word.</summary>
    [Theory]
    [InlineData("repositories: [{name: a, url: /tmp/a}]\nrepositories: [{name: b, url: /tmp/b}]", "2")]
    [InlineData("repositories:\n  - name: a\n    url: /tmp/a\n    allow: {namespaces: [a]}\n    allow: {images: [quay.io]}", "5")]
    public void A_key_that_is_there_twice_is_an_error(string text, string line) =>
        Assert.Contains($":{line}:", Assert.Throws<ConfigurationException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_domain_reads_its_own_section_and_no_other_root_key_is_taken()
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
    public void A_typo_is_one_sentence_with_its_line_and_what_was_meant() =>
        Assert.Equal(
            $"Invalid configuration: {_path}:2:1: unknown option 'limts': did you mean \"limits\"?",
            Assert.Throws<ConfigurationException>(() => Read("repositories: [{name: a, url: /tmp/a}]\nlimts: {}")).Message
        );

    [Theory]
    [InlineData("enabled: true, kubeletService: kubelet", "prometheus.kubeletService: invalid value 'kubelet'")]
    [InlineData("kubeletService: kube-system/kubelet", "prometheus.kubeletService: this setting requires prometheus.enabled")]
    public void What_is_wrong_in_the_section_of_a_domain_is_said_with_its_name(string section, string expected) =>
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
    public void What_a_repository_does_about_drift_is_said_in_the_file(string mode, DriftMode expected) =>
        Assert.Equal(
            expected,
            Assert.Single(Read($"repositories: [{{name: a, url: /tmp/a{(mode.Length > 0 ? $", {mode}" : "")}}}]").Repositories).Mode
        );

    [Fact]
    public void The_environment_is_laid_over_the_file_and_flags_over_the_environment()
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
    public void An_empty_variable_leaves_what_the_file_says()
    {
        var configuration = Read(
            "operatorId: from-file\nstateDirectory: /from-file\nrepositories: [{name: a, url: /tmp/a}]",
            environment: new() { ["GITOPS_OPERATOR_ID"] = "", ["GITOPS_OPERATOR_STATE_DIRECTORY"] = "" }
        );

        Assert.Equal(("from-file", "/from-file"), (configuration.OperatorId, configuration.StateDirectory));
    }

    [Fact]
    public void All_faults_are_told_at_once()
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
            fault => Assert.Contains("operatorId: invalid ID 'Not a name'", fault, StringComparison.Ordinal),
            fault => Assert.Contains("'twice' is used 2 times", fault, StringComparison.Ordinal),
            fault => Assert.Contains("repositories[0].url must not contain credentials", fault, StringComparison.Ordinal),
            fault => Assert.Contains("repositories[1].url is empty", fault, StringComparison.Ordinal),
            fault => Assert.Matches(@"repositories\[1\]\.interval: 0\.01 s .* 1 s", fault),
            fault => Assert.Matches(@"timing\.settle: 1 s .* 5 s", fault),
            fault => Assert.Contains("kubeconfig: /there/is/no/such/file does not exist", fault, StringComparison.Ordinal)
        );
        Assert.DoesNotContain(faults, fault => fault.Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public void What_a_repository_may_decide_on_is_said_in_the_file()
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
    public void Documents_of_other_operators_are_read_of_the_repositories_that_ask_for_it()
    {
        var configuration = Read(
            "repositories: [{name: a, url: /tmp/a, alsoRead: [operator.etcd.io]}, {name: b, url: /tmp/b, alsoRead: }]"
        );

        Assert.Equal(
            ["operator.etcd.io"],
            configuration.KindsOf(configuration.Repositories[0]).Except(configuration.Kinds).Select(kind => kind.ApiGroup)
        );
        Assert.Equal(configuration.Kinds, configuration.KindsOf(configuration.Repositories[1]));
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
    public void A_policy_that_means_something_else_than_it_says_is_a_fault(string allow, string fault) =>
        Assert.Contains(
            fault,
            Assert.Throws<ConfigurationException>(() => Read($"repositories: [{{name: a, url: /tmp/a, allow: {{{allow}}}}}]")).Message,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData("repositores: []", ":1:1: ", "repositores")]
    [InlineData("repositories: [{name: a, url: /tmp/a, interval: soon}]", ":1:", "invalid duration 'soon'")]
    [InlineData("repositories: [", ":2:1", "")]
    [InlineData("- a", ":1:1: ", "list. Specify a mapping with any of these keys: http, ")]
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
    public void A_file_that_cannot_be_read_says_where_and_why(string text, string where, string why)
    {
        var fault = Assert.Single(Assert.Throws<ConfigurationException>(() => Read(text + "\n")).Errors);

        Assert.Contains(where, fault, StringComparison.Ordinal);
        Assert.Contains(why, fault, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*:8080", 0, "[::]:8081")]
    [InlineData(":8080", 0, "[::]:8081")]
    [InlineData("127.0.0.1:8080", 9000, "127.0.0.1:9000")]
    [InlineData("127.0.0.1:0", 0, "127.0.0.1:0")]
    public void Probes_have_a_port_of_their_own_without_a_word(string listen, int healthPort, string expected) =>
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
    public void A_port_for_probes_that_cannot_be_is_refused(string http, string fault) =>
        Assert.Contains(
            fault,
            Assert.Throws<ConfigurationException>(() => Read($"{{repositories: [{{name: a, url: /tmp/a}}], http: {{{http}}}}}")).Message,
            StringComparison.Ordinal
        );

    /// <summary>Whoever takes the last name out of a list does not mean all of them.</summary>
    [Theory]
    [InlineData("", true)]
    [InlineData(", repositories: []", false)]
    [InlineData(", repositories: ", false)]
    public void A_viewer_sees_all_repositories_only_without_a_list(string repositories, bool seesAll)
    {
        var configuration = Read(
            $"{{repositories: [{{name: a, url: /tmp/a}}], http: {{listen: '*:8080', viewers: [{{tokenFile: /dev/null{repositories}}}]}}}}"
        );

        Assert.Equal(seesAll, Assert.Single(configuration.Http.Viewers).Viewer.Sees("a"));
    }

    [Theory]
    [InlineData("{}", "http.viewers[0].tokenFile: missing")]
    [InlineData("{tokenFile: /tmp/gone-since}", "http.viewers[0].tokenFile: /tmp/gone-since does not exist")]
    [InlineData("{tokenFile: /dev/null, repositories: [b]}", "http.viewers[0].repositories: unknown repository 'b'")]
    public void A_viewer_who_could_see_nothing_is_refused(string viewer, string fault) =>
        Assert.Contains(
            fault,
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
    public void Durations_are_written_as_in_Kubernetes(string text, double seconds)
    {
        Assert.True(Duration.TryParse(text, out var duration));
        Assert.Equal(TimeSpan.FromSeconds(seconds), duration);
    }

    [Theory]
    [InlineData("")]
    [InlineData("10")]
    [InlineData("-5s")]
    [InlineData("1w")]
    public void What_is_no_duration_is_refused(string text) => Assert.False(Duration.TryParse(text, out _));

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
