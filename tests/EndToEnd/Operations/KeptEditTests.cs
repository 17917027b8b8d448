using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.EndToEnd.Tests.Valkey;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Edits a cluster during an emergency stop on a real kube-apiserver, and commits the lines that <c>diff</c> prints.</summary>
public sealed class KeptEditTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("prometheus/main", "statefulset/prometheus-main", "--query.timeout=5m")]
    [InlineData("alertmanager/main", "statefulset/alertmanager-main", "--log.level=debug")]
    [InlineData("prometheusagent/edge", "statefulset/prom-agent-edge", "--log.level=debug")]
    [InlineData("valkey/carts", "statefulset/valkey-carts-0", null)]
    public async Task Committed_lines_keep_the_edits_and_the_pod_that_has_them(string cluster, string workload, string? flag)
    {
        await using var run = await ValkeyRun.StartAsync(RealApiServer.Assets());
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, Token);
        var manifest = ManifestText
            .Parse(
                cluster switch
                {
                    "prometheus/main" => PrometheusManifests
                        .WritePrometheus(AgentRunHelpers.Newest, replicas: 2)
                        .Replace("resources:", "storageClassName: sandbox\n        resources:", StringComparison.Ordinal),
                    "alertmanager/main" => AlertmanagerRunHelpers.WriteAlertmanager(replicas: 1),
                    "prometheusagent/edge" => AgentRunHelpers.Agent(),
                    _ => run.Carts.WriteManifest(1, fields: "storage: {size: 1Gi, storageClassName: sandbox}"),
                }
            )
            .AsObject();
        await WaitAsync(await CommitAsync(), "Converged");
        await run.KubectlAsync("-n", "gitops-operator-system", "create", "configmap", "gitops-operator-default");
        await SetStopAsync("=incident");
        var keptPod = await EditAsync(run, workload, flag);
        var pods = await ListPodUidsAsync();

        var edits = "";
        await run.WaitUntilAsync("an answer from each server", async () =>
            !(edits = await RunAsync("diff", cluster)).Contains("does not respond", StringComparison.Ordinal)
        );
        var lines = edits.Split("in the manifest:\n\n")[1].Split("\n\n")[0];
        Assert.Equal(manifest["spec"]!["storage"] is not null, lines.Contains("3Gi", StringComparison.Ordinal));
        Merge(manifest, ManifestText.Parse(lines).AsObject());
        await run.Sandbox.Environment.KillOperatorAsync();
        var commit = await CommitAsync();
        var plan = await RunAsync("plan");
        var diff = await RunAsync("diff", cluster);
        Assert.DoesNotMatch(@"\((drift|domain|immutable)\)|To keep", diff);
        Assert.DoesNotMatch($@"\.args \(intent\)\n  - spec: (?!.*{flag})", diff);
        await SetStopAsync("-");
        run.Sandbox.Environment.StartOperator();
        await WaitAsync(commit, "Converged");

        Assert.Contains($"keep pod {keptPod}", plan, StringComparison.Ordinal);
        Assert.DoesNotMatch($"to match the manifest|restart {keptPod}", plan + string.Join('\n', run.Sandbox.Log.Lines));
        Assert.Single(pods.Intersect(await ListPodUidsAsync()));
        Assert.Contains("matches the desired state", await RunAsync("diff", cluster), StringComparison.Ordinal);

        // kubectl still owns the limit, together with the operator.
        await run.Sandbox.Environment.KillOperatorAsync();
        manifest["spec"]!["resources"]!["limits"]!["cpu"] = 1;
        await CommitAsync();
        Assert.Contains("no drift found", await RunAsync("diff", cluster), StringComparison.Ordinal);

        Task SetStopAsync(string change) =>
            run.KubectlAsync(
                "-n",
                "gitops-operator-system",
                "annotate",
                "configmap",
                "gitops-operator-default",
                $"gitops-operator.dev/stop{change}"
            );

        async Task<string> RunAsync(params string[] arguments)
        {
            var (_, output, error) = await run.Sandbox.Environment.RunAsync(run.Sandbox.OperatorCommand(arguments), Token);
            TestContext.Current.TestOutputHelper!.WriteLine(output + error);
            return output;
        }

        async Task<string> CommitAsync()
        {
            await File.WriteAllTextAsync(Path.Combine(run.Sandbox.Clone.Folder, run.Carts.File), manifest.ToYaml(), Token);
            return await run.Sandbox.Clone.PushAsync("Change the cluster", Token);
        }

        Task WaitAsync(string revision, string phase) =>
            run.Sandbox.UntilFileAsync(
                $"status/default/{cluster.Replace('/', '-')}.yaml",
                phase,
                text => text is not null && StatusFile.Parse(text) is var status && status.Revision == revision && status.Phase == phase,
                Token
            );

        async Task<string[]> ListPodUidsAsync() =>
            (await run.KubectlAsync("get", "pods", "-o", "jsonpath={.items[*].metadata.uid}")).Split(' ');
    }

    /// <summary>Edits the resources, a server setting and the volumes. Recreates one pod, and returns its name.</summary>
    private static async Task<string> EditAsync(ValkeyRun run, string workload, string? flag)
    {
        await run.KubectlAsync("set", "resources", workload, "--limits=cpu=2", "--requests=cpu=150m");
        if (flag is not null)
        {
            var patch = $$"""[{"op": "add", "path": "/spec/template/spec/containers/0/args/-", "value": "{{flag}}"}]""";
            await run.KubectlAsync("patch", workload, "--type=json", "-p", patch);
        }

        foreach (var claim in (await run.KubectlAsync("get", "pvc", "-o", "name")).Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            await run.KubectlAsync("patch", claim, "-p", """{"spec": {"resources": {"requests": {"storage": "3Gi"}}}}""");
        }

        await run.KubectlAsync("delete", "pod", await run.KubectlAsync("get", "pods", "-o", "jsonpath={.items[0].metadata.name}"));
        const string EditedPod = "jsonpath={.items[?(@.spec.containers[0].resources.limits.cpu=='2')].metadata.name}";
        var pod = "";
        await run.WaitUntilAsync("the edited pod", async () => (pod = await run.KubectlAsync("get", "pods", "-o", EditedPod)).Length > 0);
        await run.KubectlAsync("wait", "--for=condition=Ready", $"pod/{pod}", TestWaitLimit.Argument);
        if (flag is null)
        {
            await run.Carts.AdministerAsync(0, "CONFIG", "SET", "maxmemory", "200mb", "appendfsync", "no");
        }

        return pod;
    }

    internal static void Merge(JsonObject manifest, JsonObject lines)
    {
        foreach (var (name, value) in lines)
        {
            if (value is JsonObject fields && manifest[name] is JsonObject section)
            {
                Merge(section, fields);
            }
            else
            {
                manifest[name] = value!.DeepClone();
            }
        }
    }
}
