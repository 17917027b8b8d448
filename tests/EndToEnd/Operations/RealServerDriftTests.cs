using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.EndToEnd.Tests.Prometheus;
using GitOpsOperator.EndToEnd.Tests.Valkey;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Runs the drift matrix's edits on a real kube-apiserver, whose defaults and field ownership decide the result.</summary>
public sealed class RealServerDriftTests
{
    private const string DriftFile = "drift/default/orders.yaml";
    private const string ValkeyDriftFile = "drift/default/valkey-carts.yaml";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Edit_of_each_kind_is_reported_until_no_object_or_pod_has_it()
    {
        var version = Binaries.Etcd(Binaries.Newer);
        await using var run = await EtcdRun.StartAsync(version, Token, RealApiServer.Assets());
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, "  tls: {}"), 1, Token);
        var suspension = await run.CommitAsync(1, version, Token, "  tls: {}\n  suspend: true");
        await run.UntilAsync($"the suspension in {suspension}", status => status.Phase == "Suspended", Token);
        MatrixEdit[] edits =
        [
            .. (await ListOwnedAsync(run.KubectlAsync))
                .Where(item => $"{item["metadata"]!["name"]}" != "orders-ca" && !IsRecord(item))
                .SelectMany(ChooseEdit),
        ];

        foreach (var edit in edits)
        {
            await run.KubectlAsync(["patch", edit.Target, "--type=json", "-p", edit.Patch], Token);
        }

        var report = await UntilReportedAsync(run.Sandbox, DriftFile, [.. edits.Select(edit => edit.Target)]);
        await run.KubectlAsync(["delete", "pod", "orders-0-0"], Token);
        await run.UntilPodReadyAsync("orders-0-0", Token);
        await FollowAdviceAsync(run.Sandbox, report);

        await UntilReportedAsync(run.Sandbox, DriftFile, "spec.containers[etcd].env[GOGC]");
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, "  tls: {}"), 1, Token);
        Assert.DoesNotContain(await ListOwnedAsync(run.KubectlAsync), item => edits.Any(edit => edit.IsPresentIn(item)));
        Assert.Equal(0, (await run.TryOperatorAsync(["diff"], Token)).ExitCode);

        await run.KubectlAsync(["delete", "pvc", "data-orders-0-0", "--wait=false"], Token);
        await UntilReportedAsync(run.Sandbox, DriftFile, "PersistentVolumeClaim/data-orders-0-0");
    }

    [Theory]
    [InlineData("prometheus-main", "ConfigMap Pod PodDisruptionBudget Secret Service StatefulSet")]
    [InlineData("alertmanager-main", "Pod PodDisruptionBudget Secret Service StatefulSet")]
    [InlineData("prometheusagent-edge", "DaemonSet Pod Secret Service")]
    public async Task Edit_of_each_monitoring_kind_is_reported_and_corrected(string server, string kinds)
    {
        await using var run = await PrometheusRun.StartOnRealServerAsync(Token);
        var manifest = server switch
        {
            "prometheus-main" =>
                $"{PrometheusManifests.Rule("a", "vector(1)")}\n---\n{PrometheusManifests.WritePrometheus(AgentRunHelpers.Newest, 2)}",
            "alertmanager-main" => AlertmanagerRunHelpers.WriteAlertmanager(replicas: 2),
            _ => AgentRunHelpers.OnEachNode(),
        };
        await CommitAsync(manifest, "Converged");
        await CommitAsync($"{manifest}\n  paused: true", "Suspended");
        MatrixEdit[] edits =
        [
            .. (await ListOwnedAsync(run.KubectlAsync))
                .Where(item => !RawObjects.FormatTarget(item).Contains("-confirmed", StringComparison.Ordinal))
                .DistinctBy(item => $"{item["kind"]}")
                .SelectMany(ChooseMonitoringEdit),
        ];
        Assert.Equal(kinds.Split(' '), edits.Select(edit => $"{edit.Original["kind"]}").Order(StringComparer.Ordinal));

        foreach (var edit in edits)
        {
            await run.KubectlAsync(["patch", edit.Target, "--type=json", "-p", edit.Patch], Token);
        }

        await run.UntilFileAsync(
            $"drift/default/{server}.yaml",
            "every edit",
            yaml => yaml.Length > 0 && !edits.Select(edit => edit.Target).Except(ListDrift(yaml).SelectMany(entry => entry.Values)).Any(),
            Token
        );
        await CommitAsync(manifest, "Converged");
        Assert.DoesNotContain(await ListOwnedAsync(run.KubectlAsync), item => edits.Any(edit => edit.IsPresentIn(item)));

        async Task CommitAsync(string text, string phase)
        {
            await run.CommitAsync("main.yaml", text, Token);
            await run.UntilFileAsync(
                $"status/default/{server}.yaml",
                phase,
                status => status.Contains($"phase: {phase}", StringComparison.Ordinal),
                Token
            );
        }
    }

    [Fact]
    public async Task Each_edit_and_deletion_of_a_Valkey_object_is_reported_and_corrected()
    {
        await using var run = await ValkeyRun.StartAsync(RealApiServer.Assets());
        var suspended = run.Carts.WriteManifest(2, fields: "suspend: true");
        await run.CommitAsync(run.Carts.WriteManifest(2));
        await run.Carts.SendAsync("SET", "cart", "full");
        var objects = (await ListOwnedAsync(run.Sandbox.KubectlAsync)).ToDictionary(RawObjects.FormatTarget);
        Assert.True(objects.Remove("ConfigMap/valkey-carts-record"));
        Assert.True(objects.Remove("Secret/valkey-carts-auth", out var secret));

        foreach (var operation in Enum.GetValues<EditOperation>())
        {
            await run.CommitAsync(suspended, "valkey-suspended");
            MatrixEdit[] edits =
            [
                .. objects.Values.SelectMany(item => MatrixEdit.Create(item, operation)),
                new(secret, "/metadata/labels/app.kubernetes.io~1managed-by", "edited"),
            ];
            await FollowAdviceAsync(run.Sandbox, await EditAsync(edits));
            await run.CommitAsync(run.Carts.WriteManifest(2));
            Assert.DoesNotContain(await ListOwnedAsync(run.Sandbox.KubectlAsync), item => edits.Any(edit => edit.IsPresentIn(item)));
        }

        await run.CommitAsync(suspended, "valkey-suspended");
        string[] recreated = [.. objects.Keys.Where(target => target.Split('/')[0] is not ("Pod" or "PersistentVolumeClaim"))];
        await run.KubectlAsync(["delete", .. recreated]);
        await UntilReportedAsync(run.Sandbox, ValkeyDriftFile, recreated);
        await run.CommitAsync(run.Carts.WriteManifest(2));
        Assert.Equal("full", await run.Carts.SendAsync("GET", "cart"));

        // The Secret is the source of the password, so the operator applies an edit instead of reverting it.
        await run.PatchSecretAsync("valkey-carts-auth", ("password", "edited"));
        await run.WaitUntilAsync("the new password", async () => await run.Carts.AdministerAsync(0, "AUTH", "default", "edited") == "OK");

        await run.KubectlAsync("delete", "pvc", "data-valkey-carts-1-0", "--wait=false");
        await UntilReportedAsync(run.Sandbox, ValkeyDriftFile, "PersistentVolumeClaim/data-valkey-carts-1-0");

        async Task<List<Dictionary<string, string>>> EditAsync(MatrixEdit[] edits)
        {
            await Task.WhenAll(edits.Select(edit => run.KubectlAsync("patch", edit.Target, "--type=json", "-p", edit.Patch)));
            return await UntilReportedAsync(run.Sandbox, ValkeyDriftFile, [.. edits.Select(edit => edit.Target)]);
        }
    }

    private static async Task FollowAdviceAsync(SandboxRun run, List<Dictionary<string, string>> report)
    {
        foreach (var command in report.Select(entry => entry["action"].Split("run: kubectl ")).Where(parts => parts.Length == 2))
        {
            await run.KubectlAsync([.. command[1].Split(' ').Select(word => word.Trim('\''))], Token);
        }
    }

    /// <summary>A controller releases a pod that loses a label of its selector, so the pod's edit uses another label.</summary>
    private static IEnumerable<MatrixEdit> ChooseMonitoringEdit(JsonNode item) =>
        $"{item["kind"]}" == "Pod"
            ? [new(item, "/metadata/labels/app.kubernetes.io~1version", "edited")]
            : MatrixEdit.Create(item, EditOperation.Change);

    private static bool IsRecord(JsonNode item) => $"{item["metadata"]!["name"]}" == new EtcdNames(new("etcd", "default", "orders")).Record;

    private static IEnumerable<MatrixEdit> ChooseEdit(JsonNode item) =>
        new[] { EditOperation.Add, EditOperation.Remove, EditOperation.Change }
            .SelectMany(operation => MatrixEdit.Create(item, operation))
            .Take(1);

    private static async Task<IEnumerable<JsonNode>> ListOwnedAsync(Func<IReadOnlyList<string>, CancellationToken, Task<string>> kubectl)
    {
        var kinds = string.Join(',', RawObjects.Kinds.Select(kind => kind.PluralName));
        return JsonNode.Parse(await kubectl(["get", kinds, "-l", ObjectLabels.Owner, "-o", "json"], Token))!["items"]!
            .AsArray()
            .OfType<JsonNode>();
    }

    /// <param name="locations">The objects or fields that must have drift.</param>
    private static async Task<List<Dictionary<string, string>>> UntilReportedAsync(SandboxRun run, string file, params string[] locations)
    {
        return ListReported(
            await run.UntilFileAsync(
                file,
                string.Join(", ", locations),
                yaml => yaml is not null && !locations.Except(ListReported(yaml).SelectMany(entry => entry.Values)).Any(),
                Token
            )
        );

        // A resolved entry may belong to an earlier edit. Certificates are the exception, because they are repaired during a suspension.
        static List<Dictionary<string, string>> ListReported(string yaml) =>
            ListDrift(yaml).FindAll(entry => !entry.ContainsKey("curedAt") || entry.GetValueOrDefault("path") == "data[tls.key]");
    }

    private static List<Dictionary<string, string>> ListDrift(string yaml) =>
        [
            .. new YamlDotNet.Serialization.Deserializer()
                .Deserialize<Dictionary<string, object>>(yaml)
                .Values.OfType<List<object>>()
                .SelectMany(entries => entries.Cast<Dictionary<object, object>>())
                .Select(entry => entry.ToDictionary(field => $"{field.Key}", field => $"{field.Value}"))
                .Where(entry => entry["class"] is "drift" or "domain"),
        ];
}
