using GitOpsOperator.Specs.Configuration;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

public sealed class EnforcedLimitTests
{
    [Theory]
    [InlineData("1GB", "10MB")]
    [InlineData("1GiB", "10MB")]
    [InlineData("0.5GB", "10MB")]
    [InlineData("20000KB", "10MB")]
    [InlineData("0", "10MB")]
    [InlineData("0B", "10MB")]
    [InlineData("99999999999EB", "10MB")]
    [InlineData("900KB", "900KB")]
    public async Task Enforced_body_size_limit_holds_for_every_size_notation(string own, string expected)
    {
        var desired = Of(
            (
                "main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {enforcedBodySizeLimit: 10MB, serviceMonitorSelector: {} }
                ---
                apiVersion: monitoring.coreos.com/v1
                kind: ServiceMonitor
                metadata: {name: api, namespace: monitoring}
                spec: {selector: {}, bodySizeLimit: "{{own}}", endpoints: [{port: web}]}
                """
            )
        );

        var text = (await Nothing(desired).SeenByAsync(desired)).Rendered.Files!.Shards[0].Text;

        var job = (ConfigMapping)Assert.Single((ConfigSequence)((ConfigMapping)ConfigParser.Parse(text)!)["scrape_configs"]!);
        Assert.Equal(expected, ((ConfigScalar)job["body_size_limit"]!).Text);
    }
}
