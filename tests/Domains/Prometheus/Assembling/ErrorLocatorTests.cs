using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

[Tier(Tier.Test)]
public sealed class ErrorLocatorTests
{
    private const string Reference = ": {name: more, key: extra}";
    private const string Jobs = "additionalScrapeConfigs" + Reference;
    private const string Secret = "Secret monitoring/more, key extra";

    [Theory]
    [InlineData(Jobs, "[{job_name: a}, {job_name: b, static_config: []}, {job_name: c}]", Secret + ", job \"b\": field static_config not")]
    [InlineData(Jobs, "[{job_name: a}, {job_name: b}, {job_name: a}]", Secret + ", job \"a\": found multiple")]
    [InlineData(Jobs, "job_name: a", Secret + " must be a list")]
    [InlineData("additionalAlertRelabelConfigs" + Reference, "[{action: dorp}]", Secret + ": unknown relabel action")]
    [InlineData("additionalAlertManagerConfigs" + Reference, "[{schema: http}]", Secret + ": field schema not")]
    [InlineData("remoteWrite: [{url: 'http://a'}, {url: 'http://b', headers: {Host: b}}]", "", "spec.remoteWrite[1]: ")]
    public async Task Error_names_the_value_to_correct(string spec, string fragment, string expected)
    {
        var desired = PrometheusTestStates.Desired(
            $"version: v{Binaries.Prometheus(Binaries.Newest)}\nserviceMonitorSelector: {{}}\n{spec}"
        );
        using var promtool = new PromtoolCheck(Path.Combine(Binaries.Folder, "prometheus"));
        var assembly = new PrometheusAssembly(promtool, new OneSecret(fragment));

        var rendered = await assembly.RenderAsync(desired.Manifest, 1, live: null, TestContext.Current.CancellationToken);

        Assert.Contains(expected, rendered.Refusal, StringComparison.Ordinal);
    }

    private sealed class OneSecret(string text) : IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(new Dictionary<string, string> { ["extra"] = text });
    }
}
