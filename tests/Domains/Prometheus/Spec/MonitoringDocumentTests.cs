using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Tests;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Tests;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

public sealed class MonitoringDocumentTests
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
    public void A_Prometheus_says_whether_it_selects_from_the_cluster_too(string from, string? finding)
    {
        var state = Documents.Read(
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
            (state.Documents.SingleOrDefault() as PrometheusDocument)?.TakesFromCluster
        );
    }

    [Fact]
    public void Only_a_Prometheus_says_so() =>
        Assert.Contains(
            Documents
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
    public void A_document_of_prometheus_operator_is_read_unchanged_and_gets_the_defaults_of_the_API_server()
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
    public void A_Prometheus_gets_the_intervals_that_the_API_server_would_give_it()
    {
        var spec = Valid(
            """
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main}
            spec: {version: v3.5.0, retention: 15d, storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 50Gi}}}}}}
            """
        ).Spec;
        Assert.Equal(("30s", "30s", 1), (spec["scrapeInterval"].Text, spec["evaluationInterval"].Text, (int)spec["shards"].WholeNumber!));
    }

    [Theory]
    [InlineData("{serviceMonitorSelector: {}}", true)]
    [InlineData("{serviceMonitorSelector: {}, serviceAccountName: prometheus}", false)]
    [InlineData("{ruleSelector: {}}", false)]
    public void A_Prometheus_that_is_to_find_targets_needs_an_account_that_may(string spec, bool isTold) =>
        Assert.Equal(
            isTold,
            Documents
                .Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec: {spec}")
                .Findings.Any(finding => finding.Rule == "prometheus-service-account")
        );

    [Fact]
    public void Every_kind_is_read()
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
        Assert.Equal(["podmonitor", "probe", "prometheusrule", "scrapeconfig"], state.Parts.Select(document => document.Key.Domain));
    }

    [Fact]
    public void A_field_that_upstream_knows_and_we_do_nothing_about_is_a_warning_with_its_place()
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
        Assert.Single(state.Documents);
    }

    [Theory]
    [InlineData("reloadStrategy: ProcessSignal", "spec.reloadStrategy")]
    [InlineData("shardRetentionPolicy: {whenScaled: Delete}", "spec.shardRetentionPolicy")]
    public void What_is_followed_in_part_is_told_where_it_is_not(string field, string path)
    {
        var state = Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec:\n  {field}");
        var finding = Assert.Single(state.Findings);
        Assert.Equal((FindingSeverity.Warning, path, "unsupported-field"), (finding.Severity, finding.Field, finding.Rule));
    }

    [Theory]
    [InlineData("thanos: {grpcServerTlsConfig: {ca: {secret: {name: a, key: b}}}}", "spec.thanos.grpcServerTlsConfig.ca")]
    public void A_Prometheus_is_not_made_without_what_was_to_protect_it_or_to_keep_its_data(string field, string path)
    {
        var state = Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec:\n  {field}");
        var finding = Assert.Single(state.Findings);
        Assert.Equal((FindingSeverity.Error, path, "unsupported-field"), (finding.Severity, finding.Field, finding.Rule));
        Assert.Empty(state.Documents);
    }

    [Theory]
    [InlineData("{}", "quay.io/thanos/thanos")]
    [InlineData("{image: \"example.org/thanos:1\"}", "example.org/thanos:1")]
    public void The_image_of_a_sidecar_is_one_that_a_repository_may_be_denied(string thanos, string image) =>
        Assert.Contains(
            ("spec.thanos.image", image),
            Valid($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec: {{thanos: {thanos}}}").Images
        );

    [Fact]
    public void A_sidecar_is_a_release_of_Thanos() =>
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
    public void A_value_that_asks_for_nothing_draws_no_finding(string field) =>
        Assert.Empty(Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec:\n  {field}").Findings);

    [Theory]
    [InlineData("query: {maxConcurrency: 0}", "spec.query.maxConcurrency", "default of 20")]
    [InlineData("web: {maxConnections: 0}", "spec.web.maxConnections", "default of 512")]
    [InlineData("additionalArgs: [{name: query.max-concurrency, value: '0'}]", "spec.additionalArgs[0].value", "at least 1")]
    [InlineData("query: {lookbackDelta: 5 min}", "spec.query.lookbackDelta", "a duration")]
    [InlineData("rules: {alert: {forGracePeriod: 1.5h}}", "spec.rules.alert.forGracePeriod", "a duration")]
    [InlineData("externalUrl: 192.0.2.1:9090", "spec.externalUrl", "a URL")]
    public void A_value_with_which_it_does_not_work_is_an_error_that_says_what_to_give(string field, string path, string remedy)
    {
        var finding = Assert.Single(
            Read($"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec:\n  {field}").Findings
        );

        Assert.Equal((FindingSeverity.Error, path), (finding.Severity, finding.Field));
        Assert.Contains(remedy, finding.Message, StringComparison.Ordinal);
    }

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
    public void What_upstream_would_refuse_is_an_error_that_names_its_field(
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
        Assert.Empty(state.Parts);
    }

    [Theory]
    [InlineData("gitops_operator_digest", true)]
    [InlineData("gitops_operator_generation", true)]
    [InlineData("gitops", false)]
    public void A_rule_may_not_have_the_labels_that_mark_files(string label, bool isRefused)
    {
        var state = Read(Rules($"{{record: a, expr: vector(1), labels: {{{label}: x}}}}", count: 1));

        Assert.Equal(isRefused, state.Findings.Any(finding => finding.Message.Contains("is reserved", StringComparison.Ordinal)));
        Assert.Equal(isRefused, state.Parts.IsEmpty);
    }

    [Fact]
    public void Thousands_of_alerts_are_one_document()
    {
        var state = Read(Rules("{alert: A, expr: up == 0, for: 5m, labels: {team: a}, annotations: {summary: down}}", count: 3000));

        Assert.Empty(state.Findings);
        Assert.Single(state.Parts);
    }

    private static string Rules(string rule, int count) =>
        "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: a, namespace: shop}\n"
        + $"spec:\n  groups:\n  - name: a\n    rules:\n{string.Concat(Enumerable.Repeat($"    - {rule}\n", count))}";

    [Fact]
    public void The_example_of_agents_is_right_as_it_stands()
    {
        var state = Read(File.ReadAllText(Checkout.File("examples", "monitoring", "prometheus-agent.yaml")));
        Assert.Empty(state.Findings);
        var agents = Assert.IsType<PrometheusDocument>(Assert.Single(state.Documents));
        Assert.Equal("PodMonitor", Assert.Single(agents.Objects).Kind);
    }

    [Fact]
    public void A_required_field_that_is_missing_is_an_error()
    {
        var state = Read("apiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\nmetadata: {name: a}\nspec: {selector: {}}");
        Assert.Equal("spec.endpoints", Assert.Single(state.Findings).Field);
    }

    [Theory]
    [InlineData("monitoring.coreos.com/v1", "Alertmanager", "other-operator")]
    [InlineData("monitoring.coreos.com/v1", "ThanosRuler", "other-operator")]
    [InlineData("monitoring.coreos.com/v1", "PrometheusRules", "unknown-kind")]
    [InlineData("apps/v1", "Prometheus", null)]
    public void Kinds_that_nobody_looks_after_are_left_alone_and_named_where_people_may_count_on_them(
        string apiVersion,
        string kind,
        string? told
    )
    {
        var state = Read($"apiVersion: {apiVersion}\nkind: {kind}\nmetadata: {{name: main}}\nspec: {{whatever: 1}}");
        Assert.Equal(told, state.Findings.SingleOrDefault()?.Rule);
        Assert.Empty(state.Documents);
    }

    [Fact]
    public void Another_version_of_a_known_kind_is_an_error()
    {
        var state = Read("apiVersion: monitoring.coreos.com/v1\nkind: ScrapeConfig\nmetadata: {name: a}\nspec: {}");
        Assert.Contains(
            state.Findings,
            finding =>
                finding.Rule == "unknown-version" && finding.Message.Contains("monitoring.coreos.com/v1alpha1", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_Prometheus_is_a_cluster_and_a_monitor_is_a_part_of_it()
    {
        const string prometheus =
            "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {serviceMonitorSelector: {}}";
        var state = new DocumentReader(DocumentKinds.All).Read([
            Documents.File("input.yaml", $"{Monitor}\n---\n{prometheus}\n---\n{Documents.Valid}"),
        ]);
        Assert.Equal(["etcd", "prometheus"], state.Documents.Select(document => document.Key.Domain));
        var main = Assert.IsType<PrometheusDocument>(state.Documents[1]);
        Assert.Equal(state.Parts, main.Objects);
        Assert.Equal("servicemonitor", Assert.Single(main.Objects).Key.Domain);
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
    }

    [Fact]
    public void A_monitor_that_cannot_be_read_is_named_to_its_Prometheus_and_takes_nothing_else_along()
    {
        const string prometheus =
            "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {serviceMonitorSelector: {}}";
        var state = Read($"{prometheus}\n---\n{Monitor.Replace("interval: 15s", "interval: soon", StringComparison.Ordinal)}");
        var main = Assert.IsType<PrometheusDocument>(Assert.Single(state.Documents));
        Assert.Empty(main.Objects);
        Assert.Equal("servicemonitor", Assert.Single(main.BrokenObjects).Domain);
    }

    [Fact]
    public void Every_type_of_a_field_stands_in_the_table()
    {
        Assert.All(MonitoringKind.All, kind => Assert.True(MonitoringFieldTable.Table.Has($"{kind.Name}Spec")));
        var named = MonitoringFieldTable
            .Table.Names.SelectMany(name => MonitoringFieldTable.Table.GetFields(name))
            .Select(field => Innermost(field.Type))
            .OfType<FieldType.Structure>();
        Assert.All(named, type => Assert.True(MonitoringFieldTable.Table.Has(type.Name), type.Name));

        static FieldType Innermost(FieldType type) =>
            type switch
            {
                FieldType.ListOf list => Innermost(list.Item),
                FieldType.MapOf map => Innermost(map.Value),
                _ => type,
            };
    }

    [Fact]
    public void Fields_said_to_be_unsupported_are_fields()
    {
        // A slip in the list would turn a warning into silence.
        foreach (var kind in MonitoringKind.All.Cast<MonitoringKind>())
        {
            Assert.All(
                kind.Unsupported,
                path =>
                {
                    var type = new FieldType.Structure($"{kind.Name}Spec") as FieldType;
                    foreach (var step in path.Split('.')[1..])
                    {
                        var field = Assert.Single(
                            MonitoringFieldTable.Table.GetFields(Assert.IsType<FieldType.Structure>(type).Name),
                            field => field.Name == step.Replace("[]", "", StringComparison.Ordinal)
                        );
                        type = step.EndsWith("[]", StringComparison.Ordinal)
                            ? Assert.IsType<FieldType.ListOf>(field.Type).Item
                            : field.Type;
                    }
                }
            );
        }
    }

    [Fact]
    public void The_reference_names_every_field_without_effect()
    {
        var page = File.ReadAllText(GoldenFolder.At("../docs/monitoring/migration.md"));
        Assert.All(
            MonitoringKind.Prometheus.Unsupported,
            path => Assert.Contains($"`{path["spec.".Length..]}`", page, StringComparison.Ordinal)
        );
    }

    internal static MonitoringDocument Valid(string text)
    {
        var state = Read(text);
        Assert.Empty(state.Findings);
        return state.Documents is [PrometheusDocument whole]
            ? whole.Prometheus
            : Assert.IsType<MonitoringDocument>(Assert.Single(state.Parts));
    }

    private static DesiredState Read(string text) => new DocumentReader(DocumentKinds.All).Read([Documents.File("input.yaml", text)]);
}
