using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.TestKit.Etcd;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>Runs a real Prometheus of each release over HTTPS, using the rendered web configuration file.</summary>
[Tier(Tier.Test)]
public sealed class WebTlsProcessTests
{
    private static readonly MountedEntry Certificate = new(IsSecret: true, "shop-tls", "tls.crt");

    public static TheoryData<string> Versions =>
        [.. Directory.GetDirectories(Folder).Select(folder => Path.GetFileName(folder)!).Order(StringComparer.Ordinal)];

    private static string Folder => Path.Combine(EtcdBinaries.Folder, "..", "prometheus");

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Reload_is_confirmed_over_HTTPS_before_and_after_certificate_renewal(string version)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("prometheus-test-").FullName;
        var port = LoopbackPorts.Free();
        var first = Pair();
        var second = Pair();
        await PutAsync(first);
        await File.WriteAllTextAsync(Path.Combine(folder, "prometheus.yaml"), "global: {}\n", cancellationToken);
        var web = PrometheusServer
            .RenderWebConfig(
                Desired(
                    "web: {tlsConfig: {cert: {secret: {name: shop-tls, key: tls.crt}}, keySecret: {name: shop-tls, key: tls.key}, "
                        + "minVersion: TLS12, curvePreferences: [X25519, CurveP256]}, "
                        + "httpConfig: {http2: true, headers: {strictTransportSecurity: max-age=3600, xFrameOptions: Deny}}}"
                ).Spec
            )!
            .Text;
        await File.WriteAllTextAsync(
            Path.Combine(folder, "web.yaml"),
            web.Replace(PrometheusServer.WebFolder, folder, StringComparison.Ordinal),
            cancellationToken
        );
        using var process = Process.Start(
            new ProcessStartInfo(
                Path.Combine(Folder, version, "prometheus"),
                [
                    $"--config.file={folder}/prometheus.yaml",
                    $"--storage.tsdb.path={folder}/data",
                    $"--web.listen-address=127.0.0.1:{port}",
                    $"--web.config.file={folder}/web.yaml",
                    "--web.enable-lifecycle",
                    "--log.level=error",
                ]
            )
        )!;
        try
        {
            // This variable simulates the certificate in the Secret, which the operator reads for every request.
            var known = first;
            var certificates = new ServerCertificates((_, file, _) => Task.FromResult(file == Certificate ? known.Certificate : null));
            using var endpoints = new PrometheusEndpoints(TimeProvider.System);
            await Eventually.SucceedsAsync(
                async () => Assert.True((await endpoints.GetStatusAsync(await AddressAsync(), cancellationToken))?.Ready),
                () => "no answer over HTTPS",
                cancellationToken
            );
            Assert.Null(await endpoints.ReloadAsync(await AddressAsync(), cancellationToken));

            // The Secret is renewed first, and the kubelet delivers the new certificate to the pod later.
            known = second;
            Assert.NotNull(await QueryAgainAsync());
            await PutAsync(second);
            Assert.NotNull(await QueryAgainAsync());
            Assert.False(process.HasExited);

            // The operator rejects a certificate that never appeared in the Secret.
            await PutAsync(Pair());
            Assert.Null(await QueryAgainAsync());

            Task<ServerAddress> AddressAsync() =>
                certificates.WithTrustAsync(
                    "monitoring",
                    new(new($"https://127.0.0.1:{port}/"), $"{PrometheusServer.WebFolder}/{Certificate.GetPath(MountedEntry.Certificate)}"),
                    cancellationToken
                );

            // Open a new connection, because an existing connection does not verify the certificate again.
            async Task<PrometheusProcess?> QueryAgainAsync()
            {
                using var anew = new PrometheusEndpoints(TimeProvider.System);
                return await anew.GetStatusAsync(await AddressAsync(), cancellationToken);
            }
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            Directory.Delete(folder, recursive: true);
        }

        async Task PutAsync((string Certificate, string Key) pair)
        {
            foreach (
                var (role, key, text) in (IEnumerable<(string, string, string)>)
                    [("cert", "tls.crt", pair.Certificate), ("key", "tls.key", pair.Key)]
            )
            {
                var file = Path.Combine(folder, new MountedEntry(IsSecret: true, "shop-tls", key).GetPath(role));
                Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                await File.WriteAllTextAsync(file, text, cancellationToken);
            }
        }
    }

    private static (string Certificate, string Key) Pair()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=prometheus.example", key, HashAlgorithmName.SHA256);
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddHours(-1), now.AddDays(1));
        return (certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }
}
