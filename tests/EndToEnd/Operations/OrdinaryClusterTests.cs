using GitOpsOperator.Drift.Owners;
using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.EndToEnd.Tests.Prometheus;
using k8s;
using k8s.Models;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Runs every kind on a real kube-apiserver, next to the tools that ordinary Kubernetes clusters have.</summary>
public sealed class OrdinaryClusterTests
{
    private const string RestoredKinds = "secrets,configmaps,services,networkpolicies,poddisruptionbudgets,statefulsets,daemonsets";

    private static readonly string[] StatusNames =
    [
        "orders",
        "valkey-carts",
        "prometheus-main",
        "alertmanager-main",
        "prometheusagent-edge",
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Webhook_eviction_rollout_restart_and_restore_cause_no_restart_and_no_drift()
    {
        await using var webhook = new RewritingWebhook();
        await using var run = await StartAsync(webhook);
        await webhook.StartAsync(run, Token);
        await PrometheusAccess.GrantAsync(run.Environment, Token);
        run.Environment.StartOperator();
        await CommitAsync(run, limits: "memory: 1Gi, cpu: 2");
        var pods = await ListPodsAsync(run);
        Assert.All(pods, pod => Assert.StartsWith(RewritingWebhook.Mirror, pod.Spec.Containers[0].Image, StringComparison.Ordinal));
        Assert.All(pods, pod => Assert.Equal(RewritingWebhook.Cpu, $"{pod.Spec.Containers[0].Resources.Requests["cpu"]}"));

        await EvictOnePodOfEachKindAsync(run, pods);
        await WaitUntilCheckedAsync(run, pods.Count);

        // A new operator process has not seen the pods' templates, and must read their ControllerRevisions.
        await run.Environment.KillOperatorAsync();
        await KubectlAsync(run, "rollout", "restart", "statefulsets,daemonsets");
        run.Environment.StartOperator();
        await WaitForTextAsync(run, "drift", "restartedAt");
        await WaitUntilCheckedAsync(run, pods.Count);

        await run.Environment.KillOperatorAsync();
        await RestoreAsync(run);
        run.Environment.StartOperator();
        string[] managers = ["get", "statefulsets,daemonsets,services", "-o", "jsonpath={.items[*].metadata.managedFields[*].manager}"];
        await run.Watchdog.UntilAsync(
            "the operator owns the restored objects",
            async _ => !(await KubectlAsync(run, managers)).Contains("backup", StringComparison.Ordinal),
            Token
        );
        await WaitUntilCheckedAsync(run, pods.Count);
        Assert.Empty(ListDeletedByOperator(run).Intersect(pods.Select(pod => pod.Name())));

        await CommitAsync(run, limits: "memory: 1Gi");
        Assert.All(await ListPodsAsync(run), pod => Assert.Equal(["memory"], pod.Spec.Containers[0].Resources.Limits.Keys));
        Assert.Empty(
            pods.Select(pod => pod.Name()).Where(name => name.EndsWith("-0", StringComparison.Ordinal)).Except(ListDeletedByOperator(run))
        );

        // When the run ends, it searches the whole history of the status branch for drift.
        run.MayHaveDrift = false;
    }

    private static async Task<SandboxRun> StartAsync(RewritingWebhook webhook)
    {
        await SandboxSupport.SkipUnlessAvailableAsync();
        Assert.SkipUnless(Directory.Exists(Path.Combine(Binaries.Folder, "valkey-server")), "Valkey is missing. Run make binaries");
        var assets = RealApiServer.Assets();
        var folder = Directory.CreateTempSubdirectory("ordinary-").FullName;
        var options = new EnvironmentOptions(DemoPrograms.Beside, SandboxRun.EnvironmentFolderIn(folder), Binaries.Folder, assets)
        {
            Deploy = Checkout.Deploy,
            Reach = [webhook.Port],
        };
        return await SandboxRun.StartAsync(folder, options, Token);
    }

    private static async Task CommitAsync(SandboxRun run, string limits)
    {
        const string Volume = "storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";
        var resources = $"  resources: {{requests: {{cpu: 10m, memory: 64Mi}}, limits: {{{limits}}}}}";
        string[] manifests =
        [
            WriteManifest("EtcdCluster", "orders", size: 3, Binaries.Etcd(Binaries.Newer)) + "\n  tls: {}",
            WriteManifest("Valkey", "carts", size: 3, "9.1.0"),
            PrometheusManifests.WritePrometheus(AgentRunHelpers.Newest, replicas: 1, resources),
            AlertmanagerRunHelpers.WriteAlertmanager($"{resources}\n  {Volume}", replicas: 1),
            AgentRunHelpers.OnEachNode(resources),
        ];
        await File.WriteAllTextAsync(Path.Combine(run.Clone.Folder, "clusters", "all.yaml"), string.Join("\n---\n", manifests), Token);
        await WaitForTextAsync(run, "status", await run.Clone.PushAsync("Set the limits", Token), "phase: Converged");

        string WriteManifest(string kind, string name, int size, string version) =>
            $$"""
                apiVersion: gitops-operator.dev/v1alpha1
                kind: {{kind}}
                metadata: {name: {{name}} }
                spec:
                  size: {{size}}
                  version: {{version}}
                  storage: {size: 1Gi}
                {{resources}}
                """;
    }

    /// <summary>The first pod of the Valkey is its primary.</summary>
    private static async Task EvictOnePodOfEachKindAsync(SandboxRun run, IList<V1Pod> pods)
    {
        var file = Path.Combine(run.Folder, "eviction.json");
        foreach (var pod in pods.DistinctBy(pod => pod.GetLabel(ObjectLabels.Application)))
        {
            var eviction = new V1Eviction { Metadata = new() { Name = pod.Name() } }.Initialize();
            await File.WriteAllTextAsync(file, KubernetesJson.Serialize(eviction), Token);
            await KubectlAsync(run, "create", "--raw", $"/api/v1/namespaces/default/pods/{pod.Name()}/eviction", "-f", file);
            await run.Watchdog.UntilAsync(
                $"an event for {pod.Name()}",
                async _ =>
                    (await KubectlAsync(run, "get", "events", "--field-selector=reason=PodDeleted")).Contains(
                        pod.Name(),
                        StringComparison.Ordinal
                    ),
                Token
            );
        }
    }

    /// <summary>Deletes and recreates all objects except the PVCs, whose data the sandbox cannot restore.</summary>
    private static async Task RestoreAsync(SandboxRun run)
    {
        var backup = JsonNode.Parse(await KubectlAsync(run, "get", RestoredKinds, "-l", ObjectLabels.Owner, "-o", "json"))!;
        foreach (var metadata in backup["items"]!.AsArray().Select(item => item!["metadata"]!.AsObject()))
        {
            foreach (var field in metadata.Select(entry => entry.Key).Except(["name", "labels", "annotations"]).ToList())
            {
                metadata.Remove(field);
            }
        }

        var file = Path.Combine(run.Folder, "backup.json");
        await File.WriteAllTextAsync(file, backup.ToJsonString(), Token);
        await KubectlAsync(run, "delete", "statefulsets,daemonsets", "--all", "--cascade=foreground");
        await KubectlAsync(run, "delete", "--ignore-not-found", "-f", file);
        await KubectlAsync(run, "create", "--field-manager=backup", "-f", file);
    }

    /// <summary>Waits until all pods are ready, all clusters have converged and every comparison has run.</summary>
    private static async Task WaitUntilCheckedAsync(SandboxRun run, int podCount)
    {
        await run.Watchdog.UntilAsync("all pods are ready", async _ => (await ListPodsAsync(run)).Count(IsReady) == podCount, Token);
        await WaitForTextAsync(run, "status", "phase: Converged");
        foreach (var name in StatusNames)
        {
            await run.UntilFileAsync(
                $"drift/default/{name}.yaml",
                "a complete comparison",
                text => text?.Contains("not-checked", StringComparison.Ordinal) != true,
                Token
            );
        }

        static bool IsReady(V1Pod pod) =>
            pod.DeletionTimestamp() is null
            && pod.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;
    }

    private static async Task WaitForTextAsync(SandboxRun run, string folder, params string[] parts)
    {
        foreach (var name in StatusNames)
        {
            await run.UntilFileAsync(
                $"{folder}/default/{name}.yaml",
                string.Join(" and ", parts),
                text => text is not null && parts.All(part => text.Contains(part, StringComparison.Ordinal)),
                Token
            );
        }
    }

    /// <summary>Reads the names of the pods that the operator has deleted or evicted from the API server's audit log.</summary>
    private static IEnumerable<string> ListDeletedByOperator(SandboxRun run) =>
        from line in File.ReadAllText(run.Environment.KubeAuditFile).Split('\n').SkipLast(1)
        let request = JsonNode.Parse(line)!
        let target = request["objectRef"]
        where $"{request["user"]?["username"]}".Contains(OperatorAccess.Namespace, StringComparison.Ordinal)
        where $"{request["verb"]} {target?["resource"]}" == "delete pods" || $"{target?["subresource"]}" == "eviction"
        select $"{target!["name"]}";

    private static async Task<IList<V1Pod>> ListPodsAsync(SandboxRun run) =>
        KubernetesJson.Deserialize<V1PodList>(await KubectlAsync(run, "get", "pods", "-l", "controller-revision-hash", "-o", "json")).Items;

    private static Task<string> KubectlAsync(SandboxRun run, params string[] arguments) => run.KubectlAsync(arguments, Token);
}
