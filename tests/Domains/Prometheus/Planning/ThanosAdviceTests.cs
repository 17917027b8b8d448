using GitOpsOperator.Domains.Prometheus.Configuration;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests the plan's warnings about enabling, disabling and misconfiguring Thanos uploads.</summary>
public sealed class ThanosAdviceTests
{
    private const string Uploading = "thanos: {objectStorageConfig: {name: bucket, key: bucket.yaml}}";

    [Theory]
    [InlineData("version: v0.41.0", false)]
    [InlineData("version: v0.42.0", true)]
    [InlineData("image: 'mirror:5000/thanos:v0.41.0@sha256:00'", false)]
    [InlineData("image: 'mirror:5000/thanos'", true)]
    public void Compaction_stays_enabled_from_Thanos_0_42(string thanos, bool compacts)
    {
        var spec = Desired($"version: v3.9.0\nthanos: {{{thanos}, objectStorageConfigFile: /bucket.yaml}}").Spec;

        Assert.Equal(compacts ? Compaction.AfterUpload : Compaction.Never, ThanosBlocks.GetCompaction(spec));
    }

    [Fact]
    public async Task Enabling_uploads_warns_about_compaction_and_restarts_each_replica()
    {
        var before = Desired();
        var after = Desired(Uploading);
        var live = await RunningAsync(before);

        Assert.Contains(Warnings(after, live), line => line.Contains("disables local compaction", StringComparison.Ordinal));
        var (_, steps) = Walk(after, await live.SeenByAsync(after));
        Assert.Equal(2, steps.OfType<PrometheusStep.RestartReplica>().Count());
    }

    [Theory]
    [InlineData("", "volumes and is deleted after 15d")]
    [InlineData("storage: {emptyDir: {}}", "lost when they restart")]
    public async Task Disabling_uploads_warns_about_data_that_is_not_uploaded(string spec, string words)
    {
        var live = Uploads(await RunningAsync(Desired(spec)));

        Assert.Contains(Warnings(Desired(spec), live), line => line.Contains(words, StringComparison.Ordinal));
        Assert.DoesNotContain(Warnings(Desired($"{spec}\n{Uploading}"), live), line => line.Contains(words, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("retention: 5h", "at least 6h")]
    [InlineData("replicaExternalLabelName: \"\"", "remove spec.replicaExternalLabelName")]
    public async Task Settings_that_lose_or_damage_uploaded_data_produce_warnings(string spec, string words)
    {
        var live = Uploads(await RunningAsync(Desired()));

        Assert.Contains(Warnings(Desired($"{Uploading}\n{spec}"), live), line => line.Contains(words, StringComparison.Ordinal));
        Assert.Empty(Warnings(Desired(Uploading), live));
    }

    private static IEnumerable<string> Warnings(PrometheusDesired desired, PrometheusLive live) => ThanosAdvice.ListWarnings(desired, live);

    private static PrometheusLive Uploads(PrometheusLive live) =>
        live.With(0, 0, replica => replica with { Arguments = ["--objstore.config=text"] });
}
