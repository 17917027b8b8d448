using GitOpsOperator.TestKit.Documents;
using static GitOpsOperator.EndToEnd.Tests.AlertmanagerScene;

namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>An Alertmanager moves from prometheus-operator to this operator as docs/monitoring/migration.md says, and back.</summary>
public sealed class AlertmanagerTakeoverTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Takeover_keeps_silences_and_sends_no_duplicate_notification()
    {
        await using var run = await StartAsync();
        await MakeAsync(run);
        await SilenceAsync(run);
        using var resolved = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var firing = FireAsync(run, resolved.Token);
        await run.UntilAsync("the alert sent", async _ => (await SentAsync(run)).Contains("firing Loud by web"), Token);
        var before = await UidsAsync(run);

        await run.CommitAsync("main.yaml", Alertmanager(), Token);
        await run.UntilFileAsync(
            StatusPath,
            "the other operator",
            status => status.Contains("other-operator-active", StringComparison.Ordinal),
            Token
        );
        Assert.Equal(before, await UidsAsync(run));
        await run.ApplyAsync(UpstreamAlertmanager.Custom(paused: true), Token);
        await run.UntilAsync("every replica another", async _ => !(await UidsAsync(run)).Intersect(before).Any(), Token);
        await ConvergedAsync(run);
        await run.KubectlAsync(["delete", "alertmanager", "main"], Token);
        await run.UntilAsync("the alert at every member again", async _ => await KnownAsync(run), Token);
        await Task.Delay(TimeSpan.FromSeconds(10), Token);
        await resolved.CancelAsync();
        await firing;

        Assert.Equal(["firing Loud by web"], await SentAsync(run));
        Assert.Equal(Members, await SilencedAsync(run));
    }

    [Fact]
    public async Task Handback_to_prometheus_operator_keeps_silences_and_sends_no_duplicates()
    {
        await using var run = await StartAsync();
        var uid = await MakeAsync(run);
        await run.ApplyAsync(UpstreamAlertmanager.Custom(paused: true), Token);
        await run.CommitAsync("main.yaml", Alertmanager(), Token);
        await ConvergedAsync(run);
        await SilenceAsync(run);
        using var resolved = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var firing = FireAsync(run, resolved.Token);
        await run.UntilAsync("the alert sent", async _ => (await SentAsync(run)).Contains("firing Loud by web"), Token);
        var ours = await UidsAsync(run);

        // As docs/monitoring/migration.md says, with another document in the folder; the last is what prometheus-operator does then.
        await run.CommitAsync("other.yaml", PrometheusDocuments.Rule("other", "vector(1)"), Token);
        await run.CommitAsync("main.yaml", null, Token);
        await run.UntilFileAsync(StatusPath, "no document", status => status.Contains("phase: Orphaned", StringComparison.Ordinal), Token);
        await run.KubectlAsync(["delete", "statefulset", "alertmanager-main", "--cascade=orphan"], Token);
        await run.ApplyAsync(UpstreamAlertmanager.Custom(paused: false), Token);
        await run.ApplyAsync(UpstreamAlertmanager.Objects(uid, Binaries.Alertmanager(Binaries.Newest), Base), Token);
        await run.UntilAsync("every replica another", async _ => !(await UidsAsync(run)).Intersect(ours).Any(), Token);
        await run.UntilAsync("the alert at every member again", async _ => await KnownAsync(run), Token);
        await Task.Delay(TimeSpan.FromSeconds(10), Token);
        await resolved.CancelAsync();
        await firing;
        Assert.Equal(["firing Loud by web"], await SentAsync(run));
        Assert.Equal(Members, await SilencedAsync(run));

        // A document that comes back does not begin a fight.
        var theirs = await UidsAsync(run);
        await run.CommitAsync("main.yaml", Alertmanager(), Token);
        await run.UntilFileAsync(
            StatusPath,
            "the other operator",
            status => status.Contains("other-operator-active", StringComparison.Ordinal),
            Token
        );
        Assert.Equal(theirs, await UidsAsync(run));
    }

    /// <summary>What prometheus-operator has in a cluster, with pods that serve.</summary>
    /// <returns>Id of its object.</returns>
    private static async Task<string> MakeAsync(PrometheusRun run)
    {
        await run.ApplyAsync(MonitoringDefinitions.Of("Alertmanager"), Token);
        await run.ApplyAsync(UpstreamAlertmanager.Custom(paused: false), Token);
        var uid = await run.KubectlAsync(["get", "alertmanager", "main", "-o", "jsonpath={.metadata.uid}"], Token);
        await run.ApplyAsync(UpstreamAlertmanager.Objects(uid, Binaries.Alertmanager(Binaries.Newest), Base), Token);
        await run.UntilAsync(
            "every member",
            async _ => (await GetAsync(run, "status")).Count(answer => answer.Contains("\"ready\"", StringComparison.Ordinal)) == Members,
            Token
        );
        return uid;
    }
}
