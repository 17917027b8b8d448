using System.Text;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

public sealed class PrometheusTests
{
    private static string Newer => Binaries.Prometheus(Binaries.Newer);

    private static string Newest => Binaries.Prometheus(Binaries.Newest);

    // Debian's build of Prometheus 2.42 lacks Kubernetes service discovery. MonitoringStoryTests covers the newest release.
    [Fact]
    public async Task Prometheus_2_discovers_targets_and_loads_a_rule_and_a_monitor_without_a_restart()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("orders.yaml", EtcdManifest, cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Newer), cancellationToken);
        await run.CommitAsync("monitor.yaml", EtcdMonitor, cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);
        await run.UntilAsync(
            "etcd member scraped",
            async token => (await run.UpAsync("prometheus-main-0", "podMonitor/default/orders/0", token)).Count == 1,
            cancellationToken
        );
        var uid = await Uid();

        await run.CommitAsync("rule.yaml", Rule("leader", "max(etcd_server_has_leader)"), cancellationToken);
        await run.CommitAsync("itself.yaml", OwnMonitor, cancellationToken);
        await run.UntilAsync("rule at work", async token => (await Groups(token)).Contains("leader"), cancellationToken);
        await run.UntilAsync(
            "Prometheus scraped by itself",
            async token => (await run.UpAsync("prometheus-main-0", "serviceMonitor/default/itself/0", token)).Count == 1,
            cancellationToken
        );
        await run.UntilAsync(
            "a value of the rule",
            async token =>
                (await run.QueryAsync("prometheus-main-0", "/api/v1/query?query=test:leader", token)).GetProperty("result").GetArrayLength()
                == 1,
            cancellationToken
        );
        await run.ConvergedAsync(1, cancellationToken);
        Assert.Equal(uid, await Uid());

        async Task<string> Uid() =>
            await run.KubectlAsync(["get", "pod", "prometheus-main-0", "-o", "jsonpath={.metadata.uid}"], cancellationToken);

        async Task<IReadOnlyList<string>> Groups(CancellationToken cancellationToken) =>
            [
                .. (await run.QueryAsync("prometheus-main-0", "/api/v1/rules", cancellationToken))
                    .GetProperty("groups")
                    .EnumerateArray()
                    .Select(group => group.GetProperty("name").GetString()!),
            ];
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Invalid_rule_is_skipped_alone_and_a_rejected_reload_is_rolled_back()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Newest), cancellationToken);
        await run.CommitAsync("good.yaml", Rule("good", "vector(1)"), cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);

        await run.CommitAsync("bad.yaml", Rule("bad", "sum("), cancellationToken);
        await run.CommitAsync("more.yaml", Rule("more", "vector(2)"), cancellationToken);
        var status = await run.UntilStatusAsync(
            "a finding on bad.yaml",
            text =>
                text.Contains("PrometheusRule default/bad is skipped", StringComparison.Ordinal)
                && text.Contains("phase: Converged", StringComparison.Ordinal)
                && text.Contains("2 rule groups", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Contains("bad.yaml", status, StringComparison.Ordinal);
        await run.CommitAsync("bad.yaml", null, cancellationToken);

        // Validation cannot detect that this path is not writable. Prometheus fails during the reload, after it has applied the new
        // targets.
        await run.CommitAsync("main.yaml", WritePrometheus(Newest, more: "  queryLogFile: /proc/query.log"), cancellationToken);
        await run.UntilStatusAsync(
            "the refusal",
            text =>
                text.Contains("configuration-rejected", StringComparison.Ordinal)
                && text.Contains("runs the published configuration", StringComparison.Ordinal),
            cancellationToken
        );
        var running = (await run.QueryAsync("prometheus-main-0", "/api/v1/status/config", cancellationToken))
            .GetProperty("yaml")
            .GetString()!;
        Assert.DoesNotContain("/proc/query.log", running, StringComparison.Ordinal);

        await run.CommitAsync("main.yaml", WritePrometheus(Newest), cancellationToken);
        await run.CommitAsync("itself.yaml", OwnMonitor, cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);
        await run.UntilAsync(
            "Prometheus scraped by itself",
            async token => (await run.UpAsync("prometheus-main-0", "serviceMonitor/default/itself/0", token)).Count == 1,
            cancellationToken
        );
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Invalid_initial_configuration_is_reported_and_recovers_after_a_fix()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Newest, more: "  queryLogFile: /proc/query.log"), cancellationToken);
        var status = await run.UntilStatusAsync(
            "the refusal",
            text => text.Contains("refused-by-prometheus", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Contains("/proc/query.log", status, StringComparison.Ordinal);

        await run.CommitAsync("main.yaml", WritePrometheus(Newest), cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Successful_reload_is_not_confirmed_while_the_pod_still_has_the_old_files()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken, TimeSpan.FromSeconds(30));
        await run.CommitAsync("main.yaml", WritePrometheus(Newest), cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);

        await run.CommitAsync("good.yaml", Rule("good", "vector(1)"), cancellationToken);
        var waiting = await run.UntilStatusAsync(
            "the old file",
            text => text.Contains("has not delivered the new files", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Contains("reason: NotYet", waiting, StringComparison.Ordinal);
        Assert.Contains("runs an older configuration", waiting, StringComparison.Ordinal);
        await run.UntilStatusAsync(
            "the rule confirmed",
            text => text.Contains("phase: Converged", StringComparison.Ordinal) && text.Contains("1 rule group", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Contains(run.Heard, line =>
            line.Contains("not complete yet: the replica reloaded, but the kubelet has not delivered", StringComparison.Ordinal)
        );
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Version_upgrade_restarts_two_replicas_one_at_a_time()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Newer, replicas: 2), cancellationToken);
        await run.CommitAsync("itself.yaml", OwnMonitor, cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);

        await run.CommitAsync("main.yaml", WritePrometheus(Newest, replicas: 2), cancellationToken);
        await run.UntilStatusAsync(
            $"two replicas of {Newest}",
            text => text.Contains("phase: Converged", StringComparison.Ordinal) && text.Split($"version: {Newest}").Length == 3,
            cancellationToken
        );
        var restarts = run
            .Heard.Select(line => line[(line.LastIndexOf(": ", StringComparison.Ordinal) + 2)..])
            .Where(line =>
                line.StartsWith("restart ", StringComparison.Ordinal) || line.Contains("to start serving before", StringComparison.Ordinal)
            )
            .Select(line => line.Split(' ')[0])
            .ToList();
        Assert.Equal(2, restarts.Count(word => word == "restart"));
        Assert.Contains(run.Heard, line =>
            line.Contains(
                "waiting for the other replicas in prometheus-main to start serving before restarting prometheus-main-0",
                StringComparison.Ordinal
            )
        );
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Shorter_retention_is_applied_only_after_a_matching_approval()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Newest, more: "  retention: 15d"), cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);
        var uid = await run.KubectlAsync(["get", "pod", "prometheus-main-0", "-o", "jsonpath={.metadata.uid}"], cancellationToken);

        await run.CommitAsync("main.yaml", WritePrometheus(Newest, more: "  retention: 5d"), cancellationToken);
        var held = await run.UntilStatusAsync(
            "the question",
            text => text.Contains("needs-approval", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Contains("retention from 15d to 5d deletes", held, StringComparison.Ordinal);
        var digest = ApprovalRegex().Match(held).Groups[1].Value;

        await run.CommitAsync(
            "main.yaml",
            WritePrometheus(Newest, more: "  retention: 5d")
                .Replace(
                    "name: main",
                    "name: main\n  annotations: {gitops-operator.dev/approve: \"0000000000000000\"}",
                    StringComparison.Ordinal
                ),
            cancellationToken
        );
        await run.UntilStatusAsync(
            "the stale approval",
            text => text.Contains("(0000000000000000) is for a different change", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Equal(uid, await run.KubectlAsync(["get", "pod", "prometheus-main-0", "-o", "jsonpath={.metadata.uid}"], cancellationToken));

        await run.CommitAsync(
            "main.yaml",
            WritePrometheus(Newest, more: "  retention: 5d")
                .Replace(
                    "name: main",
                    $"name: main\n  annotations: {{gitops-operator.dev/approve: \"{digest}\"}}",
                    StringComparison.Ordinal
                ),
            cancellationToken
        );
        await run.UntilStatusAsync(
            "the approval taken and carried out",
            text => text.Contains("phase: Converged", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Equal(
            "5d",
            (await run.QueryAsync("prometheus-main-0", "/api/v1/status/runtimeinfo", cancellationToken))
                .GetProperty("storageRetention")
                .GetString()
        );
        Assert.Contains(run.Heard, line => line.Contains($"record approval {digest}", StringComparison.Ordinal));
        Assert.Contains(run.Heard, line => line.Contains("mark the approval as used", StringComparison.Ordinal));
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Volumes_expand_without_a_restart_and_shrinking_is_rejected()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Newest, replicas: 2), cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);
        var pods = await PodsAsync();
        var claims = await ClaimsAsync("{.metadata.uid}");

        await run.CommitAsync(
            "main.yaml",
            WritePrometheus(Newest, replicas: 2).Replace("storage: 1Gi", "storage: 2Gi", StringComparison.Ordinal),
            cancellationToken
        );
        await run.UntilAsync(
            "larger volumes",
            async token => await ClaimsAsync("{.status.capacity.storage}") == "2Gi 2Gi ",
            cancellationToken
        );
        await run.UntilAsync(
            "a StatefulSet recreated",
            async token =>
                await run.KubectlAsync(
                    [
                        "get",
                        "statefulset",
                        "prometheus-main",
                        "--ignore-not-found",
                        "-o",
                        "jsonpath={.spec.volumeClaimTemplates[0].spec.resources.requests.storage} {.status.readyReplicas}",
                    ],
                    token
                ) == "2Gi 2",
            cancellationToken
        );
        await run.ConvergedAsync(2, cancellationToken);
        Assert.Equal(pods, await PodsAsync());
        Assert.Equal(claims, await ClaimsAsync("{.metadata.uid}"));

        await run.CommitAsync("main.yaml", WritePrometheus(Newest, replicas: 2), cancellationToken);
        await run.UntilStatusAsync(
            "the refusal",
            text =>
                text.Contains("storage-change", StringComparison.Ordinal)
                && text.Contains("cannot shrink volumes", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Equal(pods, await PodsAsync());

        Task<string> PodsAsync() =>
            run.KubectlAsync(
                [
                    "get",
                    "pods",
                    "-l",
                    "prometheus=main",
                    "-o",
                    "jsonpath={range .items[*]}{.metadata.uid} {.status.containerStatuses[0].restartCount}{\"\\n\"}{end}",
                ],
                cancellationToken
            );

        Task<string> ClaimsAsync(string field) =>
            run.KubectlAsync(
                ["get", "persistentvolumeclaims", "-l", "prometheus=main", "-o", $"jsonpath={{range .items[*]}}{field} {{end}}"],
                cancellationToken
            );
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Manual_changes_are_reverted_and_reported_without_exposing_secrets()
    {
        const string Report = "drift/default/prometheus-main.yaml";
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(Newest), cancellationToken);
        await run.CommitAsync("good.yaml", Rule("good", "vector(1)"), cancellationToken);
        await run.ConvergedAsync(1, cancellationToken);
        var uid = await run.KubectlAsync(["get", "pod", "prometheus-main-0", "-o", "jsonpath={.metadata.uid}"], cancellationToken);
        var written = await ConfigurationAsync();

        await run.KubectlAsync(["scale", "statefulset", "prometheus-main", "--replicas=3"], cancellationToken);
        await run.UntilFileAsync(
            Report,
            "the replicas, and by whom",
            text => Has(text, "object: StatefulSet/prometheus-main", "path: spec.replicas", "manager: kubectl"),
            cancellationToken
        );
        await run.KubectlAsync(
            ["patch", "secret", "prometheus-main", "--type=merge", "--patch", """{"stringData":{"prometheus.yaml":"# hunter2"}}"""],
            cancellationToken
        );
        await run.UntilFileAsync(
            Report,
            "the Secret, and by whom",
            text => Has(text, "object: Secret/prometheus-main", "path: data", "manager: kubectl"),
            cancellationToken
        );
        await run.KubectlAsync(["label", "statefulset", "prometheus-main", "app.kubernetes.io/managed-by-"], cancellationToken);
        await run.KubectlAsync(["delete", "configmap", "prometheus-main-rulefiles-0"], cancellationToken);
        var repairedReport = await run.UntilFileAsync(
            Report,
            "all cured",
            text =>
                Has(text, "ConfigMap/prometheus-main-rulefiles-0", "managed-by")
                && !text.Contains("when: ", StringComparison.Ordinal)
                && text.Split("curedAt: ").Length >= 5,
            cancellationToken
        );
        await run.ConvergedAsync(1, cancellationToken);

        Assert.DoesNotContain("hunter2", repairedReport, StringComparison.Ordinal);
        Assert.DoesNotContain("aHVudGVyMg", repairedReport, StringComparison.Ordinal);
        var restored = await ConfigurationAsync();
        Assert.Equal(written, restored.Where(line => !IsGeneration(line)));
        // The generation marker makes every replica reload the file, whether or not the replica had loaded the manual edit.
        Assert.Single(restored, IsGeneration);
        Assert.Contains("good", await Data("configmap/prometheus-main-rulefiles-0"), StringComparison.Ordinal);
        Assert.Equal(
            "1",
            await run.KubectlAsync(["get", "statefulset", "prometheus-main", "-o", "jsonpath={.spec.replicas}"], cancellationToken)
        );
        Assert.Equal(uid, await run.KubectlAsync(["get", "pod", "prometheus-main-0", "-o", "jsonpath={.metadata.uid}"], cancellationToken));

        Task<string> Data(string resource) => run.KubectlAsync(["get", resource, "-o", "jsonpath={.data}"], cancellationToken);

        async Task<string[]> ConfigurationAsync()
        {
            string[] arguments = ["get", "secret", "prometheus-main", "-o", @"jsonpath={.data.prometheus\.yaml}"];
            return Encoding.UTF8.GetString(Convert.FromBase64String(await run.KubectlAsync(arguments, cancellationToken))).Split('\n');
        }

        static bool IsGeneration(string line) => line.Contains("gitops-operator-generation-", StringComparison.Ordinal);

        static bool Has(string text, params string[] words) => words.All(word => text.Contains(word, StringComparison.Ordinal));
    }
}
