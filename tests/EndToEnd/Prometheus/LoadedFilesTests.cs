using System.Text;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>
/// Edits a Prometheus's files while the operator is down, and restarts the pod so that it loads the edit. The edited files keep their
/// original digests, so the digests do not reveal the change.
/// </summary>
public sealed class LoadedFilesTests
{
    private const string Pod = "prometheus-main-0";
    private const string Job = "serviceMonitor/default/itself/0";

    private const string Alert = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata:
          name: pay
        spec:
          groups:
          - name: pay
            rules:
            - alert: PaymentsFail
              expr: vector(1) > 0
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Rule_file_emptied_during_operator_downtime_is_restored_and_reloaded()
    {
        await using var run = await StartedAsync();
        await run.KillOperatorAsync();
        await PatchRuleAsync(run, "groups: []\n");
        await RestartedAsync(run, async token => !await HasAlertAsync(run, token));
        run.StartOperator();
        await run.UntilAsync("the alert again", token => HasAlertAsync(run, token), Token);
        await run.ConvergedAsync(1, Token);
    }

    /// <summary>After the ConfigMap is restored, only the running Prometheus process shows the edit.</summary>
    [Fact]
    public async Task Edit_that_a_pod_loaded_is_replaced_even_if_the_ConfigMap_was_restored()
    {
        await using var run = await StartedAsync();
        await run.KillOperatorAsync();
        var written = await run.KubectlAsync(
            ["get", "configmap", "prometheus-main-rulefiles-0", "-o", "jsonpath={.data.default-pay\\.yaml}"],
            Token
        );
        await PatchRuleAsync(run, "groups: []\n");
        await RestartedAsync(run, async token => !await HasAlertAsync(run, token));
        await PatchRuleAsync(run, written);
        run.StartOperator();
        await run.UntilAsync("the alert again", token => HasAlertAsync(run, token), Token);
        await run.ConvergedAsync(1, Token);
    }

    /// <summary>The edit renames one job and leaves the rest of the configuration unchanged.</summary>
    [Fact]
    public async Task Manually_edited_configuration_is_restored_and_reloaded()
    {
        await using var run = await StartedAsync();
        await run.KillOperatorAsync();
        var written = Encoding.UTF8.GetString(
            Convert.FromBase64String(
                await run.KubectlAsync(["get", "secret", "prometheus-main", "-o", "jsonpath={.data.prometheus\\.yaml}"], Token)
            )
        );
        await PatchAsync(
            run,
            "secret/prometheus-main",
            new
            {
                stringData = new Dictionary<string, string>
                {
                    ["prometheus.yaml"] = written.Replace(Job, "renamed", StringComparison.Ordinal),
                },
            }
        );
        await RestartedAsync(run, async token => !await HasJobAsync(run, token));
        run.StartOperator();
        await run.UntilAsync("the job again", token => HasJobAsync(run, token), Token);
        await run.ConvergedAsync(1, Token);
    }

    private static async Task<PrometheusRun> StartedAsync()
    {
        var run = await PrometheusRun.StartAsync(Token);
        await run.CommitAsync("pay.yaml", Alert, Token);
        await run.CommitAsync("itself.yaml", OwnMonitor, Token);
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.Prometheus(Binaries.Newest)), Token);
        await run.ConvergedAsync(1, Token);
        Assert.True(await HasAlertAsync(run, Token) && await HasJobAsync(run, Token));
        return run;
    }

    private static async Task<bool> HasAlertAsync(PrometheusRun run, CancellationToken cancellationToken) =>
        (await run.QueryAsync(Pod, "/api/v1/rules", cancellationToken)).ToString().Contains("PaymentsFail", StringComparison.Ordinal);

    private static async Task<bool> HasJobAsync(PrometheusRun run, CancellationToken cancellationToken) =>
        (await run.QueryAsync(Pod, "/api/v1/status/config", cancellationToken)).ToString().Contains(Job, StringComparison.Ordinal);

    private static Task<string> PatchRuleAsync(PrometheusRun run, string text) =>
        PatchAsync(
            run,
            "configmap/prometheus-main-rulefiles-0",
            new { data = new Dictionary<string, string> { ["default-pay.yaml"] = text } }
        );

    private static Task<string> PatchAsync(PrometheusRun run, string resource, object patch) =>
        run.KubectlAsync(["patch", resource, "--type=merge", "--patch", JsonSerializer.Serialize(patch)], Token);

    /// <summary>Deletes the pod, and waits until its replacement is ready and has loaded the edit.</summary>
    private static async Task RestartedAsync(PrometheusRun run, Func<CancellationToken, Task<bool>> hasLoadedTheEdit)
    {
        var deleted = await ReadAsync(".metadata.uid", Token);
        await run.KubectlAsync(["delete", "pod", Pod, "--wait=false"], Token);
        await run.UntilAsync(
            "a pod with the edit",
            async token =>
                await ReadAsync(".metadata.uid", token) != deleted
                && await ReadAsync(".status.containerStatuses[0].ready", token) == "true"
                && await hasLoadedTheEdit(token),
            Token
        );

        Task<string> ReadAsync(string field, CancellationToken cancellationToken) =>
            run.KubectlAsync(["get", "pod", Pod, "--ignore-not-found", "-o", $"jsonpath={{{field}}}"], cancellationToken);
    }
}
