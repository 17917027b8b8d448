using static GitOpsOperator.EndToEnd.Tests.Alertmanager.AlertmanagerRunHelpers;

namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

public sealed class InhibitedAlertPlanTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Plan_of_a_restart_names_only_the_alerts_that_are_inhibited()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.ApplyAsync(
            """
            apiVersion: v1
            kind: Secret
            metadata: {name: alertmanager-main}
            stringData:
              alertmanager.yaml: |
                route: {receiver: none}
                receivers: [{name: none}]
                inhibit_rules: [{source_matchers: [alertname=DiskFull], target_matchers: [alertname=DiskFilling]}]
            """,
            Token
        );
        await run.CommitAsync("alertmanager.yaml", WriteAlertmanager(replicas: 2), Token);
        await ConvergedAsync(run, members: 2);
        Assert.DoesNotContain("inhibit", await PlanAsync(run, "  logLevel: debug"), StringComparison.Ordinal);

        for (var member = 0; member < 2; member++)
        {
            await PostAsync(run, member, "alerts", """[{"labels": {"alertname": "DiskFull"}}, {"labels": {"alertname": "DiskFilling"}}]""");
        }

        await run.UntilAsync(
            "the alert inhibited on both replicas",
            async _ => (await GetAsync(run, "alerts")).Count(alerts => alerts.Contains("suppressed", StringComparison.Ordinal)) == 2,
            Token
        );
        var plan = await PlanAsync(run, "  logLevel: debug");

        Assert.Contains("at risk: \"DiskFilling\" can notify", plan, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("DiskFull", plan, StringComparison.Ordinal);
        Assert.DoesNotContain("DiskFilling", await PlanAsync(run, "  minReadySeconds: 90"), StringComparison.Ordinal);
    }

    private static async Task<string> PlanAsync(PrometheusRun run, string change)
    {
        var folder = Directory.CreateTempSubdirectory("plan-");
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder.FullName, "alertmanager.yaml"), WriteAlertmanager(change, replicas: 2), Token);
            var plan = (await run.OperatorAsync(["plan", folder.FullName], Token)).Output;
            Assert.Contains("restart alertmanager-main-0", plan, StringComparison.Ordinal);
            return plan;
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
