using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Verifies that no field in the field table is silently ignored. For each field path, two different values must render differently, or a
/// finding must report that the field has no effect. The manifests are generated from the field table.
/// </summary>
[Tier(Tier.Test)]
public sealed class FieldsInEffectTests
{
    /// <summary>The fields whose effect this test cannot observe, each with the reason.</summary>
    private static readonly ImmutableSortedDictionary<string, string> Elsewhere = ImmutableSortedDictionary.CreateRange<string, string>([
        new("additionalAlertManagerConfigs.optional", "every Secret is there in this test; PrometheusAssemblyTests has one that is not"),
        new("additionalAlertRelabelConfigs.optional", "as above"),
        new("additionalScrapeConfigs.optional", "as above"),
        new("excludedFromEnforcement.group", "may be said, but there is only one"),
        new("mode", "goes with few other fields; the cases of the rule prometheus-agent have it"),
        new("paused", "the planner's; PrometheusRolloutTests"),
        new("shardRetentionPolicy.retain.retentionPeriod", "the planner's; ShardRetentionTests"),
        new("shardingStrategy.mode", "needs zones, and as many shards; ZoneShardsTests and the cases of upstream have it"),
        new("shardingStrategy.topology.externalLabelName", "as above"),
        new("shardingStrategy.topology.values", "as above"),
        new("storage.ephemeral.volumeClaimTemplate.metadata.creationTimestamp", "exports have it, without a value"),
        new("storage.volumeClaimTemplate.apiVersion", "may be said, but there is only one"),
        new("storage.volumeClaimTemplate.kind", "may be said, but there is only one"),
        new("thanos.version", "a release of Thanos; PodGoldenTests has several"),
        new("updateStrategy.rollingUpdate.maxUnavailable", "one at a time is within every number"),
        new("updateStrategy.type", "the planner's; PrometheusRolloutTests"),
        new("version", "every other field is tried with two of them"),
        new("volumes.ephemeral.volumeClaimTemplate.metadata.creationTimestamp", "exports have it, without a value"),
    ]);

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("Prometheus")]
    [InlineData("PrometheusAgent")]
    [InlineData("ServiceMonitor")]
    [InlineData("PodMonitor")]
    [InlineData("Probe")]
    [InlineData("PrometheusRule")]
    [InlineData("ScrapeConfig")]
    public async Task Every_field_affects_the_rendered_output_or_produces_a_finding(string kind)
    {
        var ignoredFields = new List<string>();
        var count = 0;
        foreach (
            var path in FieldPath
                .Of(MonitoringFieldTable.Table, $"{kind}Spec")
                .Where(path => kind is not ("Prometheus" or "PrometheusAgent") || !Elsewhere.ContainsKey(path.ToString()))
        )
        {
            count++;
            if (!await HasEffectAsync(kind, path))
            {
                ignoredFields.Add(path.ToString());
            }
        }

        TestContext.Current.TestOutputHelper?.WriteLine($"{count} fields of {kind}");
        Assert.True(ignoredFields.Count == 0, $"These change nothing, and no finding says so:\n{string.Join('\n', ignoredFields)}");
    }

    private static async Task<bool> HasEffectAsync(string kind, FieldPath path)
    {
        foreach (
            var (version, bases) in (IEnumerable<(string, Func<string, Dictionary<string, JsonObject>>)>)
                [("v3.99.0", Bases), ("v2.40.0", Bases), ("v3.99.0", InCompany)]
        )
        {
            string? first = null;
            foreach (var value in path.Values())
            {
                var rendered = await RenderAsync(kind, path, value, bases(version));
                if (rendered is null || (first is not null && rendered != first))
                {
                    return true;
                }

                first = rendered;
            }
        }

        return false;
    }

    /// <returns>The rendered output, or null if a finding reports that the field has no effect.</returns>
    private static async Task<string?> RenderAsync(string kind, FieldPath path, JsonNode? value, Dictionary<string, JsonObject> documents)
    {
        if (kind == MonitoringKind.PrometheusAgent.Name)
        {
            documents.Remove(MonitoringKind.Prometheus.Name, out var server);
            documents[kind] = AsAgents(server!);
        }

        path.Put((JsonObject)documents[kind]["spec"]!, value);
        if (kind is "Prometheus" or "PrometheusAgent")
        {
            FieldPath.CompletePod((JsonObject)documents[kind]["spec"]!);
        }

        var files = documents
            .Values.Select(
                (document, index) => new SourceFile($"clusters/{index}.yaml", "blob", Encoding.UTF8.GetBytes(document.ToJsonString()))
            )
            .ToList();
        var state = new ManifestReader(MonitoringKind.All).Read(files);
        // Some fields are rejected unless related fields are also set. Separate test cases cover those combinations.
        if (
            path.IsRefusedAlone(state.Findings)
            || state.Findings.Any(finding =>
                finding.Rule == PrometheusValidationRules.UnsupportedField.Id
                || finding.Rule == PrometheusValidationRules.RefusedByPrometheus.Id
            )
        )
        {
            return null;
        }

        if (state.Findings.FirstOrDefault(finding => finding.Severity == FindingSeverity.Error) is { } error)
        {
            throw new InvalidOperationException($"{path}: {value?.ToJsonString()}: {error.Field}: {error.Message}");
        }

        var document = Assert.IsType<PrometheusManifest>(Assert.Single(state.Manifests));
        var desired = new PrometheusDesired(
            document.Key,
            new OwnerId("default"),
            "https://git.example/clusters.git",
            "c0ffee05",
            document,
            DriftMode.Correct
        );
        using var promtool = new PromtoolCheck("/there/is/none");
        var rendered = await new PrometheusAssembly(promtool, new Everything()).RenderAsync(
            document,
            desired.Shards,
            live: null,
            TestContext.Current.CancellationToken
        );
        var objects = Enumerable
            .Range(0, desired.Shards)
            .Select(shard => PrometheusRendering.RenderStatefulSet(desired, shard, desired.Replicas));
        if (rendered.Notes.Any(note => path.Steps.Any(step => note.Contains($"{step.Name} is ignored for", StringComparison.Ordinal))))
        {
            return null;
        }

        return JsonSerializer.Serialize(
            new
            {
                rendered.Files,
                rendered.Refusal,
                rendered.Selection,
                rendered.Notes,
                Objects = objects.Select(item => k8s.KubernetesJson.Serialize(item)),
            }
        );
    }

    /// <summary>Converts a Prometheus manifest to a PrometheusAgent manifest by removing the server-only fields.</summary>
    private static JsonObject AsAgents(JsonObject server)
    {
        var fields = MonitoringFieldTable.Table.GetFields("PrometheusAgentSpec").Select(field => field.Name).ToHashSet();
        var spec = ((JsonObject)server["spec"]!).Where(field => fields.Contains(field.Key));
        return Document("v1alpha1", "PrometheusAgent", new JsonObject(spec.Select(CloneField)).ToJsonString());

        static KeyValuePair<string, JsonNode?> CloneField(KeyValuePair<string, JsonNode?> field) =>
            new(field.Key, field.Value?.DeepClone());
    }

    private static Dictionary<string, JsonObject> Bases(string version) =>
        new(StringComparer.Ordinal)
        {
            ["Prometheus"] = Document(
                "v1",
                "Prometheus",
                $$"""
                {"version": "{{version}}", "replicas": 1, "shards": 2,
                 "serviceMonitorSelector": {}, "podMonitorSelector": {}, "probeSelector": {},
                 "scrapeConfigSelector": {}, "ruleSelector": {} }
                """
            ),
            ["ServiceMonitor"] = Document("v1", "ServiceMonitor", """{"selector": {}, "endpoints": [{"port": "web"}]}"""),
            ["PodMonitor"] = Document("v1", "PodMonitor", """{"selector": {}, "podMetricsEndpoints": [{"port": "web"}]}"""),
            ["Probe"] = Document(
                "v1",
                "Probe",
                """{"prober": {"url": "prober.example:9115"}, "module": "http_2xx", "targets": {"staticConfig": {"static": """
                    + """["https://example.org"]}}}"""
            ),
            ["PrometheusRule"] = Document(
                "v1",
                "PrometheusRule",
                """{"groups": [{"name": "one", "rules": [{"record": "a:b:c", "expr": "up"}]}]}"""
            ),
            ["ScrapeConfig"] = Document("v1alpha1", "ScrapeConfig", """{"staticConfigs": [{"targets": ["example.org:80"]}]}"""),
        };

    /// <summary>Returns base manifests that include the related settings that some fields need in order to take effect.</summary>
    private static Dictionary<string, JsonObject> InCompany(string version) =>
        new(StringComparer.Ordinal)
        {
            ["Prometheus"] = Document(
                "v1",
                "Prometheus",
                $$"""
                {
                  "version": "{{version}}", "replicas": 1, "shards": 2,
                  "serviceMonitorSelector": {}, "podMonitorSelector": {}, "probeSelector": {},
                 "scrapeConfigSelector": {}, "ruleSelector": {},
                  "storage": {"volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": "1Gi"} } } } },
                  "enforcedNamespaceLabel": "tenant", "enableRemoteWriteReceiver": true,
                  "disableCompaction": true, "thanos": {"objectStorageConfig": {"name": "bucket", "key": "bucket.yaml"} },
                  "excludedFromEnforcement":
                    [{"group": "monitoring.coreos.com", "resource": "servicemonitors", "namespace": "monitoring", "name": "main"}],
                  "scrapeClasses": [{"name": "one", "relabelings": [{"action": "replace", "targetLabel": "class", "replacement": "one"}] }],
                  "alerting": {"alertmanagers": [{"name": "main", "port": "web", "sigv4": {{AccessKeys}} }] },
                  "remoteWrite": [{"url": "https://example.org", "sigv4": {{AccessKeys}} }]
                }
                """
            ),
            ["ServiceMonitor"] = Document(
                "v1",
                "ServiceMonitor",
                """
                {
                  "selector": {"matchExpressions": [{"key": "team", "operator": "In", "values": ["a"]}]},
                  "namespaceSelector": {"any": true},
                  "scrapeClass": "one",
                  "endpoints": [{"honorLabels": true, "bearerTokenSecret": {"name": "token", "key": "token"}, "bearerTokenFile": "/token"}]
                }
                """
            ),
            ["PodMonitor"] = Document(
                "v1",
                "PodMonitor",
                """
                {
                  "selector": {"matchExpressions": [{"key": "team", "operator": "In", "values": ["a"]}]},
                  "namespaceSelector": {"any": true},
                  "podMetricsEndpoints": [{"honorLabels": true, "bearerTokenSecret": {"name": "token", "key": "token"} }]
                }
                """
            ),
            ["Probe"] = Document(
                "v1",
                "Probe",
                """
                {
                  "prober": {"url": "prober.example:9115"}, "module": "http_2xx", "bearerTokenSecret": {"name": "token", "key": "token"},
                  "targets": {"ingress": {"selector": {"matchExpressions": [{"key": "team", "operator": "In", "values": ["a"]}]} } }
                }
                """
            ),
            ["PrometheusRule"] = Document(
                "v1",
                "PrometheusRule",
                """{"groups": [{"name": "one", "rules": [{"record": "a:b:c", "expr": "up"}]}]}"""
            ),
            ["ScrapeConfig"] = Document(
                "v1alpha1",
                "ScrapeConfig",
                $$"""
                {"staticConfigs": [{"targets": ["example.org:80"]}], "ec2SDConfigs": [{{AccessKeys}}],
                 "lightSailSDConfigs": [{{AccessKeys}}], "azureSDConfigs": [{"authenticationMethod": "SDK", "subscriptionID": "one"}]}
                """
            ),
        };

    private const string AccessKeys =
        """{"accessKey": {"name": "access", "key": "id"}, "secretKey": {"name": "access", "key": "secret"} }""";

    private static JsonObject Document(string version, string kind, string spec) =>
        new()
        {
            ["apiVersion"] = $"monitoring.coreos.com/{version}",
            ["kind"] = kind,
            ["metadata"] = new JsonObject
            {
                ["name"] = "main",
                ["namespace"] = "monitoring",
                ["labels"] = new JsonObject { ["team"] = "a" },
            },
            ["spec"] = JsonNode.Parse(spec),
        };

    /// <summary>Simulates a cluster in which every requested Secret, ConfigMap and key exists.</summary>
    private sealed class Everything : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(new Entries(reference));
    }

    private sealed class Entries(ReferencedObject reference) : IReadOnlyDictionary<string, string>
    {
        public string this[string key] => $"- {{job_name: \"{key} of {reference}\"}}";

        public IEnumerable<string> Keys => [];

        public IEnumerable<string> Values => [];

        public int Count => 0;

        public bool ContainsKey(string key) => true;

        public bool TryGetValue(string key, out string value)
        {
            value = this[key];
            return true;
        }

        public IEnumerator<KeyValuePair<string, string>> GetEnumerator() =>
            Enumerable.Empty<KeyValuePair<string, string>>().GetEnumerator();

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
