using GitOpsOperator.EndToEnd.Tests.Prometheus;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Commits ordinary mistakes to servers that have a single pod.</summary>
[Tier(Tier.Long)]
public sealed class TypoTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static TheoryData<string, string, string> Kinds =>
        new()
        {
            { "EtcdCluster", "main", "main-0-0" },
            { "Valkey", "valkey-main", "valkey-main-0-0" },
            { "Prometheus", "prometheus-main", "prometheus-main-0" },
            { "PrometheusAgent", "prometheusagent-main", "prom-agent-main-0" },
            { "Alertmanager", "alertmanager-main", "alertmanager-main-0" },
        };

    /// <summary>Uses the sandbox's API server, because its kube-apiserver runs without the admission plugin for ServiceAccounts.</summary>
    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Misspelled_name_never_stops_the_only_pod(string kind, string statusName, string pod)
    {
        Assert.SkipWhen(RealApiServer.AssetsIfChosen() is not null, "kube-apiserver does not check ServiceAccounts in the sandbox");
        await using var run = await PrometheusRun.StartAsync(Token);
        var server = new SingleServer(run, statusName, pod);
        var manifest = await server.CreateAsync(kind);

        foreach (var (typo, misspelled) in NamingManifests.Misspell(manifest))
        {
            await server.AssertBlockedAsync(misspelled, typo);
            await server.ConvergeAsync(manifest);
        }
    }

    /// <summary>Also covers PriorityClasses, which only kube-apiserver serves.</summary>
    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Server_with_a_pending_typo_survives_an_eviction(string kind, string statusName, string pod)
    {
        await using var run = await PrometheusRun.StartOnRealServerAsync(Token);
        var server = new SingleServer(run, statusName, pod);
        var manifest = await server.CreateAsync(kind);
        await server.AssertBlockedAsync($"{manifest}  priorityClassName: hihg\n", "hihg");

        var (image, wrongImage) = NamingManifests.Misspell(manifest).First();
        await server.AssertBlockedAsync(wrongImage, image);
        await run.KubectlAsync(["delete", "pod", pod], Token);
        await server.WaitForNewPodAsync();
        await server.ConvergeAsync(manifest);
        Assert.Equal($"pod/{pod}", (await run.KubectlAsync(["get", "pods", "-o", "name"], Token)).Trim());
    }

    [Fact]
    public async Task Blocked_restart_continues_when_its_cause_disappears()
    {
        await using var run = await PrometheusRun.StartOnRealServerAsync(Token);
        var server = new SingleServer(run, "prometheus-main", "prometheus-main-0");
        var version = Binaries.Prometheus(Binaries.Newest);
        string With(string field) =>
            PrometheusManifests.WritePrometheus(version, more: $"  resources: {{limits: {{memory: 1Gi}}}}\n  {field}");
        await server.ConvergeAsync(With(""));

        await server.AssertBlockedAsync(With($"image: quay.io/prometheus/prometheus:v{version}3"), $"prometheus:v{version}3");
        await server.AssertBlockedAsync(With("additionalArgs: [{name: query.timeout, value: 5min}]"), "invalid command-line arguments");
        const string Claim = "{storageClassName: fsat, accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}";
        await server.AssertBlockedAsync(
            With($"volumes: [{{name: a, ephemeral: {{volumeClaimTemplate: {{spec: {Claim}}}}}}}]"),
            "StorageClass fsat"
        );
        await run.ApplyAsync(
            "apiVersion: v1\nkind: LimitRange\nmetadata: {name: small}\nspec: {limits: [{type: Container, max: {memory: 512Mi}}]}",
            Token
        );
        await server.AssertBlockedAsync(With("retention: 20d"), "maximum memory usage");
        await server.ConvergeAsync(With(""));
        await run.KubectlAsync(["delete", "limitrange", "small"], Token);

        await server.AssertBlockedAsync(
            With("secrets: [prometheus-main-token]\n  additionalArgs: [{name: query.timeout, value: 5m}]"),
            "Secret prometheus-main-token"
        );
        await run.KubectlAsync(["create", "secret", "generic", "prometheus-main-token"], Token);
        await server.WaitForNewPodAsync();
    }

    [Fact]
    public async Task Invalid_flag_value_or_node_label_never_stops_the_only_Alertmanager()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        var server = new SingleServer(run, "alertmanager-main", "alertmanager-main-0");
        var manifest = await server.CreateAsync("Alertmanager");

        await server.AssertBlockedAsync($"{manifest}  enableFeatures: [no-such-feature]\n", "no-such-feature");
        await server.AssertBlockedAsync($"{manifest}  additionalArgs: [{{name: alerts.gc-interval, value: '90'}}]\n", "missing unit");
        await server.AssertBlockedAsync(manifest.Replace("known-value", "wrong-value", StringComparison.Ordinal), "wrong-value");

        await run.CommitAsync("main.yaml", $"{manifest}  additionalArgs: [{{name: alerts.gc-interval, value: 90s}}]\n", Token);
        await server.WaitForNewPodAsync();
    }

    /// <summary>Every wait fails as soon as the pod has been replaced unexpectedly.</summary>
    private sealed class SingleServer(PrometheusRun run, string statusName, string pod)
    {
        private const string PodState =
            "jsonpath={.metadata.uid} {.metadata.deletionTimestamp} {.status.conditions[?(@.type=='Ready')].status}";

        private string? _servingPod;

        public async Task<string> CreateAsync(string kind)
        {
            await run.KubectlAsync(["label", "nodes", "--all", NamingManifests.NodeLabel], Token);
            await run.ApplyAsync(NamingManifests.Objects, Token);
            var manifest = NamingManifests.Create(kind);
            await ConvergeAsync(manifest);
            return manifest;
        }

        public async Task ConvergeAsync(string manifest)
        {
            await CommitAsync(manifest, "convergence", status => status.Phase == "Converged");
            if (_servingPod is null)
            {
                await WaitForNewPodAsync();
            }
        }

        /// <summary>A missing node label is only a wait at first, because an autoscaler may add the node.</summary>
        public Task AssertBlockedAsync(string manifest, string cause) =>
            CommitAsync(manifest, $"a blocker for {cause}", status =>
                (status.Blocked?.Reason ?? FindWaitForNode(status))?.Contains(cause, StringComparison.Ordinal) == true
            );

        public async Task WaitForNewPodAsync() =>
            _servingPod = await run.Watchdog.PollAsync(
                "a new ready pod",
                _ => ReadPodAsync(),
                state => state != _servingPod && state.EndsWith("  True", StringComparison.Ordinal),
                Token
            );

        private static string? FindWaitForNode(StatusFile status) =>
            status
                .Conditions.Select(condition => condition.Message)
                .Append(status.CurrentStep ?? "")
                .FirstOrDefault(message => message.Contains("the new pod cannot be scheduled", StringComparison.Ordinal));

        private async Task CommitAsync(string manifest, string expected, Func<StatusFile, bool> holds)
        {
            var commit = await run.CommitAsync("main.yaml", manifest, Token);
            bool IsOver(StatusFile status) =>
                status.Revision == commit && (holds(status) || (_servingPod is not null && !status.Members.Any(member => member.Healthy)));
            var yaml = await run.UntilFileAsync(
                $"status/default/{statusName}.yaml",
                expected,
                text => text.Length > 0 && IsOver(StatusFile.Parse(text)),
                Token
            );
            var state = await ReadPodAsync();
            Assert.True(
                holds(StatusFile.Parse(yaml)) && state == (_servingPod ?? state),
                $"{pod} stopped serving before {expected}:\n{yaml}"
            );
        }

        private async Task<string> ReadPodAsync() =>
            (await run.KubectlAsync(["get", "pod", pod, "--ignore-not-found", "-o", PodState], Token)).Trim();
    }
}
