using System.Globalization;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.EndToEnd.Tests.Alertmanager.AlertmanagerRunHelpers;

namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

/// <summary>Tests the inputs of an Alertmanager that are edited in the cluster, without a commit.</summary>
public sealed class AlertmanagerClusterInputTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Edit_of_a_mounted_template_is_reloaded_without_a_restart()
    {
        await using var run = await StartAsync();
        await ApplyTemplateAsync("old");
        await run.ApplyAsync(
            new
            {
                apiVersion = "v1",
                kind = "Secret",
                metadata = new { name = "alertmanager-main" },
                stringData = new Dictionary<string, string>
                {
                    ["alertmanager.yaml"] = $"{Base}\ntemplates: ['/etc/alertmanager/configmaps/texts/*.tmpl']",
                },
            },
            Token
        );
        await run.CommitAsync("main.yaml", WriteAlertmanager("  configMaps: [texts]", replicas: 1), Token);
        await ConvergedAsync(run, 1);
        var pods = await UidsAsync(run);
        var loadedAt = await ReadReloadTimeAsync(run);

        await ApplyTemplateAsync("new");
        await run.UntilAsync("a reload", async _ => await ReadReloadTimeAsync(run) > loadedAt, Token);

        // Only Alertmanager knows its template functions, so its rejection proves that the reload reads the edited file.
        await ApplyTemplateAsync("{{ nosuch }}");
        await run.UntilFileAsync(
            StatusPath,
            "a blocker that names the ConfigMap",
            text => StatusFiles.ParseReport(text)?.Blocker?.Reason.Contains("ConfigMap default/texts", StringComparison.Ordinal) == true,
            Token
        );
        loadedAt = await ReadReloadTimeAsync(run);

        await ApplyTemplateAsync("fixed");
        await run.UntilAsync("a reload after the fix", async _ => await ReadReloadTimeAsync(run) > loadedAt, Token);
        await ConvergedAsync(run, 1);
        Assert.Equal(pods, await UidsAsync(run));

        Task ApplyTemplateAsync(string text) =>
            run.ApplyAsync(
                new
                {
                    apiVersion = "v1",
                    kind = "ConfigMap",
                    metadata = new { name = "texts" },
                    data = new Dictionary<string, string> { ["a.tmpl"] = "{{ define \"title\" }}" + text + "{{ end }}" },
                },
                Token
            );
    }

    [Fact]
    public async Task Invalid_AlertmanagerConfig_keeps_its_receiver_after_an_operator_restart()
    {
        await using var run = await StartAsync(MonitoringCrds.Of("AlertmanagerConfig", version: "v1alpha1"));
        await ApplyConfigAsync("pay", receiver: "web");
        await run.CommitAsync("main.yaml", WriteAlertmanager("  alertmanagerConfigSelector: {}", replicas: 1), Token);
        await ConvergedAsync(run, 1);
        await UntilReceiverAsync("default/pay/web");

        await run.KillOperatorAsync();
        await ApplyConfigAsync("pay", receiver: "nosuch");
        await ApplyConfigAsync("other", receiver: "web");
        run.StartOperator();

        // The new receiver proves that Alertmanager has loaded a configuration that the restarted operator rendered.
        Assert.Contains("default/pay/web", await UntilReceiverAsync("default/other/web"), StringComparison.Ordinal);
        await run.UntilFileAsync(
            StatusPath,
            "a degraded status",
            text =>
                StatusFiles.ParseReport(text)?.Conditions.Any(item => item is { Type: "Degraded", Reason: "ObjectsWithFaults" }) == true,
            Token
        );

        Task ApplyConfigAsync(string name, string receiver) =>
            run.ApplyAsync(
                $$"""
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: AlertmanagerConfig
                metadata: {name: {{name}}, namespace: default}
                spec:
                  route: {receiver: {{receiver}} }
                  receivers: [{name: web, webhookConfigs: [{url: "http://receiver.default.svc:8080"}]}]
                """,
                Token
            );

        async Task<string> UntilReceiverAsync(string name)
        {
            var receivers = "";
            await run.UntilAsync(
                $"the receiver {name}",
                async _ =>
                {
                    receivers = string.Concat(await GetAsync(run, "receivers"));
                    return receivers.Contains(name, StringComparison.Ordinal);
                },
                Token
            );
            return receivers;
        }
    }

    private static async Task<double> ReadReloadTimeAsync(PrometheusRun run)
    {
        const string Metric = "alertmanager_config_last_reload_success_timestamp_seconds ";
        var address = await run.AddressAsync("alertmanager-main-0", Token);
        var metrics = await run.ExecuteAsync(["curl", "-sS", "--max-time", "30", $"http://{address}:9093/metrics"], Token);
        var line = metrics.Split('\n').Single(item => item.StartsWith(Metric, StringComparison.Ordinal));
        return double.Parse(line[Metric.Length..], CultureInfo.InvariantCulture);
    }
}
