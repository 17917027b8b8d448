using GitOpsOperator.Specs.Kubernetes;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

public sealed class VolumeLimitTests
{
    [Theory]
    [InlineData(null, true)]
    [InlineData("retentionSize: 500MB", true)]
    [InlineData("logLevel: debug", false)]
    public async Task Plan_advises_a_size_limit_only_if_the_change_leaves_a_volume_without_one(string? previousField, bool hasAdvice)
    {
        const string Volumes = "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";
        var desired = Desired(Volumes);
        var live = previousField is null ? Nothing(desired) : await RunningAsync(Desired($"{Volumes}\n{previousField}"));

        var plan = PrometheusForecast.ComputeForecast(desired, await live.SeenByAsync(desired));

        Assert.NotEmpty(plan.Steps);
        Assert.Equal(hasAdvice, !plan.Notes.IsEmpty);
    }

    [Theory]
    [InlineData("\"retentionSize\": \"85GB\"", true)]
    [InlineData("\"retentionSize\": \"86GB\"", false)]
    [InlineData("\"retentionPercentage\": 85", true)]
    [InlineData("\"retentionPercentage\": 86", false)]
    public void Size_limit_ends_the_forecast_only_if_it_leaves_room_for_compaction(string limit, bool endsForecast)
    {
        const string Storage = """{"volumeClaimTemplate": {"spec": {"resources": {"requests": {"storage": "100Gi"}}}}}""";
        var spec = SpecNode.Parse($$"""{"version": "v3.11.0", "storage": {{Storage}}, {{limit}} }""");

        Assert.Equal(endsForecast, VolumeLimit.FindGrowthPeriod(spec) == TimeSpan.Zero);
    }
}
