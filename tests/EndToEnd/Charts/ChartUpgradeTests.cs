using System.Collections.Concurrent;
using System.Net;
using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.EndToEnd.Tests.Verdicts;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit.Forges;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.EndToEnd.Tests.Charts;

/// <summary>
/// A bot upgrades the chart of a followed Prometheus, with a real Gitea, registry and API server. The test runs Helm in place of Flux.
/// </summary>
[Tier(Tier.Long)]
public sealed class ChartUpgradeTests
{
    private const string Bot = "renovate";
    private const string Branch = "upgrade-chart";
    private const string Check = "gitops-operator/default/clusters";
    private const string Rollout = "gitops-rollout/default/clusters";
    private const string Pod = "prometheus-main-0";
    private const string ManifestFile = "clusters/prometheus.yaml";
    private const string SourceFile = "apps/monitoring/source.yaml";

    private ChartRegistry _registry = null!;
    private LocalGitea _gitea = null!;
    private SandboxRun _run = null!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Values => $"{{paused: true, version: v{Binaries.Prometheus(Binaries.Newest)}}}";

    private KubernetesEvents Events => new(_run.KubectlAsync);

    [Fact]
    public async Task Helm_upgrade_causes_exactly_the_steps_that_the_comment_predicts()
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        Assert.SkipUnless(GiteaServer.IsInstalled, GiteaServer.Skipped);
        var kubeAssets = RealApiServer.Assets();
        await using var registry = _registry = ChartRegistry.Start();
        await using var gitea = _gitea = await LocalGitea.StartAsync(maxRows: 50, Token);
        await using var run = _run = await StartSandboxAsync(kubeAssets);
        await InstallAsync();
        var podUids = new ConcurrentDictionary<string, bool>();
        await using var podWatch = WatchPods(podUids);
        await Eventually.TrueAsync(() => !podUids.IsEmpty, "the watch has not listed the pod", Token);
        var earlierEvents = await Events.ReadAsync(Token);

        var (number, digest) = await ProposeUpgradeAsync();
        var plannedSteps = await ApproveAsync(number, digest);
        await MergeAsync(number);
        Assert.Single(podUids);
        await RunHelmAsync("upgrade", MonitoringChart.NewVersion);

