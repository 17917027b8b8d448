using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests versions with a suffix that names an image variant, such as <c>-distroless</c>.</summary>
public sealed class ImageVariantTests
{
    /// <summary>Drift detection and the canary compare the manifest's version with the version that the process reports.</summary>
    [Theory]
    [InlineData("v3.5.3-distroless", "3.5.3")]
    [InlineData("v3.5.3-rcorp.2", "3.5.3")]
    [InlineData("v3.11.0-rc.1-distroless", "3.11.0-rc.1")]
    public void Variant_equals_the_version_that_the_process_reports(string manifest, string process)
    {
        Assert.Equal(0, PrometheusVersion.Parse(manifest).CompareTo(PrometheusVersion.Parse(process)));
        Assert.True(PrometheusVersion.Parse(manifest) == PrometheusVersion.Parse(process));
    }

    [Fact]
    public async Task Variant_keeps_its_image_tag_and_its_retention()
    {
        var desired = Of(
            (
                "clusters/main.yaml",
                """
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.11.0-distroless, retention: 90d}
                """
            )
        );

        var live = await RunningAsync(desired);

        Assert.Equal("3.11.0-distroless", PrometheusRendering.GetVersion(desired).ToString());
        Assert.Matches(@"retention:\s+time: .?90d", live.Confirmed!.Shards[0].Text);
    }
}
