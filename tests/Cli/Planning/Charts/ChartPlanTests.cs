using GitOpsOperator.Domains.Prometheus;
using GitOpsOperator.OperatorKit.Deploy;
using GitOpsOperator.Specs.Processes;
using GitOpsOperator.TestKit.Charts;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.OperatorKit.Charts.ReleaseCheckout;

namespace GitOpsOperator.Cli.Tests.Planning.Charts;

/// <summary>Plans changes to the chart of a followed Prometheus, which has no replicas and therefore converges without a kubelet.</summary>
[Tier(Tier.Long)]
public sealed class ChartPlanTests : IAsyncLifetime
{
    private const string Follower = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: default, annotations: {gitops-operator.dev/spec-from: Cluster}}
        """;

    private const string Stack = """
        {{- if not .Values.removed }}
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, annotations: {meta.helm.sh/release-name: stack}}
        spec:
          paused: true
          replicas: 0
          ruleSelector: {matchLabels: {use: "yes"}}
          evaluationInterval: {{ .Values.interval | default "30s" }}
          externalLabels: {site: {{ .Values.site | default "none" }}}
          additionalAlertRelabelConfigs: {name: {{ .Values.secret | default "relabel" }}, key: rules}
        {{- end }}
        ---
        apiVersion: v1
        kind: Secret
        metadata: {name: relabel}
        stringData: {rules: "- {action: labeldrop, regex: {{ .Values.drop | default "a" }} }"}
        """;

    private const string Rule = """
        {{- if not .Values.removed }}
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata:
          name: {{ .Release.Name }}
          labels: {use: {{ .Values.use | default "yes" | quote }}, version: {{ .Values.label | default "a" }}}
          annotations: {meta.helm.sh/release-name: {{ .Release.Name }}}
        spec:
          groups:
            - name: g
              rules: [{alert: Down, for: {{ .Values.for | default "1m" }}, expr: {{ .Values.expr | default "up == 0" | quote }}}]
        {{- end }}
        {{- if .Values.broken }}{{ fail "broken on purpose" }}{{ end }}
        """;

    private OperatorWorld _world = null!;
    private ChartRepositoryServer _server = null!;

    /// <summary>A manifest that each proposed commit adds next to its release.</summary>
    private string _addedManifest = "";

    /// <summary>Keeps the charts of the tests out of the user's cache.</summary>
    static ChartPlanTests() => Environment.SetEnvironmentVariable("XDG_CACHE_HOME", Directory.CreateTempSubdirectory("charts-").FullName);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        RequireHelm();
        _world = await OperatorWorld.StartAsync();
        _server = await ChartRepositoryServer.StartAsync();
        await ApplyAsync($"{MonitoringCrds.Of("Prometheus", "prometheuses")}");
        await ApplyAsync($"{MonitoringCrds.Of("PrometheusRule")}");
        await InstallAsync("stack", Stack, "site=from-secret");
        await InstallAsync("app", Rule, "");
        _world.Commit("orders.yaml", _ => "");
        _world.Commit("servers/main.yaml", _ => Follower);
        _world.Commit("flux/source.yaml", _ => DefineSource(_server));
        _world.Commit("flux/stack.yaml", _ => Define("stack", ""));
        _world.Commit("flux/app.yaml", _ => Define("app", ""));
        var host = await _world.StartOperatorAsync("operator", configure: configuration =>
        {
            var options = configuration.Modules.Select(module => module.Options?.Values).OfType<PrometheusOptions>().Single();
            (options.Enabled, options.ObjectsFromCluster) = (true, true);
        });
        ClusterReport? FindReport() => OperatorWorld.State(host).Clusters.Find("platform", new("prometheus", "default", "main"));
        await OperatorWorld.UntilAsync(
            () => Task.FromResult(FindReport()?.Phase == ClusterPhase.Converged),
            () => $"converged: {FindReport()}"
        );
    }

    public async ValueTask DisposeAsync()
    {
        await (_world?.DisposeAsync() ?? default);
        await (_server?.DisposeAsync() ?? default);
    }

    [Fact]
    public async Task Without_opt_in_only_the_release_of_a_followed_server_is_unknown()
    {
        await ExpectAsync("stack", "interval: 1m", 2, ["Unknown", "supplies objects of this server", "helm.locations"], isEnabled: false);
        await ExpectAsync("app", "expr: up == 2", 0, ["1 Helm release not planned"], isEnabled: false);
        await ExpectAsync("stack", "interval: 1m", 0, ["⚠️", "not planned: --documents-only"], "--documents-only");
        Assert.Empty(_server.Requests);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Plan_shows_the_changes_of_the_spec_and_keeps_values_that_are_not_in_Git()
    {
        var plan = await ExpectAsync("stack", "interval: 1m", 1, ["spec.evaluationInterval 30s → 1m", "Partly checked", "Secret site"]);
        Assert.DoesNotContain("value-not-in-git", plan);

        plan = await ExpectAsync("stack", "drop: other", 1, ["Secret default/relabel data"]);
        Assert.DoesNotContain("labeldrop, regex", plan);

        await ExpectAsync("stack", "interval: soon", 4, ["Invalid", "evaluationInterval"]);
        await ExpectAsync("stack", "removed: true", 4, ["no longer renders Prometheus default/main"]);
    }

    [Fact]
    public async Task Field_whose_live_value_differs_from_the_chart_is_unknown_only_if_it_changes()
    {
        await InstallAsync("stack", Stack, "site=from-secret,interval=45s");

        await ExpectAsync("stack", "interval: 1m", 2, ["Unknown", "changes spec.evaluationInterval, whose live value differs"]);
        await ExpectAsync("stack", "unused: 1", 0, ["Partly checked", "spec.evaluationInterval of Prometheus default/main"]);
        var plan = await PlanAsync("stack", "interval: 45s", isEnabled: true);
        Assert.True(plan.Code is 0 or 1, plan.Text);
    }

    [Fact]
    public async Task Rules_of_an_application_count_only_if_the_server_selects_them()
    {
        await ExpectAsync("app", "expr: up == 2", 1, ["+    expr: up == 2", "Alert preview", "Down"]);
        await ExpectAsync("app", "removed: true", 1, ["PrometheusRule default/app spec (installed) → (none)", "| Down | removed"]);
        await ExpectAsync("app", "use: 'no'", 1, ["| Down | removed", "no server of this repository selects"]);
        await ExpectAsync("new", "use: 'no'", 0, ["⚠️", "no server of this repository selects PrometheusRule default/new"]);
        await ExpectAsync("app", "}\nupgrade: {preserveValues: true}\nunused: {", 0, ["Partly checked", "preserveValues"]);
        await ExpectAsync("app", "}\nvaluesFrom: [{kind: Secret, name: token}]\nunused: {", 0, ["Partly checked", "Secret token"]);
        _addedManifest = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: extra, namespace: default}";
        await ExpectAsync("app", "}\nvaluesFrom: [{kind: ConfigMap, name: extra}]\nunused: {", 2, ["Unknown", "Correct valuesKey"]);
        await ExpectAsync("app", "for: soon", 4, ["Refused"]);
        await ExpectAsync("app", "label: b", 0, ["No clusters are affected"]);
        await ExpectAsync("app", "broken: true", 2, ["Unknown", "broken on purpose"]);
        await ExpectAsync("new", "broken: true", 0, ["1 Helm release not planned", "broken on purpose"]);
    }

    [Fact]
    public async Task Plan_of_a_release_uses_the_other_objects_of_the_same_change()
    {
        var withoutSecret = await PlanAsync("stack", "secret: extra", isEnabled: true);
        Assert.True(withoutSecret.Code > 1, withoutSecret.Text);

        _addedManifest = "apiVersion: v1\nkind: Secret\nmetadata: {name: extra, namespace: default}\nstringData: {rules: '[]'}";
        await ExpectAsync("stack", "secret: extra", 1, ["additionalAlertRelabelConfigs.name"]);
    }

    [Fact]
    public async Task Folder_plan_renders_the_releases_that_the_checkout_changes()
    {
        await File.WriteAllTextAsync(Path.Combine(_world.Repository, "flux/app.yaml"), Define("app", "expr: up == 2"), Token);

        var (code, plan) = await RunAsync(isEnabled: true, Path.Combine(_world.Repository, "servers"));

        Assert.True(code == 1, plan);
        Assert.Contains("+    expr: up == 2", plan);
    }

    private static string Define(string name, string values)
    {
        var secret = name == "stack" ? "valuesFrom: [{kind: Secret, name: site, targetPath: site}]\n" : "";
        return Release(name: name, chart: name == "new" ? "app" : name, more: $"{secret}values: {{{values}}}")
            .Replace("namespace: shop", "namespace: default");
    }

    private async Task InstallAsync(string name, string template, string values)
    {
        var files = new Dictionary<string, string> { ["templates/all.yaml"] = template };
        var archive = Path.Combine(_world.Folder, $"{name}.tgz");
        if (!File.Exists(archive))
        {
            await File.WriteAllBytesAsync(archive, _server.Add(name, "1.0.0", files), Token);
        }

        var exit = await ChildProcess.RunAsync(new("helm", ["template", name, archive, $"--set={values}"]), Token);
        Assert.True(exit.ExitCode == 0, exit.Errors);
        await ApplyAsync(exit.Output);
    }

    private Task<string> ApplyAsync(string objects) =>
        Kubectl.RunAsync(Token, "--kubeconfig", _world.Kubeconfig, "apply", "--server-side", "-f", _world.Write("live.yaml", objects));

    private async Task<string> ExpectAsync(string name, string values, int code, string[] texts, string? flag = null, bool isEnabled = true)
    {
        var plan = await PlanAsync(name, values, isEnabled, flag is null ? [] : [flag]);
        Assert.True(plan.Code == code && texts.All(text => plan.Text.Contains(text, StringComparison.Ordinal)), $"{values}: {plan}");
        return plan.Text;
    }

    private async Task<(int Code, string Text)> PlanAsync(string name, string values, bool isEnabled, params string[] flags)
    {
        var clone = Path.Combine(_world.Folder, $"{Guid.NewGuid()}");
        using var repository = new LibGit2Sharp.Repository(
            LibGit2Sharp.Repository.Clone(_world.RepositoryUrl, clone, new() { BranchName = "main" })
        );
        await File.WriteAllTextAsync(Path.Combine(clone, $"flux/{name}.yaml"), Define(name, values), Token);
        await File.WriteAllTextAsync(Path.Combine(clone, "flux/added.yaml"), _addedManifest, Token);
        LibGit2Sharp.Commands.Stage(repository, "*");
        var author = new LibGit2Sharp.Signature("bot", "bot@example.com", DateTimeOffset.UnixEpoch);
        repository.Commit("Change", author, author, new());
        repository.Network.Push(repository.Network.Remotes["origin"], "+refs/heads/main:refs/heads/change");
        var (code, text) = await RunAsync(isEnabled, ["--revision", "refs/heads/change", "--output", "markdown", .. flags]);
        return (code, text.Replace("\\", ""));
    }

    private async Task<(int Code, string Text)> RunAsync(bool isEnabled, params string[] flags)
    {
        var helm = isEnabled ? $", helm: {{locations: [{{url: '{_server.Url}'}}]}}" : "";
        var config = _world.Write(
            "config.yaml",
            $"kubeconfig: {_world.Kubeconfig}\nprometheus: {{enabled: true, objectsFromCluster: true}}\n"
                + $"repositories: [{{name: platform, url: {_world.RepositoryUrl}, path: servers, writeBack: false{helm}}}]\n"
        );
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync(
            ["plan", "--config", config, "--operator", "default/default", "--server", LoopbackPorts.RefusingUrl, .. flags],
            Modules.Create,
            new() { Output = output, Error = output }
        );
        return (code, output.ToString());
    }
}
