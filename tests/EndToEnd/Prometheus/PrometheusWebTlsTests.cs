using System.Text;
using GitOpsOperator.EndToEnd.Tests.Etcd.Security;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Switches a running Prometheus to HTTPS, with certificates from a user-provided Secret.</summary>
public sealed class PrometheusWebTlsTests
{
    private const string Host = "prometheus.example";
    private const string Web =
        "  web: {tlsConfig: {cert: {secret: {name: web, key: tls.crt}}, keySecret: {name: web, key: tls.key}, minVersion: TLS12}}";

    [Theory]
    [SampledData(Binaries.Newest)]
    [SampledData(Binaries.Newer)]
    [SampledData(Binaries.Old)]
    public async Task Replicas_switch_to_TLS_confirm_reloads_and_renew_certificates_without_restart(string role)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        var version = Binaries.Prometheus(role);
        await run.CommitAsync("main.yaml", WritePrometheus(version, replicas: 2), cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);

        // A pod cannot start without its Secret, so the operator must not restart any pod until the Secret exists.
        var before = await UidsAsync();
        await run.CommitAsync("main.yaml", WritePrometheus(version, replicas: 2, more: Web), cancellationToken);
        await run.UntilStatusAsync(
            "the missing certificate",
            text => text.Contains("web.tlsConfig.cert: Secret default/web, key tls.crt is missing", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Equal(before, await UidsAsync());

        using var first = new CorporateCa("first");
        await run.ApplyAsync(Secret(first), cancellationToken);
        await WaitForCertificateAsync(first);
        await run.ConvergedAsync(2, cancellationToken);
        var encrypted = await UidsAsync();

        await run.CommitAsync("one.yaml", Rule("one", "vector(1)"), cancellationToken);
        await run.UntilStatusAsync("one rule at work", text => IsActive(text, "1 rule group"), cancellationToken);

        using var second = new CorporateCa("second");
        await run.ApplyAsync(Secret(second), cancellationToken);
        await WaitForCertificateAsync(second);
        await run.CommitAsync("two.yaml", Rule("two", "vector(2)"), cancellationToken);
        await run.UntilStatusAsync("two rules at work", text => IsActive(text, "2 rule groups"), cancellationToken);
        Assert.Equal(encrypted, await UidsAsync());
        await run.AgreesWithTheModelAsync(cancellationToken);

        static bool IsActive(string status, string groups) =>
            status.Contains("phase: Converged", StringComparison.Ordinal)
            && status.Split($"runs the published configuration, {groups}\n").Length == 3;

        static object Secret(CorporateCa authority)
        {
            var (certificate, key) = authority.Issue(Host);
            return new
            {
                apiVersion = "v1",
                kind = "Secret",
                metadata = new { name = "web" },
                data = new Dictionary<string, byte[]>
                {
                    ["tls.crt"] = Encoding.UTF8.GetBytes(certificate),
                    ["tls.key"] = Encoding.UTF8.GetBytes(key),
                },
            };
        }

        async Task<string> UidsAsync() =>
            await run.KubectlAsync(
                ["get", "pods", "-o", "jsonpath={range .items[*]}{.metadata.uid} {.status.containerStatuses[0].restartCount} {end}"],
                cancellationToken
            );

        Task WaitForCertificateAsync(CorporateCa authority) =>
            run.UntilAsync(
                "the certificate of each replica",
                async token =>
                    await run.ServesAsync("prometheus-main-0", Host, authority.Certificate, token)
                    && await run.ServesAsync("prometheus-main-1", Host, authority.Certificate, token),
                cancellationToken
            );
    }
}
