using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Tests the web configuration file, and the validation of settings that would make the web server unusable.</summary>
public sealed class WebConfigurationTests
{
    [Fact]
    public void Web_configuration_file_matches_the_prometheus_operator_format()
    {
        var web = PrometheusServer.RenderWebConfig(
            Desired(
                "web: {tlsConfig: {cert: {configMap: {name: shop-tls, key: tls.crt}}, keySecret: {name: shop-tls, key: tls.key}, "
                    + "client_ca: {secret: {name: clients, key: ca.crt}}, clientAuthType: VerifyClientCertIfGiven, minVersion: TLS12, "
                    + "maxVersion: TLS13, cipherSuites: [TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256], preferServerCipherSuites: false, "
                    + "curvePreferences: [X25519]}, httpConfig: {http2: false, headers: {contentSecurityPolicy: \"default-src 'self'\", "
                    + "strictTransportSecurity: max-age=3600, xContentTypeOptions: NoSniff, xFrameOptions: SameOrigin, "
                    + "xXSSProtection: \"1; mode=block\"}}}"
            ).Spec
        );

        Assert.Equal(
            """
            tls_server_config:
              cert_file: /etc/prometheus/web_config/configmap/shop-tls-cert/tls.crt
              key_file: /etc/prometheus/web_config/secret/shop-tls-key/tls.key
              client_auth_type: VerifyClientCertIfGiven
              client_ca_file: /etc/prometheus/web_config/secret/clients-ca/ca.crt
              min_version: TLS12
              max_version: TLS13
              cipher_suites:
              - TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
              prefer_server_cipher_suites: false
              curve_preferences:
              - X25519
            http_server_config:
              http2: false
              headers:
                Content-Security-Policy: default-src 'self'
                Strict-Transport-Security: max-age=3600
                X-Content-Type-Options: nosniff
                X-Frame-Options: sameorigin
                X-XSS-Protection: 1; mode=block

            """,
            web!.Text
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData("web: {pageTitle: Shop}")]
    [InlineData("web: {tlsConfig: {}, httpConfig: {headers: {}}}")]
    public void Web_configuration_file_is_omitted_without_TLS_or_HTTP_settings(string spec) =>
        Assert.Null(PrometheusServer.RenderWebConfig(Desired(spec).Spec));

    [Theory]
    [InlineData("keySecret: {name: a, key: k}", "spec.web.tlsConfig.keySecret", "without a certificate")]
    [InlineData("minVersion: TLS12", "spec.web.tlsConfig.cert", "cert or certFile")]
    [InlineData("certFile: /a", "spec.web.tlsConfig.keyFile", "missing private key")]
    [InlineData("certFile: /a, keyFile: /b, keySecret: {name: a, key: k}", "spec.web.tlsConfig.keyFile", "combined with keySecret")]
    [InlineData(
        "certFile: /a, keyFile: /b, clientAuthType: RequireAndVerifyClientCert",
        "spec.web.tlsConfig.clientAuthType",
        "kubelet's probes"
    )]
    [InlineData("certFile: /a, keyFile: /b, clientAuthType: Sometimes", "spec.web.tlsConfig.clientAuthType", "VerifyClientCertIfGiven")]
    [InlineData("certFile: /a, keyFile: /b, clientCAFile: /c", "spec.web.tlsConfig.clientAuthType", "Use VerifyClientCertIfGiven")]
    [InlineData("certFile: /a, keyFile: /b, minVersion: TLS1.2", "spec.web.tlsConfig.minVersion", "one of TLS10")]
    [InlineData("certFile: /a, keyFile: /b, maxVersion: TLS11", "spec.web.tlsConfig.maxVersion", "kubelet's probes")]
    [InlineData("certFile: /a, keyFile: /b, minVersion: TLS13, maxVersion: TLS12", "spec.web.tlsConfig.maxVersion", "than minVersion")]
    [InlineData("certFile: /a, keyFile: /b, curvePreferences: [P256]", "spec.web.tlsConfig.curvePreferences[0]", "CurveP256")]
    [InlineData(
        "certFile: /a, keyFile: /b, cipherSuites: [TLS_RSA_WITH_AES_128_CBC_SHA]",
        "spec.web.tlsConfig.cipherSuites[0]",
        "this version of Prometheus"
    )]
    public void TLS_settings_that_would_keep_pods_unready_are_rejected_with_a_fix(string tls, string field, string words)
    {
        var finding = Assert.Single(Findings(tls));
        Assert.Equal((FindingSeverity.Error, field), (finding.Severity, finding.Field));
        Assert.Contains(words, finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("certFile: /a, keyFile: /b")]
    [InlineData("cert: {secret: {name: a, key: c}}, keySecret: {name: a, key: k}")]
    [InlineData("cert: {secret: {name: a, key: c}}, keyFile: /b")]
    [InlineData("certFile: /a, keyFile: /b, clientCAFile: /c, clientAuthType: VerifyClientCertIfGiven, minVersion: TLS13")]
    public void Valid_TLS_settings_produce_no_findings(string tls) => Assert.Empty(Findings(tls));

    [Fact]
    public void ListenLocal_with_TLS_produces_a_finding() =>
        Assert.Equal("spec.listenLocal", Assert.Single(Findings("certFile: /a, keyFile: /b", "listenLocal: true")).Field);

    [Fact]
    public void Additional_web_config_flag_conflicts_with_the_TLS_fields() =>
        Assert.Equal(
            "spec.additionalArgs[0].name",
            Assert.Single(Findings("certFile: /a, keyFile: /b", "additionalArgs: [{name: web.config.file, value: /a}]")).Field
        );

    private static ImmutableArray<Finding> Findings(string tls, string more = "version: v3.5.3") =>
        new ManifestReader(MonitoringKind.All)
            .Read([
                SpecManifests.File(
                    "main.yaml",
                    "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec:\n"
                        + $"  {more}\n  web: {{tlsConfig: {{{tls}}}}}"
                ),
            ])
            .Findings;
}
