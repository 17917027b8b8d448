using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

/// <summary>
/// Lists working manifests that an earlier release accepted. Later releases may warn about these manifests, but rejecting one would leave
/// its Prometheus unmanaged. Add cases, but never remove any.
/// </summary>
public sealed class ReleasedManifestTests
{
    private const string Uploads = "objectStorageConfig: {name: bucket, key: thanos.yaml}";

    [Theory]
    [InlineData($"thanos: {{{Uploads}, additionalArgs: [{{name: hash-func, value: SHA256}}]}}")]
    [InlineData($"thanos: {{{Uploads}, additionalArgs: [{{name: shipper.ignore-unequal-block-size}}]}}")]
    [InlineData($"thanos: {{{Uploads}, additionalArgs: [{{name: shipper.meta-file-name, value: thanos.json}}]}}")]
    [InlineData($"thanos: {{{Uploads}, additionalArgs: [{{name: no-hidden.flag}}, {{name: hidden.flag, value: a}}]}}")]
    [InlineData("thanos: {additionalArgs: [{name: http-grace-period=1m}]}")]
    [InlineData("thanos: {version: v0.30.0, image: 'thanos:next', additionalArgs: [{name: shipper.upload-concurrency, value: '2'}]}")]
    [InlineData("version: v2.53.0\nscrapeFailureLogFile: /logs/failures.log")]
    [InlineData("version: v3.5.3\nscrapeFailureLogFile: /logs/failures.log")]
    [InlineData("image: 'with-a-volume:1'\nqueryLogFile: /logs/query.log")]
    [InlineData("queryLogFile: query.log\nscrapeFailureLogFile: /var/log/prometheus/failures.log")]
    [InlineData("podMetadata: {annotations: {Example.COM/Team: a}}")]
    [InlineData("podMetadata: {labels: {team: ~}, annotations: {team: ~}}")]
    [InlineData("listenLocal: true\nportName: a-name-that-is-long")]
    [InlineData("portName: a-name-that-is-long\ncontainers: [{name: prometheus, ports: [{name: web, containerPort: 9090}]}]")]
    [InlineData("queryLogFile: query.log\ncontainers: [{name: tail, image: a, volumeMounts: [{name: query-log-file, mountPath: /logs}]}]")]
    [InlineData("containers: [{name: tail, image: a, volumeMounts: [{name: prometheus-main-rulefiles-3, mountPath: /rules}]}]")]
    [InlineData("containers: [{name: tail, image: a, volumeMounts: [{name: jobs, mountPath: /jobs}]}]")]
    public void Manifest_accepted_by_an_earlier_release_is_still_accepted(string spec) => Assert.Empty(Errors(("main", spec)));

    [Fact]
    public void Long_name_with_multiple_shards_is_still_accepted() =>
        Assert.Empty(Errors(("monitoring-kube-prometheus-prometheus", "shards: 2")));

    [Fact]
    public void Names_that_collide_only_after_a_takeover_are_still_accepted() =>
        Assert.Empty(Errors(("main", "replicas: 1"), ("main-configuration", "replicas: 1")));

    private static IEnumerable<Finding> Errors(params (string Name, string Spec)[] documents) =>
        SpecManifests
            .Read(
                string.Join(
                    "\n---\n",
                    documents.Select(document =>
                        $"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: {document.Name}}}\nspec:\n  "
                        + document.Spec.Replace("\n", "\n  ", StringComparison.Ordinal)
                    )
                )
            )
            .Findings.Where(finding => finding.Severity == FindingSeverity.Error);
}
