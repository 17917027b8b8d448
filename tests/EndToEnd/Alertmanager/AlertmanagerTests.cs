using static GitOpsOperator.EndToEnd.Tests.Alertmanager.AlertmanagerRunHelpers;

namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

/// <summary>Tests real Alertmanager processes with a webhook receiver that logs every alert that it receives.</summary>
public sealed class AlertmanagerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Without a volume, a restarted replica can recover its silences and notification log only from its peers.</summary>
    [Fact]
    public async Task Rolling_restart_without_volumes_keeps_silences_and_sends_no_duplicates()
    {
        await using var run = await StartAsync();
        await run.CommitAsync("main.yaml", WriteAlertmanager(), Token);
        await ConvergedAsync(run);
        await SilenceAsync(run);

        // Send the alert to every member repeatedly, as Prometheus does while an alert is firing.
        using var resolved = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var firing = FireAsync(run, resolved.Token);
        await run.UntilAsync("the alert sent", async _ => (await SentAsync(run)).Contains("firing Loud by web"), Token);
        var before = await UidsAsync(run);

        await run.CommitAsync("main.yaml", WriteAlertmanager("  logLevel: debug"), Token);
        await run.UntilAsync("every replica another", async _ => !(await UidsAsync(run)).Intersect(before).Any(), Token);
        await ConvergedAsync(run);
        await run.UntilAsync("the alert at every member again", async _ => await KnownAsync(run), Token);
        await Task.Delay(TimeSpan.FromSeconds(10), Token);
        await resolved.CancelAsync();
        await firing;

        Assert.Equal(["firing Loud by web"], await SentAsync(run));
        await run.UntilAsync("the silence at every member still", async _ => await SilencedAsync(run) == Members, Token);
        await run.DidAsPlannedAsync(Token);
    }

    [Fact]
    public async Task Single_replica_without_a_volume_keeps_its_silences_during_a_rollout()
    {
        await using var run = await StartAsync();
        await run.CommitAsync("main.yaml", WriteAlertmanager(replicas: 1), Token);
        await ConvergedAsync(run, 1);
        await SilenceAsync(run, 1);
        var before = await UidsAsync(run);

        await run.CommitAsync("main.yaml", WriteAlertmanager("  logLevel: debug", replicas: 1), Token);
        await run.UntilAsync("another pod", async _ => !(await UidsAsync(run)).Intersect(before).Any(), Token);
        await ConvergedAsync(run, 1);

        Assert.Single(await UidsAsync(run));
        Assert.Equal(1, await SilencedAsync(run));
        await run.DidAsPlannedAsync(Token);
    }

    [Fact]
    public async Task Restart_waits_until_the_new_peer_has_received_the_alerts()
    {
        await using var run = await StartAsync();
        await run.CommitAsync("main.yaml", WriteAlertmanager(replicas: 1), Token);
        await ConvergedAsync(run, 1);
        await FireUntilAsync(() =>
            run.UntilAsync("a notification", async _ => (await SentAsync(run)).Contains("firing Loud by web"), Token)
        );
        var before = Assert.Single(await UidsAsync(run));

        await run.CommitAsync("main.yaml", WriteAlertmanager("  logLevel: debug", replicas: 1), Token);
        const string Wait = "to receive the firing alerts from Prometheus before restarting alertmanager-main-0";
        await run.UntilAsync(
            "the wait for alerts",
            _ => Task.FromResult(run.Heard.Any(line => line.Contains(Wait, StringComparison.Ordinal))),
            Token
        );
        Assert.Contains(before, await UidsAsync(run));

        await FireUntilAsync(() =>
            run.UntilAsync("one restarted pod", async _ => await UidsAsync(run) is [var uid] && uid != before, Token)
        );
        await ConvergedAsync(run, 1);
        await run.DidAsPlannedAsync(Token);

        async Task FireUntilAsync(Func<Task> condition)
        {
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
            var firing = FireAsync(run, stop.Token);
            await condition();
            await stop.CancelAsync();
            await firing;
        }
    }

    [Fact]
    public async Task Volumes_preserve_silences_and_the_notification_log_when_all_pods_restart()
    {
        await using var run = await StartAsync();
        await run.CommitAsync(
            "main.yaml",
            WriteAlertmanager("  storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}"),
            Token
        );
        await ConvergedAsync(run);
        await SilenceAsync(run);
        using var resolved = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var firing = FireAsync(run, resolved.Token);
        await run.UntilAsync("the alert sent", async _ => (await SentAsync(run)).Contains("firing Loud by web"), Token);
        var before = await UidsAsync(run);

        // kubectl can wait forever for the deletion of a pod that a StatefulSet recreates with the same name.
        await run.KubectlAsync(["delete", "pods", "-l", "app.kubernetes.io/name=alertmanager", "--wait=false"], Token);
        await run.UntilAsync("every replica another", async _ => !(await UidsAsync(run)).Intersect(before).Any(), Token);
        await ConvergedAsync(run);
        await run.UntilAsync("the alert at every member again", async _ => await KnownAsync(run), Token);
        await Task.Delay(TimeSpan.FromSeconds(10), Token);
        await resolved.CancelAsync();
        await firing;

        Assert.Equal(["firing Loud by web"], await SentAsync(run));
        await run.UntilAsync("the silence at every member still", async _ => await SilencedAsync(run) == Members, Token);
    }

    [Fact]
    public async Task Invalid_AlertmanagerConfig_is_skipped_and_reported_while_others_stay_active()
    {
        await using var run = await StartAsync();
        await run.CommitAsync("main.yaml", WriteAlertmanager("  alertmanagerConfigSelector: {}"), Token);
        await run.CommitAsync("good.yaml", Config("good", "Loud"), Token);
        await ConvergedAsync(run);

        // Alertmanager would reject its whole configuration for either regular expression. Validation catches the first one and reports
        // it for the repository. Only amtool catches the second one, which is then reported for the Alertmanager.
        await run.CommitAsync("invalid.yaml", Config("invalid", "(", "=~"), Token);
        await run.CommitAsync("bad.yaml", Config("bad", "*x", "=~"), Token);
        await run.CommitAsync("more.yaml", Config("more", "Loud"), Token);
        var status = await run.UntilFileAsync(
            StatusPath,
            "a finding on bad.yaml",
            text =>
                text.Contains("AlertmanagerConfig default/bad is skipped", StringComparison.Ordinal)
                && text.Contains("phase: Converged", StringComparison.Ordinal),
            Token
        );
        Assert.Contains("bad.yaml:1", status, StringComparison.Ordinal);
        await run.UntilFileAsync(
            "status/README.md",
            "a finding on invalid.yaml",
            text => text.Contains("invalid.yaml:10", StringComparison.Ordinal),
            Token
        );

        using var resolved = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var firing = FireAsync(run, resolved.Token);
        await run.UntilAsync("both told", async _ => (await LoudAsync()).Length >= 2, Token);
        await Task.Delay(TimeSpan.FromSeconds(5), Token);
        await resolved.CancelAsync();
        await firing;

        // The receiver of the base configuration gets only the alerts that match no other route.
        Assert.Equal(["firing Loud by default/good/web", "firing Loud by default/more/web"], await LoudAsync());

        async Task<string[]> LoudAsync() =>
            [.. (await SentAsync(run)).Where(line => line.Contains("Loud", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];
    }

    /// <summary>
    /// Kubernetes cannot evict a pod that two PodDisruptionBudgets select, so the operator removes its budget if another one exists.
    /// </summary>
    [Fact]
    public async Task Disruption_budget_exists_only_while_no_other_budget_covers_the_pods()
    {
        await using var run = await StartAsync();
        await run.CommitAsync("main.yaml", WriteAlertmanager(), Token);
        await ConvergedAsync(run);
        await run.UntilAsync("a budget", async _ => await BudgetsAsync() == "alertmanager-main=1 ", Token);
        await run.DidAsPlannedAsync(Token);

        // kube-prometheus installs a similar budget.
        await run.ApplyAsync(
            new
            {
                apiVersion = "policy/v1",
                kind = "PodDisruptionBudget",
                metadata = new { name = "own" },
                spec = new
                {
                    maxUnavailable = 2,
                    selector = new { matchLabels = new Dictionary<string, string> { ["app.kubernetes.io/name"] = "alertmanager" } },
                },
            },
            Token
        );
        await run.UntilAsync("no other budget", async _ => await BudgetsAsync() == "own=2 ", Token);

        await run.KubectlAsync(["delete", "poddisruptionbudget", "own"], Token);
        await run.UntilAsync("a budget again", async _ => await BudgetsAsync() == "alertmanager-main=1 ", Token);

        Task<string> BudgetsAsync() =>
            run.KubectlAsync(
                ["get", "poddisruptionbudgets", "-o", "jsonpath={range .items[*]}{.metadata.name}={.spec.maxUnavailable} {end}"],
                Token
            );
    }

    private static string Config(string name, string alert, string match = "=") =>
        $$"""
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata:
              name: {{name}}
            spec:
              route:
                receiver: web
                groupWait: 1s
                matchers:
                - {name: alertname, value: "{{alert}}", matchType: "{{match}}"}
              receivers:
              - name: web
                webhookConfigs:
                - url: http://receiver.default.svc:8080
                  sendResolved: false
            """;
}
