using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.EndToEnd.Tests.Alertmanager.AlertmanagerRunHelpers;

namespace GitOpsOperator.EndToEnd.Tests.Alertmanager;

/// <summary>Migrates an Alertmanager from prometheus-operator and back, following docs/monitoring/migration.md.</summary>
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

        await run.CommitAsync("main.yaml", WriteAlertmanager(), Token);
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
        await run.CommitAsync("main.yaml", WriteAlertmanager(), Token);
        await ConvergedAsync(run);
        await SilenceAsync(run);
        using var resolved = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var firing = FireAsync(run, resolved.Token);
        await run.UntilAsync("the alert sent", async _ => (await SentAsync(run)).Contains("firing Loud by web"), Token);
        var ownedUids = await UidsAsync(run);

        // Roll back as described in docs/monitoring/migration.md, which requires another manifest to remain in the folder. The last step
        // simulates the response of prometheus-operator.
        await run.CommitAsync("other.yaml", PrometheusManifests.Rule("other", "vector(1)"), Token);
        await run.CommitAsync("main.yaml", null, Token);
        await run.UntilFileAsync(StatusPath, "no document", status => status.Contains("phase: Orphaned", StringComparison.Ordinal), Token);
        await run.KubectlAsync(["delete", "statefulset", "alertmanager-main", "--cascade=orphan"], Token);
        await run.ApplyAsync(UpstreamAlertmanager.Custom(paused: false), Token);
        await run.ApplyAsync(UpstreamAlertmanager.Objects(uid, Binaries.Alertmanager(Binaries.Newest), Base), Token);
        await run.UntilAsync("every replica another", async _ => !(await UidsAsync(run)).Intersect(ownedUids).Any(), Token);
        await run.UntilAsync("the alert at every member again", async _ => await KnownAsync(run), Token);
        await Task.Delay(TimeSpan.FromSeconds(10), Token);
        await resolved.CancelAsync();
        await firing;
        Assert.Equal(["firing Loud by web"], await SentAsync(run));
        Assert.Equal(Members, await SilencedAsync(run));

        // Adding the manifest to Git again must not make the two operators compete for the pods.
        var foreignUids = await UidsAsync(run);
        await run.CommitAsync("main.yaml", WriteAlertmanager(), Token);
        await run.UntilFileAsync(
            StatusPath,
            "the other operator",
            status => status.Contains("other-operator-active", StringComparison.Ordinal),
            Token
        );
        Assert.Equal(foreignUids, await UidsAsync(run));
    }

    [Fact]
    public async Task Takeover_that_removes_a_receiver_waits_for_approval()
    {
        await using var run = await StartAsync();
        await MakeAsync(run, "{route: {receiver: web}, receivers: [{name: web}, {name: 'shop/team/on call: day'}]}");
        var before = await UidsAsync(run);

        await run.ApplyAsync(UpstreamAlertmanager.Custom(paused: true), Token);
        await run.CommitAsync("main.yaml", WriteAlertmanager(), Token);

        await run.UntilFileAsync(
            StatusPath,
            "a request for approval",
            status => status.Contains("needs-approval", StringComparison.Ordinal) && status.Contains("on call", StringComparison.Ordinal),
            Token
        );
        Assert.Equal(before, await UidsAsync(run));
    }

    /// <summary>The operator's own amtool never reads templates, so only the check in the new image finds the unknown function.</summary>
    [Fact]
    public async Task Only_replica_outlives_an_invalid_configuration_and_passes_on_its_silences()
    {
        await using var run = await StartAsync();
        await MakeAsync(run, replicas: 1);
        await SilenceAsync(run, members: 1);
        var before = await UidsAsync(run);
        await SetTemplateAsync("{{ misspelled }}");
        await run.ApplyAsync(UpstreamAlertmanager.Custom(paused: true), Token);

        await run.CommitAsync("main.yaml", WriteAlertmanager(replicas: 1), Token);

        await run.UntilConditionAsync("alertmanager/main", "ConfigurationCheckFailed", Token);
        Assert.Contains("misspelled", await run.KubectlAsync(["get", "alertmanager/main", "-o", "json"], Token));
        Assert.Equal(before, await UidsAsync(run));

        await SetTemplateAsync("{{ .Status }}");

        await ConvergedAsync(run, members: 1);
        Assert.NotEqual(before, await UidsAsync(run));
        Assert.Equal(1, await SilencedAsync(run));
        Assert.DoesNotContain("-check", await run.KubectlAsync(["get", "pods", "-o", "name"], Token));
        await run.UntilConditionAsync("alertmanager/main", "SpecIgnored", Token);

        Task SetTemplateAsync(string text) =>
            run.ApplyAsync(
                new
                {
                    apiVersion = "v1",
                    kind = "Secret",
                    metadata = new { name = "alertmanager-main" },
                    stringData = new Dictionary<string, string>
                    {
                        ["alertmanager.yaml"] = $"{Base}\ntemplates: ['*.tmpl']",
                        ["a.tmpl"] = text,
                    },
                },
                Token
            );
    }

    /// <summary>Creates the objects that prometheus-operator would create, and waits until all members are ready.</summary>
    /// <returns>The UID of the Alertmanager object.</returns>
    private static async Task<string> MakeAsync(PrometheusRun run, string? configuration = null, int replicas = Members)
    {
        await run.ApplyAsync(MonitoringCrds.Of("Alertmanager"), Token);
        await run.ApplyAsync(UpstreamAlertmanager.Custom(paused: false), Token);
        var uid = await run.KubectlAsync(["get", "alertmanager", "main", "-o", "jsonpath={.metadata.uid}"], Token);
        await run.ApplyAsync(
            UpstreamAlertmanager.Objects(uid, Binaries.Alertmanager(Binaries.Newest), configuration ?? Base, replicas),
            Token
        );
        await run.UntilAsync(
            "every member",
            async _ =>
                (await GetAsync(run, "status")).Count(response =>
                    response.Contains(replicas > 1 ? "\"ready\"" : "\"disabled\"", StringComparison.Ordinal)
                ) == replicas,
            Token
        );
        return uid;
    }
}
