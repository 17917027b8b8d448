using GitOpsOperator.Reconcile.Plans;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>Tests the migration of the Prometheus web server to HTTPS.</summary>
public sealed class PrometheusWebTests
{
    private const string Encrypted =
        "web: {tlsConfig: {cert: {secret: {name: shop-tls, key: tls.crt}}, keySecret: {name: shop-tls, key: tls.key}}}";

    [Fact]
    public async Task Enabling_TLS_rolls_the_replicas_and_warns_that_clients_must_use_HTTPS()
    {
        var before = Desired();
        var after = Desired(Encrypted);
        var live = WithResponses(await RunningAsync(before), before);

        var (_, steps) = Walk(after, await live.SeenByAsync(after));

        Assert.Equal([1, 0], steps.OfType<PrometheusStep.RestartReplica>().Select(step => step.Ordinal));
        Assert.Contains(PrometheusForecast.ComputeForecast(after, live).ListTexts(EffectKind.Outage), line =>
            line.Contains("scheme: https", StringComparison.Ordinal)
        );
        Assert.DoesNotContain(PrometheusForecast.ComputeForecast(before, live).ListTexts(EffectKind.Outage), line =>
            line.Contains("scheme:", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("", "http://10.1.2.3:9090/", null)]
    [InlineData("routePrefix: /shop/", "http://10.1.2.3:9090/shop/", null)]
    [InlineData(Encrypted, "https://10.1.2.3:9090/", "/etc/prometheus/web_config/secret/shop-tls-cert/tls.crt")]
    public void Server_address_and_certificate_are_derived_from_the_pod_spec(string spec, string root, string? certificate) =>
        Assert.Equal(
            new ServerAddress(new(root), certificate),
            PrometheusServer.Container.FindAddress(GetPod(Desired(spec)))! with
            {
                Pod = null,
            }
        );

    [Theory]
    [InlineData("/etc/prometheus/web_config/secret/shop-tls-cert/tls.crt", true)]
    [InlineData("/etc/prometheus/secrets/shop-tls/tls.crt", true)]
    [InlineData("/etc/prometheus/configmaps/shop-tls/tls.crt", false)]
    [InlineData("/run/certificates/tls.crt", null)]
    public void Certificate_source_is_derived_from_its_mount_path(string path, bool? isSecret) =>
        Assert.Equal(
            isSecret is { } secret ? new MountedEntry(secret, "shop-tls", "tls.crt") : null,
            MountedEntry.FindCertificateEntry(path)
        );

    private static PrometheusLive WithResponses(PrometheusLive live, PrometheusDesired desired) =>
        Enumerable
            .Range(0, 2)
            .Aggregate(live, (world, ordinal) =>
                world.With(0, ordinal, replica => replica with { Address = PrometheusServer.Container.FindAddress(GetPod(desired)) })
            );

    private static V1Pod GetPod(PrometheusDesired desired)
    {
        var template = PrometheusRendering.RenderStatefulSet(desired, 0, 1).Spec.Template;
        return new()
        {
            Metadata = template.Metadata,
            Spec = template.Spec,
            Status = new() { PodIP = "10.1.2.3" },
        };
    }
}
