using static GitOpsOperator.Cli.Tests.Offline.StackSample;

namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary>Tests <c>convert</c> with rendered manifests.</summary>
public sealed class ConvertCommandTests : IDisposable
{
    private static readonly string Release = Secret + OperatorDeployment() + Alertmanager() + Prometheus();

    private readonly StackSample _sample = new();

    public static TheoryData<string, string> UnusableInputs =>
        new()
        {
            { Release.Replace("release: obs", "release: release-name", StringComparison.Ordinal), "helm template" },
            { Release + Prometheus().Replace("release: obs", "release: other", StringComparison.Ordinal), "metrics/other" },
            { Release + Server("Prometheus", "second"), "metrics/second" },
            { Server("Prometheus", "../escape"), "metadata.name" },
            { Prometheus("replicas: [1"), "input.yaml:" },
            { Prometheus("replicas: 1, replicas: 2"), "[duplicate-key]" },
            { Server("ThanosRuler", "ruler"), "metrics/obs" },
            { Server("Prometheus", "obs-prometheus", "paused: true") + Alertmanager("paused: true"), "--revision" },
            { Secret, "input.yaml" },
        };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _sample.Dispose();

    [Fact]
    public async Task Release_becomes_valid_manifests_and_values_without_its_Secrets()
    {
        var (code, output, error) = await _sample.ConvertAsync(Release, "--repository", "https://git.example.org/platform.git");

        Assert.Equal(ExitCode.Success, code);
        AssertYaml(
            """
            prometheus: {prometheusSpec: {paused: true}, annotations: {operator.prometheus.io/controller-id: gitops-operator}}
            alertmanager: {alertmanagerSpec: {paused: true}, annotations: {operator.prometheus.io/controller-id: gitops-operator}}
            prometheusOperator: {enabled: false}
            """,
            _sample.Read(StackValues)
        );
        AssertYaml(
            """
            prometheus: {enabled: true, objectsFromCluster: true, kubeletService: kube-system/obs-kubelet}
            alertmanager: {enabled: true, objectsFromCluster: true}
            repositories: [{name: platform, url: "https://git.example.org/platform.git", ref: refs/heads/trunk, path: clusters}]
            """,
            _sample.Read(OperatorValues)["config"]
        );
        AssertYaml(
            """
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata:
              name: obs-prometheus
              namespace: metrics
              labels: {release: obs}
              annotations: {gitops-operator.dev/remove-jobs: serviceMonitor/metrics/obs-operator/0}
            spec: {version: v3.5.3, ruleSelector: {}}
            """,
            _sample.Read(PrometheusFile)
        );
        Assert.Equal(ExitCode.Success, (await RunAsync("validate", _sample.GetPath("clusters"))).Code);
        Assert.Equal(4, _sample.ListOutput().Count());
        Assert.DoesNotContain(Password, string.Concat([output, error, .. _sample.ListOutput().Select(File.ReadAllText)]));
    }

    [Fact]
    public async Task Four_commands_remain_and_they_pin_the_chart_and_the_cluster()
    {
        var (_, output, _) = await _sample.ConvertAsync(Release, "--context", "it's prod", "--operator-namespace", "ops");

        const string Context = @"'it'\''s prod'";
        Assert.Collection(
            output.Split('\n').Where(line => line is [' ', ' ', not '#', ..]).Select(line => line.Trim()),
            git => Assert.StartsWith($"git add {_sample.GetPath(PrometheusFile)} {_sample.GetPath(AlertmanagerFile)} &&", git),
            stack =>
                Assert.Equal(
                    "helm upgrade obs prometheus-community/kube-prometheus-stack --version 70.1.2 --namespace metrics --reuse-values "
                        + $"--values {_sample.GetPath(StackValues)} --kube-context {Context}",
                    stack
                ),
            install => Assert.EndsWith($"--values {_sample.GetPath(OperatorValues)} --wait --kube-context {Context}", install),
            wait =>
                Assert.Equal(
                    "gitops-operator wait prometheus/metrics/obs-prometheus alertmanager/metrics/obs-alertmanager --timeout 30m "
                        + $"--operator ops/default --context {Context}",
                    wait
                )
        );
    }

    [Fact]
    public async Task Changed_file_is_overwritten_only_with_force()
    {
        await _sample.ConvertAsync(Release);
        Assert.Equal(ExitCode.Success, (await _sample.ConvertAsync(Release)).Code);
        await File.WriteAllTextAsync(_sample.GetPath(OperatorValues), "edited: true", Token);
        File.Delete(_sample.GetPath(PrometheusFile));

        var (code, _, error) = await _sample.ConvertAsync(Release);

        Assert.Equal(ExitCode.Error, code);
        Assert.Contains(OperatorValues, error);
        AssertYaml("edited: true", _sample.Read(OperatorValues));
        Assert.False(File.Exists(_sample.GetPath(PrometheusFile)));
        Assert.Equal(ExitCode.Success, (await _sample.ConvertAsync(Release, "--force")).Code);
        Assert.NotNull(_sample.Read(OperatorValues)["config"]);
    }

