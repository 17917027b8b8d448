using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>Runs the drift matrix's edits on a real kube-apiserver, whose defaults and field ownership decide the result.</summary>
public sealed class RealServerDriftTests
{
    private const string DriftFile = "drift/default/orders.yaml";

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

        var report = await UntilReportedAsync(run, [.. edits.Select(edit => edit.Target)]);
        await run.KubectlAsync(["delete", "pod", "orders-0-0"], Token);
        await run.UntilPodReadyAsync("orders-0-0", Token);
        foreach (var command in report.Select(entry => entry["action"].Split("run: kubectl ")).Where(parts => parts.Length == 2))
        {
            await run.KubectlAsync([.. command[1].Split(' ').Select(word => word.Trim('\''))], Token);
        }

        await UntilReportedAsync(run, "spec.containers[etcd].env[GOGC]");
        await run.ConvergedAsync(await run.CommitAsync(1, version, Token, "  tls: {}"), 1, Token);
        Assert.DoesNotContain(await ListOwnedAsync(run.KubectlAsync), item => edits.Any(edit => edit.IsPresentIn(item)));
        Assert.Equal(0, (await run.TryOperatorAsync(["diff"], Token)).ExitCode);

        await run.KubectlAsync(["delete", "pvc", "data-orders-0-0", "--wait=false"], Token);
        await UntilReportedAsync(run, "PersistentVolumeClaim/data-orders-0-0");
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
                $"{PrometheusDocuments.Rule("a", "vector(1)")}\n---\n{PrometheusDocuments.Prometheus(AgentScene.Newest, 2)}",
            "alertmanager-main" => AlertmanagerScene.Alertmanager(replicas: 2),
            _ => AgentScene.OnEachNode(),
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
    private static async Task<List<Dictionary<string, string>>> UntilReportedAsync(EtcdRun run, params string[] locations) =>
        ListDrift(
            await run.Sandbox.UntilFileAsync(
                DriftFile,
                string.Join(", ", locations),
                yaml => yaml is not null && !locations.Except(ListDrift(yaml).SelectMany(entry => entry.Values)).Any(),
                Token
            )
        );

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
