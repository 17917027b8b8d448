using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

public sealed class MonitoringManifestTests
{
    private const string Monitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata:
          name: etcd.orders
          namespace: shop
          creationTimestamp: null
          labels: {team: orders}
        spec:
          selector:
            matchLabels: {app: etcd}
          endpoints:
          - port: metrics
            interval: 15s
            relabelings:
            - sourceLabels: [pod]
              targetLabel: member
          sampleLimit: 5000
        status:
          bindings: []
        """;

    [Theory]
    [InlineData("Git", null)]
    [InlineData("GitAndCluster", null)]
    [InlineData("Cluster", "invalid value \"Cluster\". Use Git or GitAndCluster")]
    public void ObjectsFrom_annotation_is_parsed_and_validated(string from, string? finding)
    {
        var state = SpecManifests.Read(
            $"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata:
              name: main
              annotations: {"{"}gitops-operator.dev/objects-from: {from}{"}"}
            spec: {"{}"}
            """
        );

        Assert.Equal(finding, state.Findings.SingleOrDefault()?.Message);
        Assert.Equal(
            finding is null ? from == "GitAndCluster" : null,
            (state.Manifests.SingleOrDefault() as PrometheusManifest)?.SelectsFromCluster
        );
    }

    [Fact]
    public void ObjectsFrom_annotation_is_rejected_on_a_monitor() =>
        Assert.Contains(
            SpecManifests
                .Read(
                    Monitor.Replace(
                        "labels: {team: orders}",
                        "annotations: {gitops-operator.dev/objects-from: Git}",
                        StringComparison.Ordinal
                    )
                )
                .Findings,
            finding => finding.Rule == "reserved-key"
        );

    [Fact]
    public void Upstream_ServiceMonitor_is_parsed_with_the_API_server_defaults()
    {
        var document = Valid(Monitor);
        Assert.Equal(new ClusterKey("servicemonitor", "shop", "etcd.orders"), document.Key);
        Assert.Equal("orders", document.Labels["team"]);
        Assert.Equal(
            """{"selector":{"matchLabels":{"app":"etcd"}},"endpoints":[{"port":"metrics","interval":"15s","relabelings":["""
                + """{"sourceLabels":["pod"],"targetLabel":"member","action":"replace"}]}],"sampleLimit":5000}""",
            document.Spec.ToString()
        );
    }

    [Fact]
    public void Prometheus_gets_the_API_server_defaults_for_intervals_and_shards()
    {
        var spec = Valid(
            """
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main}
            spec:
              version: v3.5.0
              retention: 15d
              securityContext: {fsGroup: 1}
              storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 50Gi}}}}}
            """
        ).Spec;
        Assert.Equal(("30s", "30s", 1), (spec["scrapeInterval"].Text, spec["evaluationInterval"].Text, (int)spec["shards"].WholeNumber!));
    }

    [Theory]
    [InlineData("{serviceMonitorSelector: {}}", true)]
    [InlineData("{serviceMonitorSelector: {}, serviceAccountName: prometheus}", false)]
    [InlineData("{ruleSelector: {}}", false)]
    public void Target_discovery_without_a_service_account_produces_a_finding(string spec, bool isReported) =>
        Assert.Equal(
            isReported,
            SpecManifests
                .Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec: {spec}")
                .Findings.Any(finding => finding.Rule == "prometheus-service-account")
        );

    [Fact]
    public void PodMonitor_Probe_PrometheusRule_and_ScrapeConfig_are_parsed()
    {
        var state = Read(
            """
            apiVersion: monitoring.coreos.com/v1
            kind: PodMonitor
            metadata: {name: same}
            spec: {selector: {}, podMetricsEndpoints: [{portNumber: 9100}]}
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: Probe
            metadata: {name: same}
            spec: {prober: {url: "prober:9115"}, targets: {staticConfig: {static: [https://shop.example]}}}
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: same}
            spec: {groups: [{name: orders, rules: [{alert: Down, expr: up == 0, for: 5m}, {record: ones, expr: 1}]}]}
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: ScrapeConfig
            metadata: {name: same}
            spec: {dnsSDConfigs: [{names: [shop.example], type: A, port: 80}]}
            """
        );
        Assert.Empty(state.Findings);
        Assert.Equal(["podmonitor", "probe", "prometheusrule", "scrapeconfig"], state.Resources.Select(manifest => manifest.Key.Domain));
    }

    [Fact]
    public void Unsupported_upstream_field_is_a_warning_with_its_location()
    {
        var state = Read(
            """
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main}
            spec:
              allowOverlappingBlocks: true
              thanos: {tag: v3}
            """
        );
        Assert.Equal(
            [
                "input.yaml:5:3: warning: spec.allowOverlappingBlocks: this operator ignores this prometheus-operator field. "
                    + "Remove the field if possible [unsupported-field]",
                "input.yaml:6:12: warning: spec.thanos.tag: this field is ignored, so the pods may run a different image "
                    + "than you intended. "
                    + "Set the full image reference in spec.thanos.image, such as registry.example.com/name:v1.2.3 [unsupported-field]",
            ],
            state.Findings.Select(finding => finding.ToString())
        );
        Assert.Single(state.Manifests);
    }

    [Theory]
    [InlineData("reloadStrategy: ProcessSignal", "spec.reloadStrategy")]
    [InlineData("shardRetentionPolicy: {whenScaled: Delete}", "spec.shardRetentionPolicy")]
    public void Unsupported_value_of_a_partly_supported_field_is_a_warning(string field, string path)
    {
        var state = Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec:\n  {field}");
        var finding = Assert.Single(state.Findings);
        Assert.Equal((FindingSeverity.Warning, path, "unsupported-field"), (finding.Severity, finding.Field, finding.Rule));
    }

    [Theory]
    [InlineData("thanos: {grpcServerTlsConfig: {ca: {secret: {name: a, key: b}}}}", "spec.thanos.grpcServerTlsConfig.ca")]
    public void Unsupported_security_or_storage_field_is_an_error(string field, string path)
    {
        var state = Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec:\n  {field}");
        var finding = Assert.Single(state.Findings);
        Assert.Equal((FindingSeverity.Error, path, "unsupported-field"), (finding.Severity, finding.Field, finding.Rule));
        Assert.Empty(state.Manifests);
    }

    [Theory]
    [InlineData("{}", "quay.io/thanos/thanos")]
    [InlineData("{image: \"example.org/thanos:1\"}", "example.org/thanos:1")]
    public void Thanos_sidecar_image_is_listed_for_the_image_policy(string thanos, string image) =>
        Assert.Contains(
            ("spec.thanos.image", image),
            Valid($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec: {{thanos: {thanos}}}").Images
        );

    [Fact]
    public void Invalid_Thanos_version_is_rejected() =>
        Assert.Equal(
            ("spec.thanos", "invalid Thanos version \"latest\". Specify a version such as v0.42.4"),
            Read("apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {thanos: {version: latest}}")
                .Findings.Select(finding => (finding.Field, finding.Message))
                .Single()
        );

    [Theory]
    [InlineData("listenLocal: false")]
    [InlineData("web: {tlsConfig: {}, httpConfig: {}}")]
    [InlineData("shardRetentionPolicy: {}")]
    [InlineData("reloadStrategy: HTTP")]
    [InlineData("rules: {alert: {resendDelay: ''}}")]
    [InlineData("externalUrl: prometheus.example.org:9090")]
    [InlineData(
        "remoteWrite: [{url: \"http://a\", basicAuth: {username: {name: a, key: b, optional: false}, password: {name: a, key: c}}}]"
    )]
    public void Empty_default_and_harmless_values_produce_no_findings(string field) =>
        Assert.Empty(Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec:\n  {field}").Findings);

    [Theory]
    [InlineData("query: {maxConcurrency: 0}", "spec.query.maxConcurrency", "default of 20")]
    [InlineData("web: {maxConnections: 9223372036854775807}", "spec.web.maxConnections", "too large")]
    [InlineData("query: {maxSamples: 9223372036854775807}", "spec.query.maxSamples", "too large")]
    [InlineData("web: {maxConnections: 0}", "spec.web.maxConnections", "default of 512")]
    [InlineData("additionalArgs: [{name: query.max-concurrency, value: '0'}]", "spec.additionalArgs[0].value", "at least 1")]
    [InlineData("query: {lookbackDelta: 5 min}", "spec.query.lookbackDelta", "a duration")]
    [InlineData("rules: {alert: {forGracePeriod: 1.5h}}", "spec.rules.alert.forGracePeriod", "a duration")]
    [InlineData("externalUrl: 192.0.2.1:9090", "spec.externalUrl", "a URL")]
    public void Unusable_value_is_an_error_that_includes_a_fix(string field, string path, string remedy)
    {
        var finding = Assert.Single(
            Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec:\n  {field}").Findings
        );

        Assert.Equal((FindingSeverity.Error, path), (finding.Severity, finding.Field));
        Assert.Contains(remedy, finding.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Query_log_name_beyond_the_file_system_limit_is_an_error() =>
        Unusable_value_is_an_error_that_includes_a_fix($"queryLogFile: {new string('a', 256)}", "spec.queryLogFile", "255 bytes");

    [Theory]
    [InlineData("  sampleLimit: 5000", "  sampleLimt: 5000", "spec.sampleLimt", "unknown-field", "mean \"sampleLimit\"?")]
    [InlineData("    interval: 15s", "    intervall: 15s", "spec.endpoints[0].intervall", "unknown-field", "mean \"interval\"?")]
    [InlineData("    interval: 15s", "    interval: 15 s", "spec.endpoints[0].interval", "field-value", "\"15 s\". Specify a duration")]
    [InlineData("  sampleLimit: 5000", "  sampleLimit: \"5000\"", "spec.sampleLimit", "wrong-type", "\"5000\". Specify a non-negative")]
    [InlineData(
        "  sampleLimit: 5000",
        "  selectorMechanism: Label",
        "spec.selectorMechanism",
        "field-value",
        "\"Label\". Use one of RelabelConfig, RoleSelector"
    )]
    [InlineData("  sampleLimit: 5000", "  jobLabel: on", "spec.jobLabel", "ambiguous-value", "unquoted value on")]
    [InlineData("  sampleLimit: 5000", "  targetLabels: app", "spec.targetLabels", "wrong-type", "\"app\". Specify a list")]
    public void Value_that_upstream_rejects_is_an_error_that_names_the_field(
        string line,
        string replacement,
        string field,
        string rule,
        string detail
    )
    {
        var state = Read(Monitor.Replace(line, replacement, StringComparison.Ordinal));
        var finding = Assert.Single(state.Findings);
        Assert.Equal((FindingSeverity.Error, field, rule), (finding.Severity, finding.Field, finding.Rule));
        Assert.Contains(detail, finding.Message, StringComparison.Ordinal);
        Assert.Empty(state.Resources);
    }

    [Theory]
    [InlineData("gitops_operator_digest", true)]
    [InlineData("gitops_operator_generation", true)]
    [InlineData("gitops", false)]
    public void Rule_with_a_reserved_marker_label_is_rejected(string label, bool isRefused)
    {
        var state = Read(Rules($"{{record: a, expr: vector(1), labels: {{{label}: x}}}}", count: 1));

        Assert.Equal(isRefused, state.Findings.Any(finding => finding.Message.Contains("is reserved", StringComparison.Ordinal)));
        Assert.Equal(isRefused, state.Resources.IsEmpty);
    }

    [Fact]
    public void PrometheusRule_with_thousands_of_alerts_is_accepted()
    {
        var state = Read(Rules("{alert: A, expr: up == 0, for: 5m, labels: {team: a}, annotations: {summary: down}}", count: 3000));

        Assert.Empty(state.Findings);
        Assert.Single(state.Resources);
    }

    private static string Rules(string rule, int count) =>
        "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: a, namespace: shop}\n"
        + $"spec:\n  groups:\n  - name: a\n    rules:\n{string.Concat(Enumerable.Repeat($"    - {rule}\n", count))}";

    [Fact]
    public void Agent_example_manifest_has_no_findings()
    {
        var state = Read(File.ReadAllText(Checkout.File("examples", "monitoring", "prometheus-agent.yaml")));
        Assert.Empty(state.Findings);
        var agents = Assert.IsType<PrometheusManifest>(Assert.Single(state.Manifests));
        Assert.Equal("PodMonitor", Assert.Single(agents.Objects).Kind);
    }

    [Fact]
    public void Missing_required_field_is_an_error()
    {
        var state = Read("apiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\nmetadata: {name: a}\nspec: {selector: {}}");
        Assert.Equal("spec.endpoints", Assert.Single(state.Findings).Field);
    }

    [Theory]
    [InlineData("monitoring.coreos.com/v1", "Alertmanager", "other-operator")]
    [InlineData("monitoring.coreos.com/v1", "ThanosRuler", "other-operator")]
    [InlineData("monitoring.coreos.com/v1", "PrometheusRules", "unknown-kind")]
    [InlineData("apps/v1", "Prometheus", null)]
    public void Unmanaged_kinds_are_ignored_and_reported_where_users_may_expect_support(string apiVersion, string kind, string? message)
    {
        var state = Read($"apiVersion: {apiVersion}\nkind: {kind}\nmetadata: {{name: main}}\nspec: {{whatever: 1}}");
        Assert.Equal(message, state.Findings.SingleOrDefault()?.Rule);
        Assert.Empty(state.Manifests);
    }

    [Fact]
    public void Unknown_API_version_of_a_known_kind_is_an_error()
    {
        var state = Read("apiVersion: monitoring.coreos.com/v1\nkind: ScrapeConfig\nmetadata: {name: a}\nspec: {}");
        Assert.Contains(state.Findings, finding =>
            finding.Rule == "unknown-version" && finding.Message.Contains("monitoring.coreos.com/v1alpha1", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Prometheus_is_read_as_a_cluster_with_the_monitor_as_its_resource()
    {
        const string prometheus =
            "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {serviceMonitorSelector: {}}";
        var state = new ManifestReader(ManifestKinds.All).Read([
            SpecManifests.File("input.yaml", $"{Monitor}\n---\n{prometheus}\n---\n{SpecManifests.Valid}"),
        ]);
        Assert.Equal(["etcd", "prometheus"], state.Manifests.Select(manifest => manifest.Key.Domain));
        var main = Assert.IsType<PrometheusManifest>(state.Manifests[1]);
        Assert.Equal(state.Resources, main.Objects);
        Assert.Equal("servicemonitor", Assert.Single(main.Objects).Key.Domain);
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
    }

    [Fact]
    public void Invalid_monitor_is_listed_as_broken_without_invalidating_its_Prometheus()
    {
        const string prometheus =
            "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {serviceMonitorSelector: {}}";
        var state = Read($"{prometheus}\n---\n{Monitor.Replace("interval: 15s", "interval: soon", StringComparison.Ordinal)}");
        var main = Assert.IsType<PrometheusManifest>(Assert.Single(state.Manifests));
        Assert.Empty(main.Objects);
        Assert.Equal("servicemonitor", Assert.Single(main.BrokenObjects).Domain);
    }

    [Fact]
    public void Field_table_defines_every_referenced_type()
    {
        Assert.All(MonitoringKind.All, kind => Assert.True(MonitoringFieldTable.Table.HasType($"{kind.Name}Spec")));
        var named = MonitoringFieldTable
            .Table.Names.SelectMany(name => MonitoringFieldTable.Table.GetFields(name))
            .Select(field => Innermost(field.Type))
            .OfType<FieldType.Structure>();
        Assert.All(named, type => Assert.True(MonitoringFieldTable.Table.HasType(type.Name), type.Name));

        static FieldType Innermost(FieldType type) =>
            type switch
            {
                FieldType.ListType list => Innermost(list.Item),
                FieldType.MapType map => Innermost(map.Value),
                _ => type,
            };
    }

    [Fact]
    public void Every_unsupported_field_path_exists_in_the_field_table()
    {
        // A typo in the list would silently suppress the warning for that field.
        foreach (var kind in MonitoringKind.All.Cast<MonitoringKind>())
        {
            Assert.All(kind.Unsupported, path =>
            {
                var type = new FieldType.Structure($"{kind.Name}Spec") as FieldType;
                foreach (var step in path.Split('.')[1..])
                {
                    var field = Assert.Single(MonitoringFieldTable.Table.GetFields(Assert.IsType<FieldType.Structure>(type).Name), field =>
                        field.Name == step.Replace("[]", "", StringComparison.Ordinal)
                    );
                    type = step.EndsWith("[]", StringComparison.Ordinal) ? Assert.IsType<FieldType.ListType>(field.Type).Item : field.Type;
                }
            });
        }
    }

    [Fact]
    public void Migration_guide_lists_every_unsupported_field()
    {
        var page = File.ReadAllText(GoldenFolder.At("../docs/monitoring/migration.md"));
        Assert.All(MonitoringKind.Prometheus.Unsupported, path =>
            Assert.Contains($"`{path["spec.".Length..]}`", page, StringComparison.Ordinal)
        );
    }

    internal static MonitoringManifest Valid(string text)
    {
        var state = Read(text);
        Assert.Empty(state.Findings);
        return state.Manifests is [PrometheusManifest manifest]
            ? manifest.Prometheus
            : Assert.IsType<MonitoringManifest>(Assert.Single(state.Resources));
    }

    private static DesiredState Read(string text) => new ManifestReader(ManifestKinds.All).Read([SpecManifests.File("input.yaml", text)]);
}