    [Fact]
    public async Task ThanosRuler_is_reported_and_keeps_the_other_operator_and_its_kubelet_Service()
    {
        var (code, _, error) = await _sample.ConvertAsync(Release + Server("ThanosRuler", "ruler"));

        Assert.Equal(ExitCode.Success, code);
        Assert.Contains("ThanosRuler metrics/ruler", error);
        Assert.Null(_sample.Read(StackValues)["prometheusOperator"]);
        Assert.Null(_sample.Read(OperatorValues)["config"]!["prometheus"]!["kubeletService"]);
        Assert.Null(_sample.Read(PrometheusFile)["metadata"]!["annotations"]);
    }

    [Theory]
    [InlineData("{}", false)]
    [InlineData("null", true)]
    [InlineData("{matchLabels: {team: a}}", true)]
    public async Task Values_enable_the_alerts_of_the_operator_with_the_selected_labels(string namespaces, bool warns)
    {
        const string Selectors =
            "ruleSelector: {matchLabels: {release: obs}}, podMonitorNamespaceSelector: {}, "
            + "podMonitorSelector: {matchExpressions: [{key: tier, operator: In, values: [a, b]}]}";

        var (_, _, error) = await _sample.ConvertAsync(Server("Prometheus", "obs", $"{Selectors}, ruleNamespaceSelector: {namespaces}"));

        AssertYaml("{enabled: true, labels: {release: obs, tier: a}}", _sample.Read(OperatorValues)["monitoring"]);
        Assert.Equal(warns, error.Contains("would raise no alert", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Agent_is_converted_without_Alertmanager_settings()
    {
        var (code, output, _) = await _sample.ConvertAsync(
            OperatorDeployment() + Server("PrometheusAgent", "obs", "remoteWrite: [{url: 'http://a'}]")
        );

        Assert.Equal(ExitCode.Success, code);
        Assert.Contains("wait prometheusagent/metrics/obs --timeout", output);
        Assert.Equal(["prometheus", "prometheusOperator"], _sample.Read(StackValues).AsObject().Select(entry => entry.Key));
    }

    [Fact]
    public async Task Flags_and_privileges_carry_over_to_the_manifest_and_the_policy()
    {
        var input =
            OperatorDeployment("'--namespaces=shop,metrics', --thanos-default-base-image=mirror/thanos:v0.39.0, --deny-namespaces=lab")
            + Prometheus("hostNetwork: true, thanos: {logLevel: info}");

        var (_, _, error) = await _sample.ConvertAsync(input, "--repository", "ssh://git@git.example.org/platform.git");

        var allow = _sample.Read(OperatorValues)["config"]!["repositories"]![0]!["allow"]!;
        AssertYaml("[shop, metrics]", allow["namespaces"]);
        Assert.Contains("hostNamespaces", allow["privileges"]!.AsArray().Select(name => $"{name}"));
        AssertYaml("{logLevel: info, image: 'mirror/thanos:v0.39.0'}", _sample.Read(PrometheusFile)["spec"]!["thanos"]);
        Assert.Contains("--deny-namespaces=lab", error);
    }

    [Theory]
    [InlineData("prometheus", "ingress", 9090)]
    [InlineData("alertmanager", "additionalIngress", 9093)]
    public async Task NetworkPolicy_keeps_its_rules_and_admits_the_operator(string server, string list, int port)
    {
        var policy = Object("networking.k8s.io/v1", "NetworkPolicy", $"obs-{server}", "spec: {ingress: [{ports: [{port: 80}]}]}");

        await _sample.ConvertAsync(Release + policy, "--operator-namespace", "ops");

        AssertYaml(
            $$"""
            - ports: [{port: 80}]
            - ports: [{port: {{port}}, protocol: TCP}]
              from:
                - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ops} }
                  podSelector: {matchLabels: {app.kubernetes.io/name: gitops-operator} }
            """,
            _sample.Read(StackValues)[server]!["networkPolicy"]![list]
        );
    }

    [Fact]
    public async Task Values_of_a_subchart_are_nested_and_the_parent_chart_is_not_replaced()
    {
        var (_, output, _) = await _sample.ConvertAsync($"# Source: base/charts/stack/templates/prometheus/prometheus.yaml\n{Release}");

        AssertYaml("{enabled: false}", _sample.Read(StackValues)["stack"]!["prometheusOperator"]);
        Assert.Contains("helm upgrade obs CHART --namespace", output);
    }

    [Fact]
    public async Task Scalars_keep_the_types_that_Helm_gives_them()
    {
        const string Labels = """{a: "on", b: "010", c: "1e3", d: "", e: "null", f: "x: y #z", g: "l1\nl2 ", h: "y"}""";
        var fields =
            $"externalLabels: {Labels}, walCompression: yes, retention: null, "
            + "volumes: [{name: v, secret: {secretName: s, defaultMode: 0440}}]";

        var (code, _, _) = await _sample.ConvertAsync(Prometheus(fields));

        var spec = _sample.Read(PrometheusFile)["spec"]!.AsObject();
        Assert.Equal(ExitCode.Success, code);
        AssertYaml(Labels, spec["externalLabels"]);
        AssertYaml("true", spec["walCompression"]);
        AssertYaml("288", spec["volumes"]![0]!["secret"]!["defaultMode"]);
        Assert.False(spec.ContainsKey("retention"));
    }

    [Fact]
    public async Task Inline_credentials_are_reported_by_field_without_their_values()
    {
        var (_, _, error) = await _sample.ConvertAsync(
            Prometheus("remoteWrite: [{url: 'https://me:hunter2@a/'}, {url: 'https://b/', headers: {X-Api-Key: hunter2}}]")
        );

        Assert.Contains("spec.remoteWrite[0].url", error);
        Assert.Contains("spec.remoteWrite[1].headers.X-Api-Key", error);
        Assert.DoesNotContain("hunter2", error);
    }

    [Theory]
    [InlineData("listenLocal: true", true)]
    [InlineData("replicas: 1", false)]
    [InlineData("listenLocal: true, replicas: 2", false)]
    [InlineData("listenLocal: true, forceEnableClusterMode: true", false)]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}", false)]
    public async Task Loss_of_silences_is_announced_but_not_approved_by_default(string fields, bool isLost)
    {
        var (_, _, error) = await _sample.ConvertAsync(Alertmanager(fields));

        Assert.Equal(isLost, error.Contains("--discard-silences", StringComparison.Ordinal));
        Assert.Null(_sample.Read(AlertmanagerFile)["metadata"]!["annotations"]);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}", false)]
    public async Task Prometheus_without_a_volume_is_reported(string fields, bool isReported)
    {
        var (_, _, error) = await _sample.ConvertAsync(Prometheus(fields));

        Assert.Equal(isReported, error.Contains("Prometheus metrics/obs-prometheus", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Invalid_manifest_is_written_and_reported_with_its_line()
    {
        var (code, _, error) = await _sample.ConvertAsync(Prometheus("retention: soon"));

        Assert.Equal(ExitCode.Blocked, code);
        var line = Array.IndexOf(await File.ReadAllLinesAsync(_sample.GetPath(PrometheusFile), Token), "  retention: soon") + 1;
        Assert.Contains($"{PrometheusFile}:{line}:", error);
    }

    [Theory]
    [MemberData(nameof(UnusableInputs))]
    public async Task Unusable_input_writes_nothing(string input, string subject)
    {
        var (code, _, error) = await _sample.ConvertAsync(input);

        Assert.Equal(ExitCode.Error, code);
        Assert.Contains(subject, error);
        Assert.Empty(_sample.ListOutput());
    }

    [Theory]
    [InlineData("--repository", "https://me:hunter2@git.example.org/platform.git")]
    [InlineData("--release", "obs")]
    [InlineData("--release", "metrics/other")]
    public async Task Invalid_option_writes_nothing(string option, string value)
    {
        var (code, _, error) = await _sample.ConvertAsync(Release, option, value);

        Assert.Equal(ExitCode.Error, code);
        Assert.Contains(option, error);
        Assert.DoesNotContain("hunter2", error);
        Assert.Empty(_sample.ListOutput());
    }

    [Fact]
    public async Task Etcd_manifest_is_printed_and_no_file_is_written()
    {
        var (code, output, _) = await _sample.ConvertAsync(
            "apiVersion: etcd.database.coreos.com/v1beta2\nkind: EtcdCluster\nmetadata: {name: orders}\nspec: {size: 3, version: 3.5.16}\n"
        );

        Assert.Equal(ExitCode.Success, code);
        Assert.StartsWith("---\napiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\n", output);
        Assert.Empty(_sample.ListOutput());
    }

    [Theory]
    [InlineData("retention: 10d", ExitCode.Success)]
    [InlineData("retention: soon", ExitCode.Blocked)]
    public async Task Following_the_chart_validates_the_spec_without_copying_it(string field, ExitCode expected)
    {
        var input = OperatorDeployment("--thanos-default-base-image=mirror/thanos:v0.39.0") + Prometheus($"{field}, thanos: {{}}");

        var (code, _, _) = await _sample.ConvertAsync(input, "--follow-chart");

        Assert.Equal(expected, code);
        Assert.Null(_sample.Read(PrometheusFile)["spec"]);
        AssertYaml("{gitops-operator.dev/spec-from: Cluster}", _sample.Read(PrometheusFile)["metadata"]!["annotations"]);
        Assert.Null(_sample.Read(StackValues)["prometheusOperator"]);
        AssertYaml("{image: 'mirror/thanos:v0.39.0'}", _sample.Read(StackValues)["prometheus"]!["prometheusSpec"]!["thanos"]);
        Assert.Contains("Not checked: the spec", (await RunAsync("validate", _sample.GetPath("clusters"))).Output);
    }
}
