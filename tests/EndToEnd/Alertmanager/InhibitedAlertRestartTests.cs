using static GitOpsOperator.EndToEnd.Tests.AlertmanagerRunHelpers;

namespace GitOpsOperator.EndToEnd.Tests;

[Tier(Tier.Long)]
public sealed class InhibitedAlertRestartTests
{
    private const string Inhibiting = """
        apiVersion: v1
        kind: Secret
        metadata: {name: alertmanager-main}
        stringData:
          alertmanager.yaml: |
            route: {receiver: web, group_by: [alertname], group_wait: 1s}
            receivers: [{name: web, webhook_configs: [{url: "http://receiver.default.svc:8080"}]}]
            inhibit_rules: [{source_matchers: [alertname=DiskFull], target_matchers: [alertname=DiskFilling]}]
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Restarted_replica_sends_no_inhibited_alert_while_its_peer_keeps_notifying()
    {
        await using var run = await StartAsync();
        run.Watchdog.StallLimit = TimeSpan.FromMinutes(4);
        await run.CommitAsync("alertmanager.yaml", Alertmanager(replicas: 2), Token);
        await ConvergedAsync(run, members: 2);
        var oldUids = await UidsAsync(run);
        await run.ApplyAsync(Inhibiting, Token);
        await run.UntilAsync("the inhibit rule on both replicas", async _ => await CountAsync(run, "status", "DiskFull") == 2, Token);
        Assert.Equal(0, (await run.OperatorAsync(["diff"], Token)).ExitCode);
        Assert.Equal(oldUids, await UidsAsync(run));

        await run.CommitAsync("alertmanager.yaml", Alertmanager("  logLevel: debug", replicas: 2), Token);
        await run.UntilAsync("a new pod", async _ => (await UidsAsync(run)).Except(oldUids).Any(), Token);
        await run.UntilAsync("the new replica's API", async _ => await CountAsync(run, "status", "DiskFull") == 2, Token);
        await FireAsync(run, member: 1, "DiskFilling");
        await FireAsync(run, member: 0, "Other");
        await WaitUntilSentAsync(run, "Other");
        Assert.Contains(oldUids[0], await UidsAsync(run));
        await FireAsync(run, member: 1, "DiskFull");
        await WaitUntilSentAsync(run, "DiskFull");

        Assert.DoesNotContain(await SentAsync(run), line => line.Contains("DiskFilling", StringComparison.Ordinal));
    }

    private static Task FireAsync(PrometheusRun run, int member, string name) =>
        PostAsync(run, member, "alerts", $$$"""[{"labels": {"alertname": "{{{name}}}"}}]""");

    private static async Task<int> CountAsync(PrometheusRun run, string path, string text) =>
        (await GetAsync(run, path)).Count(response => response.Contains(text, StringComparison.Ordinal));

    private static Task WaitUntilSentAsync(PrometheusRun run, string name) =>
        run.UntilAsync(
            $"the notification of {name}",
            async _ => (await SentAsync(run)).Any(line => line.Contains(name, StringComparison.Ordinal)),
            Token
        );
}
