using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

/// <summary>Verifies that validation reports names that would make Kubernetes reject the StatefulSet or fail to create its pods.</summary>
public sealed class PodNameTests
{
    /// <summary>
    /// Each pod has a label that consists of the StatefulSet's name, a hyphen and up to 10 digits. A label value is limited to 63
    /// characters.
    /// </summary>
    [Theory]
    [InlineData(40, 1, true)]
    [InlineData(33, 2, true)]
    [InlineData(34, 2, false)]
    [InlineData(33, 11, false)]
    [InlineData(32, 11, true)]
    public void Name_too_long_for_the_shard_suffix_is_reported(int length, int shards, bool fits)
    {
        var findings = Findings(new string('a', length), $"shards: {shards}");

        Assert.Equal(fits ? [] : ["spec.shards"], findings.Select(finding => finding.Field));
        Assert.All(findings, finding =>
            Assert.Contains($"at most {(shards > 10 ? 32 : 33)} characters", finding.Message, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("portName: http-web", null)]
    [InlineData("portName: http--web", "spec.portName")]
    [InlineData("portName: '9090'", "spec.portName")]
    [InlineData("portName: a-name-that-is-long", "spec.portName")]
    [InlineData("serviceName: my.service", "spec.serviceName")]
    [InlineData("volumes: [{name: a.b, emptyDir: {}}]", "spec.volumes[0].name")]
    [InlineData("volumes: [{name: a, emptyDir: {}}, {name: a, emptyDir: {}}]", "spec.volumes[1].name")]
    [InlineData("volumeMounts: [{name: missing, mountPath: /a}]", "spec.volumeMounts[0].name")]
    [InlineData("volumeMounts: [{name: config, mountPath: /a}, {name: config, mountPath: /a}]", "spec.volumeMounts[1]")]
    [InlineData(
        "containers: [{name: proxy, image: a, volumeMounts: [{name: config-out, mountPath: /a}]}]",
        "spec.containers[0].volumeMounts[0].name"
    )]
    [InlineData("containers: [{name: proxy, image: a, volumeMounts: [{name: prometheus-main-db, mountPath: /a}]}]", null)]
    [InlineData("scrapeTimeout: 1m", "spec.scrapeTimeout")]
    [InlineData("scrapeTimeout: 1m\n  scrapeInterval: 1m", null)]
    [InlineData("minReadySeconds: 9223372036854775807", "spec.minReadySeconds")]
    [InlineData(
        "storage: {ephemeral: {volumeClaimTemplate: {metadata: text, spec: {accessModes: [ReadWriteOnce], resources: "
            + "{requests: {storage: 1Gi}}}}}}\n  securityContext: {fsGroup: 1}",
        "spec.storage.ephemeral.volumeClaimTemplate.metadata"
    )]
    [InlineData("tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 5}]", null)]
    [InlineData("tolerations: [{operator: Exists, tolerationSeconds: 5}]", "spec.tolerations[0].tolerationSeconds")]
    [InlineData("tolerations: [{effect: NoSchedule}]", "spec.tolerations[0].operator")]
    [InlineData("hostAliases: [{ip: '10.1', hostnames: [store]}]", "spec.hostAliases[0].ip")]
    [InlineData("hostAliases: [{ip: '2001:db8::1', hostnames: [store.example.com]}]", null)]
    [InlineData("dnsPolicy: None", "spec.dnsPolicy")]
    [InlineData("dnsPolicy: None\n  dnsConfig: {nameservers: [10.0.0.10], searches: [_srv.example.com.]}", null)]
    [InlineData("secrets: ['a,b']", "spec.secrets[0]")]
    [InlineData("securityContext: {supplementalGroupsPolicy: Some}", "spec.securityContext.supplementalGroupsPolicy")]
    [InlineData("volumes: [{name: san, fc: {targetWWNs: [a]}}]", "spec.volumes[0].fc.lun")]
    [InlineData("serviceAccountName: Monitoring", "spec.serviceAccountName")]
    [InlineData("podMetadata: {labels: {team: 'a b'}}", "spec.podMetadata.labels.team")]
    [InlineData("containers: [{name: proxy}]", "spec.containers[0].image")]
    [InlineData("containers: [{name: a.b, image: proxy}]", "spec.containers[0].name")]
    [InlineData("containers: [{name: config-reloader, resources: {}}]", "spec.containers[0]")]
    [InlineData("initContainers: [{name: init-config-reloader, resources: {}}]", "spec.initContainers[0]")]
    [InlineData("listenLocal: true\n  containers: [{name: config-reloader, resources: {}}]", null)]
    [InlineData("containers: [{name: prometheus, resources: {}}, {name: proxy, image: proxy}]", null)]
    [InlineData("queryLogFile: /var/log/query.log", "spec.queryLogFile")]
    [InlineData("queryLogFile: logs/query.log", "spec.queryLogFile")]
    [InlineData("queryLogFile: /dev/stdout", null)]
    [InlineData("otlp: {promoteResourceAttributes: [a]}", "spec.otlp")]
    [InlineData("otlp: {promoteResourceAttributes: [a]}\n  enableOTLPReceiver: false", null)]
    [InlineData("scrapeFailureLogFile: /prometheus/failures.log", null)]
    public void Unusable_field_value_is_reported_at_its_field(string field, string? expected) =>
        Assert.Equal(expected, Findings("main", field).SingleOrDefault()?.Field);

    /// <summary>An ignored entry never reaches the API server, so the API server's checks must not block the manifest.</summary>
    [Theory]
    [InlineData("envFrom: [{secretRef: {}}]")]
    [InlineData("securityContext: {seccompProfile: {type: Localhost, localhostProfile: ../profile}}")]
    [InlineData("securityContext: {appArmorProfile: {type: Localhost, localhostProfile: ' profile'}}")]
    public void Value_that_Kubernetes_rejects_is_an_error_only_in_a_container_that_runs(string field)
    {
        var entry = $"{{name: config-reloader, {field}}}";

        Assert.Empty(FindErrors($"containers: [{entry}]"));
        Assert.Equal(["spec.containers[0]"], FindErrors($"listenLocal: true\n  containers: [{entry}]"));
        Assert.Equal(["spec.containers[1]"], FindErrors($"containers: [{entry}, {{name: proxy, image: proxy, {field}}}]"));

        static IEnumerable<string> FindErrors(string spec) =>
            Findings("main", spec)
                .Where(finding => finding.Severity == FindingSeverity.Error)
                .Select(finding => string.Join('.', finding.Field.Split('.').Take(2)));
    }

    /// <summary>
    /// The number of rule volumes grows with the rules, so validation cannot reject the manifest in advance for a long volume name.
    /// </summary>
    [Fact]
    public void Rule_volume_names_stay_valid_for_long_names_and_are_recognized_in_the_pod()
    {
        var names = new PrometheusNames(new("prometheus", "monitoring", new string('a', 40)));

        Assert.Equal(names.GetRuleFolder(9), names.GetRuleVolume(9));
        Assert.Equal("rulefiles-10", names.GetRuleVolume(10));
        Assert.All(Enumerable.Range(0, 200), index => Assert.True(names.IsRuleVolume(names.GetRuleVolume(index))));
        var desired = Desired("") with { Layout = new(RuleMaps: 12, JobSecrets: 0) };
        Assert.Equal(
            12,
            PrometheusLayout.FromPod(PrometheusRendering.RenderStatefulSet(desired, 0, 1).Spec.Template.Spec, desired.Names).RuleMaps
        );
    }

    /// <summary>Adding a shard must not invalidate an existing Prometheus that already has the shard's name.</summary>
    [Theory]
    [InlineData("main-confirmed", "Error 6 metadata.name", "main")]
    [InlineData("main-configuration", "Warning 6 metadata.name", "main main-configuration")]
    [InlineData("main-jobs-0", "Warning 6 metadata.name", "main main-jobs-0")]
    [InlineData("main-shard-1", "Error 1 spec.shards", "main-shard-1")]
    [InlineData("main-shard-2", null, "main main-shard-2")]
    [InlineData("main-2", null, "main main-2")]
    public void Object_name_collision_between_two_Prometheus_manifests_is_reported(string name, string? expected, string left)
    {
        var state = SpecManifests.Read(
            $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main}
            spec: {shards: 2}
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: {{name}}}
            spec: {replicas: 1}
            """
        );

        var finding = state.Findings.SingleOrDefault();
        Assert.Equal(expected, finding is null ? null : $"{finding.Severity} {finding.Location.Line} {finding.Field}");
        Assert.Equal(left, string.Join(' ', state.Manifests.Select(manifest => manifest.Key.Name)));
    }

    private static ImmutableArray<Finding> Findings(string name, string field) =>
        SpecManifests
            .Read(
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: {{name}}}
                spec:
                  {{field}}
                """
            )
            .Findings;
}
