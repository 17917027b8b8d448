using GitOpsOperator.EndToEnd.Tests.Etcd.Security;
using static GitOpsOperator.EndToEnd.Tests.Alertmanager.AlertmanagerRunHelpers;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

/// <summary>Tests Alertmanager replicas that use TLS or listen only on localhost.</summary>
public sealed class AlertmanagerServingTests
{
    private const int Two = 2;
    private const string Host = "alertmanager.example";
    private const string Volumes = "  storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";
    private const string Pair = "cert: {secret: {name: web, key: tls.crt}}, keySecret: {name: web, key: tls.key}";
    private const string Encrypted = $$"""
          web: {tlsConfig: { {{Pair}}, minVersion: TLS12 }, httpConfig: {http2: true, headers: {xFrameOptions: Deny} } }
          clusterTLS:
            server: { {{Pair}}, clientAuthType: RequireAndVerifyClientCert, client_ca: {secret: {name: web, key: ca.crt} } }
            client: { {{Pair}}, ca: {secret: {name: web, key: ca.crt} }, serverName: {{Host}} }
        """;

    /// <summary>The <c>alerting</c> section of the Prometheus manifest.</summary>
    private const string Alerting = $$"""
          alerting:
            alertmanagers:
            - namespace: default
              name: alertmanager-operated
              port: web
              scheme: https
              apiVersion: v2
              tlsConfig: {ca: {secret: {name: web, key: ca.crt} }, serverName: {{Host}} }
        """;

    private const string Alert = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata:
          name: always
        spec:
          groups:
          - name: always
            rules:
            - alert: Always
              expr: vector(1)
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [SampledData(Binaries.Newest)]
    [SampledData(Binaries.Old)]
    public async Task Replicas_switch_to_TLS_then_reload_configuration_and_receive_alerts(string role)
    {
        await using var run = await StartAsync();
        await run.CommitAsync("main.yaml", WriteAlertmanager(Volumes, Two, role), Token);
        await ConvergedAsync(run, Two);

        // A pod cannot start without its Secret, so the operator must not restart any pod until the Secret exists.
        var before = await UidsAsync(run);
        await run.CommitAsync("main.yaml", WriteAlertmanager($"{Volumes}\n{Encrypted}", Two, role), Token);
        await run.UntilFileAsync(
            StatusPath,
            "the missing certificate",
            text => text.Contains("web.tlsConfig.cert: Secret default/web, key tls.crt is missing", StringComparison.Ordinal),
            Token
        );
        Assert.Equal(before, await UidsAsync(run));

        using var authority = new CorporateCa("company");
        await run.ApplyAsync(CreateSecret(authority), Token);
        await run.UntilAsync("every replica another", async _ => !(await UidsAsync(run)).Intersect(before).Any(), Token);
        await ConvergedAsync(run, Two);
        var encrypted = await UidsAsync(run);
        Assert.Equal(Two, (await QueryMembersAsync(run, authority)).Count(response => response.Split("\"address\"").Length == Two + 1));

        // The operator reloads and confirms the new configuration over TLS, without restarting a pod.
        await run.ApplyAsync(CreateSecret("alertmanager-main", new() { ["alertmanager.yaml"] = $"{Base}\n- name: second" }), Token);
        await run.UntilAsync(
            "the second receiver at work",
            async _ =>
                (await QueryMembersAsync(run, authority)).Count(response => response.Contains("second", StringComparison.Ordinal)) == Two,
            Token
        );
        var status = await ConvergedAsync(run, Two);
        Assert.Equal(Two + 1, status.Split("runs the published configuration").Length);
        Assert.Equal(encrypted, await UidsAsync(run));

        await run.CommitAsync("prometheus.yaml", WritePrometheus(Binaries.Prometheus(Binaries.Newest), more: Alerting), Token);
        await run.CommitAsync("alert.yaml", Alert, Token);
        await run.UntilAsync("its alert", async _ => (await SentAsync(run)).Contains("firing Always by web"), Token);
    }

    [Fact]
    public async Task ListenLocal_replicas_load_a_new_configuration_without_a_restart()
    {
        await using var run = await StartAsync();
        await run.CommitAsync("main.yaml", WriteAlertmanager("  listenLocal: true", Two), Token);
        await run.UntilFileAsync(StatusPath, "both ready", text => text.Contains("summary: 2/2 ready", StringComparison.Ordinal), Token);
        var before = await UidsAsync(run);
        Assert.Equal("", await run.ExecuteAsync(["sh", "-c", await BuildCurlAsync(run, 0, "http") + " || true"], Token));

        await run.ApplyAsync(CreateSecret("alertmanager-main", new() { ["alertmanager.yaml"] = $"{Base}\n- name: second" }), Token);
        await run.UntilAsync(
            "the second receiver at work",
            async token =>
                (
                    await run.KubectlAsync(
                        [
                            "exec",
                            "alertmanager-main-1",
                            "-c",
                            "alertmanager",
                            "--",
                            "sh",
                            "-c",
                            "curl -s http://127.0.0.1:9093/api/v2/status || true",
                        ],
                        token
                    )
                ).Contains("second", StringComparison.Ordinal),
            Token
        );
        var status = await run.UntilFileAsync(
            StatusPath,
            "that nobody can confirm it",
            text => text.Contains("NotConfirmable", StringComparison.Ordinal),
            Token
        );
        Assert.DoesNotContain("runs the published configuration", status, StringComparison.Ordinal);
        Assert.Equal(before, await UidsAsync(run));
    }

    private static object CreateSecret(CorporateCa authority)
    {
        var (certificate, key) = authority.Issue(Host);
        return CreateSecret(
            "web",
            new()
            {
                ["ca.crt"] = authority.Certificate,
                ["tls.crt"] = certificate,
                ["tls.key"] = key,
            }
        );
    }

    private static object CreateSecret(string name, Dictionary<string, string> entries) =>
        new
        {
            apiVersion = "v1",
            kind = "Secret",
            metadata = new { name },
            stringData = entries,
        };

    /// <summary>Queries each replica's status over HTTPS, with a client that trusts only the given CA.</summary>
    private static async Task<IReadOnlyList<string>> QueryMembersAsync(PrometheusRun run, CorporateCa authority)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, authority.Certificate, Token);
            return
            [
                await run.ExecuteAsync(["sh", "-c", $"{await BuildCurlAsync(run, 0, "https")} --cacert {file} || true"], Token),
                await run.ExecuteAsync(["sh", "-c", $"{await BuildCurlAsync(run, 1, "https")} --cacert {file} || true"], Token),
            ];
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static async Task<string> BuildCurlAsync(PrometheusRun run, int member, string scheme) =>
        $"curl -s --max-time 5 --resolve {Host}:9093:{await run.AddressAsync($"alertmanager-main-{member}", Token)} "
        + $"{scheme}://{Host}:9093/api/v2/status";
}
