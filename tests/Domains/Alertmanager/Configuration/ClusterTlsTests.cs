using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Configuration;

/// <summary>
/// Tests the TLS configuration file for gossip between replicas, and the validation of settings that would prevent peering.
/// </summary>
public sealed class ClusterTlsTests
{
    private const string Pair = "cert: {secret: {name: web, key: tls.crt}}, keySecret: {name: web, key: tls.key}";

    private const string Authority = "{configMap: {name: all, key: ca}}";

    [Fact]
    public void Cluster_TLS_file_matches_the_prometheus_operator_format()
    {
        var desired = Desired(
            $"clusterTLS: {{server: {{{Pair}, clientAuthType: RequireAndVerifyClientCert, client_ca: {Authority}}}, "
                + $"client: {{{Pair}, ca: {Authority}, serverName: alertmanager.example, minVersion: TLS12}}}}"
        );

        Assert.Equal(
            """
            tls_server_config:
              cert_file: /etc/alertmanager/cluster_tls_config/server_tls/secret/web-cert/tls.crt
              key_file: /etc/alertmanager/cluster_tls_config/server_tls/secret/web-key/tls.key
              client_auth_type: RequireAndVerifyClientCert
              client_ca_file: /etc/alertmanager/cluster_tls_config/server_tls/configmap/all-ca/ca
            tls_client_config:
              cert_file: /etc/alertmanager/cluster_tls_config/client_tls/secret/web-cert/tls.crt
              key_file: /etc/alertmanager/cluster_tls_config/client_tls/secret/web-key/tls.key
              ca_file: /etc/alertmanager/cluster_tls_config/client_tls/configmap/all-ca/ca
              server_name: alertmanager.example
              min_version: TLS12

            """,
            ClusterTls.Render(desired.Spec, desired.Version)!.Text
        );
    }

    [Theory]
    [InlineData("server: {}, client: {%, serverName: a}", "v0.33.1", "spec.clusterTLS.server.cert")]
    [InlineData("server: {%}, client: {%, serverName: a}", "v0.33.1", null)]
    [InlineData("server: {%}, client: {%, insecureSkipVerify: true}", "v0.33.1", null)]
    [InlineData("server: {%}, client: {%}", "v0.33.1", "spec.clusterTLS.client.serverName")]
    [InlineData("server: {%}, client: {serverName: a}", "v0.33.1", "spec.clusterTLS.client.cert, spec.clusterTLS.client.keySecret")]
    [InlineData("server: {%, clientAuthType: Sometimes}, client: {%, serverName: a}", "v0.33.1", "spec.clusterTLS.server.clientAuthType")]
    [InlineData("server: {%}, client: {%, serverName: a}", "v0.23.0", "spec.clusterTLS")]
    public void Cluster_TLS_settings_that_would_break_peering_are_rejected(string tls, string version, string? fields)
    {
        var findings = Read(
            "apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\nmetadata: {name: main}\nspec:\n"
                + $"  version: {version}\n  clusterTLS: {{{tls.Replace("%", Pair, StringComparison.Ordinal)}}}"
        ).Findings;

        Assert.All(findings, finding => Assert.Equal(FindingSeverity.Error, finding.Severity));
        Assert.Equal(fields ?? "", string.Join(", ", findings.Select(finding => finding.Field)));
    }
}