        await AssertUpgradedAsync();
        Assert.Equal(plannedSteps, await ListExecutedStepsAsync(earlierEvents));
        Assert.Equal(2, podUids.Count);
        Assert.Equal("0", await ReadPodAsync("status.containerStatuses[?(@.name=='prometheus')].restartCount"));
    }

    private async Task InstallAsync()
    {
        await _registry.PushAsync(MonitoringChart.Pack(MonitoringChart.OldVersion), Token);
        await _registry.PushAsync(MonitoringChart.Pack(MonitoringChart.NewVersion), Token);
        await PrometheusAccess.GrantAsync(_run.Environment, Token);
        await ApplyCrdsAsync();
        await RunHelmAsync("install", MonitoringChart.OldVersion);
        await CommitRepositoryAsync();
        _run.Environment.StartOperator();
        await _run.Watchdog.PollAsync("the server", Events.ReadAsync, events => events.Any(entry => entry.HasConverged), Token);

        // The backtest counts the time with data from the first full minute that has a sample.
        var samples = Uri.EscapeDataString("count_over_time(up[5m:1m] offset 6s)");
        await UntilResponseAsync("samples for the backtest", $"query?query={samples}", "\"value\"");
        Assert.Contains(MonitoringChart.DeletedAlert, await QueryAsync("rules"));
    }

    /// <returns>The pull request's number, and the approval that its comment suggests.</returns>
    private async Task<(int Number, string Digest)> ProposeUpgradeAsync()
    {
        const string Title = $"Update {MonitoringChart.Name} to {MonitoringChart.NewVersion}";
        await _run.Clone.BranchAsync(Branch, Token);
        await _run.Clone.ReplaceAsync(SourceFile, $"tag: {MonitoringChart.OldVersion}", $"tag: {MonitoringChart.NewVersion}", Token);
        var head = await _run.Clone.PushAsync(Title, Token);
        var number = await _gitea.OpenPullAsync(Branch, Title, Bot, Token);

        var (state, comment) = await UntilReviewAsync(number, head);
        Assert.Equal("pending", state);
        Assert.Contains($"{MonitoringChart.Name} {MonitoringChart.OldVersion} → {MonitoringChart.NewVersion}", comment);
        Assert.Contains("| spec.retention | 10d | 2d |", comment);
        Assert.Contains($"- restart {Pod}", comment);
        Assert.Matches($@"\| {MonitoringChart.ChangedAlert} \| changed \| <samp>never[^|]*\| <samp>1 time", comment);
        Assert.Contains($"| {MonitoringChart.DeletedAlert} | removed |", comment);

        // The other objects differ only in their version labels.
        Assert.DoesNotMatch("Watchdog|monitoring-general|ServiceMonitor", comment);
        var approval = PrometheusManifests.ApprovalRegex().Match(comment);
        Assert.True(approval.Success, "The comment suggests no approval");
        return (number, approval.Groups[1].Value);
    }

    /// <returns>The steps that both the comment and the <c>plan</c> command predict.</returns>
    private async Task<List<string>> ApproveAsync(int number, string digest)
    {
        await _run.Clone.ReplaceAsync(ManifestFile, "# approval", $"gitops-operator.dev/approve: \"{digest}\"", Token);
        var head = await _run.Clone.PushAsync("Approve the shorter retention", Token);
        var (state, comment) = await UntilReviewAsync(number, head);
        Assert.Equal("success", state);

        var result = await _run.Environment.PlanAsync(["--revision", $"refs/heads/{Branch}", "--output", "json"], Token);
        Assert.True(result.ExitCode == 1, $"plan exited with {result.ExitCode}: {result.Error}{result.Output}");
        var steps = new CommandPlan(result.ExitCode, JsonNode.Parse(result.Output)!).Steps.ToList();
        Assert.Single(steps, $"restart {Pod}");
        Assert.All(steps, step => Assert.Contains(step, comment));
        return steps;
    }

    /// <summary>Helm has not run yet, so neither the comment nor the merge commit may report a success.</summary>
    private async Task MergeAsync(int number)
    {
        var merge = await _gitea.MergeAsync(number, "squash", Token);
        var comment = await PollAsync(
            "the result of the merge",
            () => ReadComment(number),
            text => text.Contains("**Incomplete", StringComparison.Ordinal) || text.Contains("**Done", StringComparison.Ordinal)
        );
        TestContext.Current.TestOutputHelper?.WriteLine($"--- comment after the merge\n{comment}");
        Assert.Contains("left to follow its Helm release", comment);
        Assert.DoesNotContain("**Done", comment);

        var status = await PollAsync("the rollout status", () => ReadStatus(merge, Rollout), item => item.State is not (null or "pending"));
        Assert.True(status.State != "success", $"The merge commit reports a success: {status.Description}");
        Assert.Contains("\"10d\"", await QueryAsync("status/runtimeinfo"));
    }

    private async Task AssertUpgradedAsync()
    {
        await UntilResponseAsync("the shorter retention", "status/runtimeinfo", "\"2d\"");
        await UntilResponseAsync("the predicted alert", "alerts", MonitoringChart.ChangedAlert);
        var groups = JsonNode.Parse(await QueryAsync("rules"))!["data"]!["groups"]!.AsArray();
        var alerts = groups.SelectMany(group => group!["rules"]!.AsArray()).Where(rule => $"{rule!["type"]}" == "alerting");
        var expressions = alerts.Select(rule => $"{rule!["query"]}");
        Assert.Equal([MonitoringChart.NewExpression, "vector(1)"], expressions.Order(StringComparer.Ordinal));
        Assert.Equal("300Mi", await ReadPodAsync("spec.containers[?(@.name=='prometheus')].resources.requests.memory"));
    }

    private async Task<List<string>> ListExecutedStepsAsync(IReadOnlyList<KubernetesEvent> earlierEvents)
    {
        await _run.Watchdog.PollAsync(
            "the end of the rollout",
            token => _run.KubectlAsync(["get", "prometheuses.monitoring.coreos.com/main", "-o", "json"], token),
            json => JsonNode.Parse(json) is { } server && IsConverged(server),
            Token
        );
        var events = await _run.Watchdog.PollAsync(
            "the Events of the steps",
            async token => (await Events.ReadAsync(token)).Except(earlierEvents).ToList(),
            entries => entries is [.., { HasConverged: true }] && entries.Exists(entry => entry.Message == $"restart {Pod}"),
            Token
        );
        TestContext.Current.TestOutputHelper?.WriteLine($"--- events\n{string.Join('\n', events.Select(entry => entry.Message))}");
        var steps = events.Where(entry => entry.IsStep).Select(entry => entry.Message).ToList();

        // Helm changes one rule object at a time, so the server can briefly load a configuration with only some of the changes.
        var reloads = steps.FindAll(step => step.StartsWith("reload ", StringComparison.Ordinal));
        var partialReloads = reloads.FindAll(step => step != reloads[^1]);
        return steps.FindAll(step => !partialReloads.Contains(step));
    }

    private static bool IsConverged(JsonNode server) =>
        (server["status"]?["conditions"]?.AsArray() ?? []).Any(condition =>
            $"{condition!["reason"]}" == "Converged"
            && JsonNode.DeepEquals(condition["observedGeneration"], server["metadata"]!["generation"])
        );

    private async Task<SandboxRun> StartSandboxAsync(string kubeAssets)
    {
        _gitea.AddUser(Bot, canWrite: true);
        var folder = Directory.CreateTempSubdirectory("chart-upgrade-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, SandboxRun.EnvironmentFolderIn(folder), Binaries.Folder, kubeAssets)
        {
            Deploy = Checkout.Deploy,
            Reach = [_registry.Port],
            RepositorySettings = [$"helm: {{locations: [{{url: \"{_registry.Location}\"}}]}}"],
        };
        var run = await SandboxRun.StartAsync(folder, options.WithGitea(_gitea), Token);

        // The new server has only a few samples.
        await File.AppendAllTextAsync(Path.Combine(run.EnvironmentFolder, "operator.yaml"), "\nalertPreview: {history: 10m}\n", Token);
        return run;
    }

    private async Task ApplyCrdsAsync()
    {
        var file = Path.Combine(_run.Folder, "crds.json");
        var crds = new[]
        {
            MonitoringCrds.Of("Prometheus", "prometheuses"),
            MonitoringCrds.Of("PrometheusRule"),
            MonitoringCrds.Of("ServiceMonitor"),
        };
        await File.WriteAllTextAsync(file, string.Join('\n', crds), Token);
        await _run.KubectlAsync(["apply", "--server-side", "-f", file], Token);
        await _run.KubectlAsync(["wait", "--for=condition=Established", "--timeout=5m", "-f", file], Token);
    }

    /// <summary>The operator's path has only the manifest that follows the chart. Flux applies the other folders.</summary>
    private async Task CommitRepositoryAsync()
    {
        var files = new Dictionary<string, string>
        {
            [ManifestFile] = """
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata:
                  name: main
                  annotations:
                    gitops-operator.dev/spec-from: Cluster
                    # approval
                """,
            ["flux/monitoring.yaml"] = """
                apiVersion: kustomize.toolkit.fluxcd.io/v1
                kind: Kustomization
                metadata: {name: monitoring, namespace: flux-system}
                spec:
                  interval: 10m
                  path: ./apps/monitoring
                  prune: true
                  sourceRef: {kind: GitRepository, name: flux-system}
                """,
            ["apps/monitoring/kustomization.yaml"] = "namespace: default\nresources: [source.yaml, release.yaml]",
            [SourceFile] = $$"""
                apiVersion: source.toolkit.fluxcd.io/v1
                kind: OCIRepository
                metadata: {name: {{MonitoringChart.Name}}}
                spec:
                  interval: 1h
                  url: {{_registry.Url}}/{{MonitoringChart.Name}}
                  insecure: true
                  ref:
                    tag: {{MonitoringChart.OldVersion}}
                """,
            ["apps/monitoring/release.yaml"] = $$"""
                apiVersion: helm.toolkit.fluxcd.io/v2
                kind: HelmRelease
                metadata: {name: monitoring}
                spec:
                  interval: 1h
                  chartRef: {kind: OCIRepository, name: {{MonitoringChart.Name}}}
                  values: {{Values}}
                """,
        };
        foreach (var (name, text) in files)
        {
            var path = Path.Combine(_run.Clone.Folder, name);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            await File.WriteAllTextAsync(path, $"{text}\n", Token);
        }

        await _run.Clone.PushAsync("Install the monitoring stack", Token);
    }

    private async Task RunHelmAsync(string command, string version)
    {
        var valuesFile = Path.Combine(_run.Folder, "values.yaml");
        await File.WriteAllTextAsync(valuesFile, Values, Token);
        string[] options = [$"--version={version}", $"--values={valuesFile}", $"--kubeconfig={_run.Environment.Kubeconfig}"];
        await _registry.RunHelmAsync(
            [command, "monitoring", $"{_registry.Url}/{MonitoringChart.Name}", "--namespace=default", .. options],
            Token
        );
    }

    private BackgroundProgram WatchPods(ConcurrentDictionary<string, bool> uids) =>
        BackgroundProgram.Start(
            [
                Binaries.Kubectl,
                "--kubeconfig",
                _run.Environment.Kubeconfig,
                "get",
                "pods",
                "--watch",
                $"--field-selector=metadata.name={Pod}",
                "-o",
                """jsonpath=uid {.metadata.uid}{"\n"}""",
            ],
            Path.Combine(_run.Folder, "pods.log"),
            line => _ = line.StartsWith("uid ", StringComparison.Ordinal) && uids.TryAdd(line, true)
        );

    /// <summary>The operator updates the comment before it sets the status.</summary>
    private async Task<(string State, string Comment)> UntilReviewAsync(int number, string head)
    {
        var status = await PollAsync("the review", () => ReadStatus(head, Check), item => item.State is not null);
        var comment = ReadComment(number);
        TestContext.Current.TestOutputHelper?.WriteLine($"--- comment with the status {status}\n{comment}");
        return (status.State, WebUtility.HtmlDecode(comment).Replace("\\", "", StringComparison.Ordinal));
    }

    private (string Name, string State, string Description) ReadStatus(string commit, string name) =>
        _gitea.ListStatuses(commit).LastOrDefault(status => status.Name == name);

    private string ReadComment(int number) => string.Concat(_gitea.ListOperatorComments(number).Select(comment => $"{comment["body"]}"));

    private Task<T> PollAsync<T>(string expected, Func<T> read, Func<T, bool> holds) =>
        _run.Watchdog.PollAsync(expected, _ => Task.FromResult(read()), holds, Token);

    private Task<string> ReadPodAsync(string field) =>
        _run.KubectlAsync(["get", "pod", Pod, "--ignore-not-found", "-o", $"jsonpath={{.{field}}}"], Token);

    /// <summary>Returns an empty string while the pod restarts.</summary>
    private async Task<string> QueryAsync(string path) =>
        await ReadPodAsync("status.podIP") is { Length: > 0 } address
            ? (
                await _run.Environment.RunAsync(
                    ["curl", "-sf", "--noproxy", "*", "-m", "10", $"http://{address}:9090/api/v1/{path}"],
                    Token
                )
            ).Output
            : "";

    private Task<string> UntilResponseAsync(string expected, string path, string text) =>
        _run.Watchdog.PollAsync(expected, _ => QueryAsync(path), response => response.Contains(text, StringComparison.Ordinal), Token);
}
