using System.Text;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.EndToEnd.Tests.Applied;

/// <summary>Damages every object and record of four clusters and of the operator, while a fifth cluster fails over.</summary>
public sealed class DamagedContentTests
{
    private const string Kinds = "configmaps,secrets,statefulsets,pods,pvc,services,poddisruptionbudgets,networkpolicies";

    private static readonly string DeepValue = $"{string.Concat(Enumerable.Repeat("""{"a":""", 70))}1{new string('}', 70)}";

    private static readonly string[] Values = ["null", "-1", "1e400", "99999999999999", "\"\"", "\"x\"", "[]", "[null]", "{}", DeepValue];

    private readonly Random _random = new(TestSeed.Choose());

    [Fact]
    public async Task Another_cluster_fails_over_before_and_after_an_operator_restart()
    {
        await using var run = await AppliedRun.StartWithoutOperatorAsync();
        await run.ApplyAsync(MonitoringCrds.Of("Prometheus", "prometheuses").GetRawText());
        await run.ApplyAsync(MonitoringCrds.Of("ServiceMonitor").GetRawText());
        await PrometheusAccess.GrantAsync(run.Sandbox.Environment, AppliedRun.Token);
        var (witness, fromGit, prometheus) = (
            new AppliedValkey(run, "carts"),
            new AppliedValkey(run, "pages"),
            new AppliedPrometheus(run, "main")
        );
        TestedCluster[] applied = [new AppliedValkey(run, "sessions"), new AppliedEtcd(run, "orders")];
        await run.CommitAsync("pages.yaml", fromGit.WriteManifest());
        await run.InstallOperatorAsync(
            run.WithRepository,
            "--set=config.appliedObjects.kinds={EtcdCluster,Valkey,Prometheus}",
            "--set=config.prometheus.enabled=true,config.prometheus.objectsFromCluster=true"
        );
        await run.ApplyAsync(
            string.Join(
                "---\n",
                [witness.WriteManifest("size: 3"), prometheus.WriteManifest(), .. applied.Select(cluster => cluster.WriteManifest())]
            )
        );
        await Task.WhenAll(applied.Append(witness).Append(prometheus).Select(cluster => cluster.WaitForReadyAsync()));
        await fromGit.WaitForAsync("{.status.phase}", "Converged");
        Assert.Equal("OK", await witness.SendAsync("SET", "cart", "full"));
        var volumes = await run.KubectlAsync("get", "pvc", "-o", "jsonpath={..metadata.uid}");
        run.Sandbox.MayHaveDrift = true;

        // An administrator may have disabled the admission policy, and Kubernetes before 1.30 has none.
        await run.KubectlAsync("delete", "validatingadmissionpolicybindings", "--all");
        await DamageRecordsAsync(run);
        var deepField = $$"""{"spec": {"deep": {{DeepValue}} } }""";
        TestedCluster[] victims = [.. applied, fromGit, prometheus];
        await Task.WhenAll(victims.Select(cluster => cluster.KubectlAsync("patch", "--type=merge", "-p", deepField)));
        await run.ApplyAsync(
            $"---\n{{apiVersion: monitoring.coreos.com/v1, kind: ServiceMonitor, metadata: {{name: deep}}, spec: {DeepValue}}}"
        );

        await run.WaitUntilAsync("the report of the deep field", async () =>
            (await applied[1].ReadStalledAsync()).Contains("cannot parse", StringComparison.Ordinal)
        );
        await FailOverAsync(run, witness);

        await run.WhileOperatorIsDownAsync(async () =>
        {
            await DamageRecordsAsync(run);
            const string Record = """{"data": {"record.json": "{\"enabledAt\": null}"}}""";
            await run.KubectlAsync("patch", "configmap/valkey-sessions-applied", "--type=merge", "-p", Record);

            var status = await run.Sandbox.Environment.RunAsync([SandboxRun.OperatorProgram, "status"], AppliedRun.Token);
            Assert.Matches(@"(?m)^valkey/carts +Converged", status.Output + status.Error);
        });
        await FailOverAsync(run, witness);

        var restarts = await run.KubectlAsync(
            "-n",
            OperatorAccess.Namespace,
            "get",
            "pods",
            "-o",
            "jsonpath={..containerStatuses[0].restartCount}"
        );
        Assert.Equal("0", restarts);
        var remainingVolumes = await run.KubectlAsync("get", "pvc", "-o", "jsonpath={..metadata.uid}");
        Assert.Empty(volumes.Split(' ').Except(remainingVolumes.Split(' ')));
    }

    private static async Task FailOverAsync(AppliedRun run, AppliedValkey cluster)
    {
        const string Primary = """{.status.members[?(@.role=="primary")].name}""";
        var previous = await cluster.ReadAsync(Primary);
        await run.Sandbox.Environment.InjectFaultAsync("stop", $"{previous}-0", AppliedRun.Token);
        await run.WaitUntilAsync("the failover", async () => await cluster.ReadAsync(Primary) is { Length: > 0 } name && name != previous);
        await run.KubectlAsync("delete", "pod", $"{previous}-0", "--grace-period=1");
        await cluster.WaitForAsync("{.status.phase} {.status.ready}", "Converged 3");
        Assert.Equal("full", await cluster.SendAsync("GET", "cart"));
    }

    /// <summary>Damages the data and the operator's annotations of each object. The operator's own configuration stays intact.</summary>
    private async Task DamageRecordsAsync(AppliedRun run)
    {
        var items = JsonNode.Parse(await run.KubectlAsync("get", Kinds, "-A", "-o", "json"))!["items"]!.AsArray();
        foreach (var item in items.OfType<JsonObject>())
        {
            var (kind, space, name) = ($"{item["kind"]}", $"{item["metadata"]!["namespace"]}", $"{item["metadata"]!["name"]}");
            var isOperatorRecord = space == OperatorAccess.Namespace && item["data"]?["appliedObjects.enabled-at"] is not null;
            var isOfVictim =
                space == "default"
                && !name.Contains("carts", StringComparison.Ordinal)
                && item["metadata"]!["labels"]?["gitops-operator.dev/owner"] is not null;
            if (!isOperatorRecord && !isOfVictim)
            {
                continue;
            }

            var annotations = DamageEntries(item["metadata"]!["annotations"], key =>
                key.StartsWith("gitops-operator.dev/", StringComparison.Ordinal)
            );
            var patch = new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = annotations } };
            if (item["data"] is { } data)
            {
                patch["data"] = DamageEntries(data, _ => true, isBase64: kind == "Secret");
            }

            var file = await run.WriteFileAsync("patch.json", patch.ToJsonString());
            string[] command = ["-n", space, "patch", kind, name, "--type=merge", "--patch-file", file];
            var result = await ProgramRun.RunAsync(
                [Binaries.Kubectl, "--kubeconfig", run.Sandbox.Environment.Kubeconfig, .. command],
                null,
                AppliedRun.Token
            );

            // The operator may have replaced a damaged object in the meantime.
            Assert.True(result.ExitCode == 0 || result.Error.Contains("NotFound", StringComparison.Ordinal), result.Error);
        }
    }

    private JsonObject DamageEntries(JsonNode? entries, Predicate<string> isSelected, bool isBase64 = false)
    {
        var damaged = new JsonObject();
        foreach (var (key, value) in (entries?.AsObject() ?? []).Where(entry => isSelected(entry.Key) && _random.Next(3) > 0))
        {
            var text = Damage(isBase64 ? Encoding.UTF8.GetString(Convert.FromBase64String($"{value}")) : $"{value}");
            damaged[key] = isBase64 ? Convert.ToBase64String(Encoding.UTF8.GetBytes(text)) : text;
        }

        return damaged;
    }

    /// <summary>Replaces one value of a JSON text. Truncates or replaces any other text.</summary>
    private string Damage(string text)
    {
        var value = Values[_random.Next(Values.Length)];
        if (GitOpsOperator.Specs.Values.StoredJson.TryDeserialize<JsonObject>(text) is not { Count: > 0 } root)
        {
            return _random.Next(2) == 0 ? text[..(text.Length / 2)] : value;
        }

        const string Marker = "damaged value";
        var nodes = ListDescendants(root).ToList();
        nodes.ElementAtOrDefault(_random.Next(nodes.Count))?.ReplaceWith(Marker);
        return root.ToJsonString().Replace(JsonSerializer.Serialize(Marker), value, StringComparison.Ordinal);
    }

    private static IEnumerable<JsonNode> ListDescendants(JsonNode node)
    {
        var children = node is JsonObject fields ? fields.Select(field => field.Value) : node as JsonArray ?? [];
        return children.OfType<JsonNode>().SelectMany(child => ListDescendants(child).Prepend(child));
    }
}
