using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Alertmanager;
using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.OperatorKit.Applied;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.TestKit.GitHub;
using GitOpsOperator.TestKit.Manifests;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.PullRequests;

/// <summary>One change gets the same verdict from every caller. The servers have no replicas, so they converge without a kubelet.</summary>
[Tier(Tier.Long)]
public sealed class ReviewAgreementTests
{
    private const string Silenced = "Outage: Down would no longer notify any receiver";
    private const string Controller = "annotations: {operator.prometheus.io/controller-id: gitops-operator}";

    private const string Servers = $$$"""
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, {{{Controller}}} }
        spec: {replicas: 0, ruleSelector: {}, alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, {{{Controller}}} }
        spec: {replicas: 0, alertmanagerConfigSelector: {}, alertmanagerConfigMatcherStrategy: {type: None}}

        """;

    private static string Amtool => Path.Combine(Binaries.Folder, "alertmanager");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Route_that_silences_an_alert_is_an_outage_for_every_caller_in_Git()
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var world = await OperatorWorld.StartAsync();
        CommitServers(world);
        var head = Propose(world, forge.HeadRef(1), ("routes.yaml", Routes(dropped: "critical")));
        var host = await StartOperatorAsync(world, forge);

        forge.Open(1, head);
        Assert.Contains(Silenced, await WaitForStatusAsync(forge, head));
        var server = $"{host.Services.GetRequiredService<HttpEndpoint>().Address}";
        await AssertPlanAsync(world, ExitCode.Changes, Silenced, "--revision", forge.HeadRef(1));
        await AssertPlanAsync(world, ExitCode.Blocked, "Not allowed. ", "--revision", forge.HeadRef(1), "--author=bot", "--server", server);
        world.Write("repository/routes.yaml", Routes(dropped: "critical"));
        await AssertPlanAsync(world, ExitCode.Changes, Silenced, world.Repository);
    }

    [GitHubFact]
    public async Task Merge_queue_finds_an_alert_that_two_pull_requests_silence_only_together()
    {
        await using var forge = await FakeGitHub.StartAsync();
        await using var world = await OperatorWorld.StartAsync();
        CommitServers(world);
        (string, string)[] edits = [("routes.yaml", Routes(dropped: "warning")), ("rules.yaml", Rules("warning"))];
        var queueRef = $"refs/heads/gh-readonly-queue/main/pr-2-{world.Head}";
        string[] heads = [Propose(world, forge.HeadRef(1), edits[0]), Propose(world, forge.HeadRef(2), edits[1])];
        var entry = Propose(world, queueRef, edits);
        await StartOperatorAsync(world, forge);

        forge.Open(1, heads[0]);
        forge.Open(2, heads[1], "bot");
        Assert.DoesNotContain("Outage", await WaitForStatusAsync(forge, heads[0]));
        Assert.DoesNotContain("Outage", await WaitForStatusAsync(forge, heads[1]));
        forge.Queue[queueRef] = entry;

        Assert.Contains(Silenced, await WaitForStatusAsync(forge, entry));
        Assert.Equal("failure", forge.Statuses.Last(status => status.Commit == entry).State);
    }

    [Fact]
    public async Task Applied_route_that_silences_an_alert_of_an_unchanged_server_is_an_outage()
    {
        await using var applied = await AppliedWorld.CreateAsync();
        var world = applied.Git;
        Task ApplyAsync(string objects) => applied.KubectlAsync("apply", "--server-side", "-f", world.Write("live.yaml", objects));
        await ApplyAsync($"{MonitoringCrds.Of("Prometheus", "prometheuses")}");
        await ApplyAsync($"{MonitoringCrds.Of("Alertmanager")}");
        await ApplyAsync($"{MonitoringCrds.Of("PrometheusRule")}");
        await ApplyAsync($"{MonitoringCrds.Of("AlertmanagerConfig", version: "v1alpha1")}");
        await ApplyAsync($"{Rules("critical")}---\n{Routes(dropped: "none")}---\n{Servers}");
        var host = await world.StartOperatorAsync("operator", configure: configuration =>
        {
            EnableServers(configuration);
            configuration.AppliedObjects.Enabled = true;
            configuration.AppliedObjects.Kinds = ["Prometheus", "Alertmanager"];
            configuration.Repositories = [];
            var options = configuration.Modules.Select(module => module.Options?.Values).ToList();
            options.OfType<PrometheusOptions>().Single().ObjectsFromCluster = true;
            options.OfType<AlertmanagerOptions>().Single().ObjectsFromCluster = true;
        });
        await WaitForServersAsync(host);
        string[] flags = ["--namespace=default", "--server", $"{host.Services.GetRequiredService<HttpEndpoint>().Address}"];

        await AssertPlanAsync(world, ExitCode.Changes, Silenced, [world.Write("route.yaml", Routes(dropped: "critical")), .. flags]);
        var withServers = $"{Servers}---\n{Routes(dropped: "critical")}";
        await AssertPlanAsync(world, ExitCode.Changes, Silenced, [world.Write("route.yaml", withServers), .. flags]);
    }

    [Fact]
    public async Task Base_configuration_in_a_Secret_is_compared_although_no_manifest_changes()
    {
        static string Secret(string receiver) =>
            "apiVersion: v1\nkind: Secret\nmetadata: {name: alertmanager-main}\nstringData:\n  alertmanager.yaml: |\n"
            + $"    route: {{receiver: {receiver}}}\n"
            + "    receivers: [{name: drop}, {name: pager, webhook_configs: [{url: 'http://127.0.0.1:1/'}]}]\n";
        await using var applied = await AppliedWorld.CreateAsync();
        var world = applied.Git;
        await applied.KubectlAsync("apply", "--server-side", "-f", world.Write("secret.yaml", Secret("pager")));
        world.Commit("orders.yaml", _ => $"{Servers}---\n{Rules("critical")}");
        world.Commit("secret.yaml", _ => Secret("pager"));
        Propose(world, "refs/heads/change", ("secret.yaml", Secret("drop")));
        await WaitForServersAsync(await world.StartOperatorAsync("operator", configure: EnableServers));

        await AssertPlanAsync(world, ExitCode.Changes, Silenced, "--revision=change");
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Preview_that_cannot_cover_the_change_is_a_skipped_check()
    {
        await using var world = await OperatorWorld.StartAsync();
        CommitServers(world);
        Propose(world, "refs/heads/change", ("routes.yaml", Routes(dropped: "critical")));
        await WaitForServersAsync(await world.StartOperatorAsync("operator", configure: EnableServers));
        async Task AssertSkippedAsync(string reason, string verdict, string settings, params string[] flags)
        {
            var (_, plan) = await PlanAsync(world, settings, flags);
            Assert.Contains($"Not checked: the effect on alerts: {reason}", $"{plan["notChecked"]}");
            Assert.StartsWith(verdict, $"{plan["verdict"]}");
        }

        await AssertSkippedAsync("alertPreview.enabled", "Partly checked", "alertPreview: {enabled: false}", "--revision=change");
        await AssertSkippedAsync("--documents-only", "Valid", "", "--revision=change", "--documents-only");
        var alertmanager = world.Write("alertmanager.yaml", $"{Servers.Split("---\n")[1]}---\n{Routes(dropped: "critical")}");
        await AssertSkippedAsync("the input contains no valid manifest of prometheus/main", "Partly checked", "", alertmanager);
    }

    [Fact]
    public async Task Server_setting_is_safe_only_in_a_harmless_direction()
    {
        const string Variable = "containers: [{name: prometheus, env: [{name: ";
        (string Kind, string Fields, string Verdict)[] cases =
        [
            ("Prometheus", "query: {timeout: 10m, maxSamples: 90000000}, logLevel: debug, enableFeatures: [exemplar-storage]", "^Safe"),
            ("Prometheus", "query: {timeout: 5m}, " + Variable + "GOMEMLIMIT, value: 2GiB}]}]", "^Safe"),
            ("Prometheus", "logLevel: debug", @"^At risk: query.timeout changes from 5m to the default \(2m\)"),
            ("Prometheus", "query: {timeout: 5m}, enableFeatures: [native-histograms]", "^Partly.* enable-feature=native-histograms on"),
            (
                "Prometheus",
                "query: {timeout: 5m}, " + Variable + "HTTP_PROXY, value: hunter2}]}]",
                @"^Partly.* \$HTTP_PROXY on prometheus/"
            ),
            ("Alertmanager", "minReadySeconds: 90, retention: 240h, enableFeatures: [receiver-name-in-metrics]", "^Safe"),
            ("Alertmanager", "additionalArgs: [{name: web.timeout, value: 1s}]", "^At risk: web.timeout"),
        ];
        static string WithFields(string kind, string fields)
        {
            var texts = Servers.Split("---\n");
            var (prometheus, alertmanager) = kind == "Prometheus" ? (fields, "logLevel: info") : ("query: {timeout: 5m}", fields);
            return string.Join("---\n", texts.Zip([prometheus, alertmanager], (text, add) => text.Replace("spec: {", $"spec: {{{add}, ")));
        }

        await using var world = await OperatorWorld.StartAsync();
        world.Commit("orders.yaml", _ => WithFields("Prometheus", "query: {timeout: 5m}"));
        foreach (var (index, (kind, fields, _)) in cases.Index())
        {
            Propose(world, $"refs/heads/change-{index}", ("orders.yaml", WithFields(kind, fields)));
        }

        var host = await world.StartOperatorAsync("operator", configure: EnableServers);
        await WaitForServersAsync(host);
        var server = $"{host.Services.GetRequiredService<HttpEndpoint>().Address}";

        foreach (var (index, (_, _, verdict)) in cases.Index())
        {
            var (_, plan) = await PlanAsync(world, settings: "", [$"--revision=change-{index}", "--server", server]);
            Assert.True(Regex.IsMatch($"{plan["verdict"]}", verdict), $"{verdict}: {plan}");
            Assert.DoesNotContain("hunter2", $"{plan["verdict"]}");
        }
    }

    private static string Rules(string severity) =>
        "apiVersion: monitoring.coreos.com/v1\nkind: PrometheusRule\nmetadata: {name: orders}\n"
        + $"spec: {{groups: [{{name: a, rules: [{{alert: Down, expr: vector(1), labels: {{severity: {severity}}}}}]}}]}}\n";

    private static string Routes(string dropped) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata: {name: orders}
            spec:
              route: {receiver: pager, routes: [{receiver: drop, matchers: [{name: severity, value: {{dropped}}, matchType: "="}]}]}
              receivers: [{name: drop}, {name: pager, webhookConfigs: [{url: "http://127.0.0.1:1/"}]}]

            """;

    private static void CommitServers(OperatorWorld world)
    {
        world.Commit("orders.yaml", _ => Servers);
        world.Commit("rules.yaml", _ => Rules("critical"));
        world.Commit("routes.yaml", _ => Routes(dropped: "none"));
    }

    /// <summary>Commits the files to another ref than the tracked branch. No operator may be running.</summary>
    private static string Propose(OperatorWorld world, string reference, params (string Path, string Text)[] files)
    {
        var target = world.Head;
        Array.ForEach(files, file => world.Commit(file.Path, _ => file.Text));
        var head = world.Head;
        using var remote = new LibGit2Sharp.Repository(world.RepositoryUrl);
        remote.Refs.Add(reference, head);
        remote.Refs.UpdateTarget("refs/heads/main", target);
        using var checkout = new LibGit2Sharp.Repository(world.Repository);
        checkout.Reset(LibGit2Sharp.ResetMode.Hard, (LibGit2Sharp.Commit)checkout.Lookup(target));
        return head;
    }

    private static void EnableServers(OperatorConfiguration configuration)
    {
        Assert.SkipUnless(Directory.Exists(Amtool), "amtool is missing. Run make binaries");
        var options = configuration.Modules.Select(module => module.Options?.Values).ToList();
        options.OfType<PrometheusOptions>().Single().Enabled = true;
        options.OfType<AlertmanagerOptions>().Single().Enabled = true;
        options.OfType<AlertmanagerOptions>().Single().Amtool = Amtool;
        configuration.Timing.Resync = TimeSpan.FromSeconds(1);
    }

    private static async Task<IHost> StartOperatorAsync(OperatorWorld world, FakeGitHub forge)
    {
        var host = await world.StartOperatorAsync("operator", configure: configuration =>
        {
            EnableServers(configuration);
            configuration.Repositories[0].PullRequests = new()
            {
                Api = $"{forge.Api}",
                Repository = forge.Repository,
                TokenFile = world.Write("token", forge.AcceptedToken),
                Interval = TimeSpan.FromSeconds(1),
                PassingVerdicts = [new() { Authors = ["bot"], Verdicts = ["safe", "partlyChecked"] }],
            };
        });
        await WaitForServersAsync(host);
        return host;
    }

    private static async Task WaitForServersAsync(IHost host)
    {
        foreach (var domain in (string[])["prometheus", "alertmanager"])
        {
            ClusterReport? FindReport() => OperatorWorld.State(host).Clusters.Find(new(domain, "default", "main"))?.Report;
            await OperatorWorld.UntilAsync(
                () => Task.FromResult(FindReport()?.Phase == ClusterPhase.Converged),
                () => $"{domain} has converged: {FindReport()}"
            );
        }
    }

    /// <returns>The description of the commit status.</returns>
    private static async Task<string> WaitForStatusAsync(FakeGitHub forge, string commit)
    {
        await Eventually.TrueAsync(() => forge.Statuses.Any(status => status.Commit == commit), "a commit status", Token);
        return forge.Statuses.Last(status => status.Commit == commit).Description;
    }

    private static async Task AssertPlanAsync(OperatorWorld world, ExitCode expectedCode, string expectedVerdict, params string[] flags)
    {
        var (code, plan) = await PlanAsync(world, settings: "", flags);
        Assert.Contains(expectedVerdict, $"{plan["verdict"]}");
        Assert.Equal(expectedCode, code);
    }

    private static async Task<(ExitCode Code, JsonNode Plan)> PlanAsync(OperatorWorld world, string settings, string[] flags)
    {
        var commands = new ToyCommands(world);
        var config = commands.Configure(
            settings: $"prometheus: {{enabled: true}}\nalertmanager: {{enabled: true, amtool: {Amtool}}}\n{settings}"
        );
        string[] server = flags.Contains("--server") ? [] : ["--server", LoopbackPorts.RefusingUrl];
        var (code, output, _) = await commands.RunAsync(["plan", "--config", config, "--output=json", .. server, .. flags]);
        return (code, JsonNode.Parse(output)!);
    }
}
