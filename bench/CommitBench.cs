using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Demo;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures the time from a commit that adds 1,000 clusters until every cluster has the StatefulSet of its first member. There are no
/// nodes, so the time excludes the start of the pods. The baseline is <c>kubectl apply</c> with the objects that the operator has created.
/// </summary>
internal static class CommitBench
{
    private const int Clusters = 1000;
    private const int Rounds = 3;

    /// <summary>Gives the API server enough watch history to behave like a server that is backed by etcd.</summary>
    private static ApiServerOptions Unforgetting => new() { HistoryLimit = 100 * Clusters, WatchBuffer = 100 * Clusters };

    public static async Task RunAsync()
    {
        // The API server runs in this process. Without a warm-up round, its JIT compilation would count against the operator only.
        await MeasureAsync();
        Console.WriteLine(
            "\n### Adding 1,000 clusters in one commit\n\n"
                + "| round | kubectl apply | the operator | operator CPU | ratio |\n|---|--:|--:|--:|--:|"
        );
        var rounds = new List<(TimeSpan Elapsed, TimeSpan Baseline)>();
        for (var round = 1; round <= Rounds; round++)
        {
            var (baseline, elapsed, cpu) = await MeasureAsync();
            rounds.Add((elapsed, baseline));
            Console.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {round} | {baseline.TotalSeconds:0.0} s | {elapsed.TotalSeconds:0.0} s | "
                        + $"{cpu.TotalSeconds:0.0} s | {elapsed / baseline:0.00} |"
                )
            );
        }

        var median = rounds.OrderBy(round => round.Elapsed / round.Baseline).ElementAt(Rounds / 2);
        Targets.Commit.Record(median.Elapsed, median.Baseline);
    }

    private static async Task<(TimeSpan Baseline, TimeSpan Elapsed, TimeSpan Cpu)> MeasureAsync()
    {
        using var repository = new TestRepository();
        repository.Commit("nothing yet", ("clusters/README.yaml", "# no manifest\n"));
        await using var api = await ApiServer.StartAsync(Unforgetting, CancellationToken.None);
        using var client = new Kubernetes(api.ClientConfiguration());
        var (elapsed, cpu) = await AppliedByOperatorAsync(api, client, repository);
        return (await AppliedByKubectlAsync(client, repository.Folder("by-hand")), elapsed, cpu);
    }

    private static async Task<(TimeSpan Elapsed, TimeSpan Cpu)> AppliedByOperatorAsync(
        ApiServer api,
        Kubernetes client,
        TestRepository repository
    )
    {
        await using var running = await OperatorProcess.StartAsync(api, repository.Folder("operator"), repository.FileUrl);
        await running.UntilAsync(running.IsReadyAsync);
        var before = running.ReadUsage();
        var clock = Stopwatch.StartNew();
        repository.Commit("all of them", [.. Enumerable.Range(0, Clusters).Select(Manifest)]);
        await running.UntilAsync(() => HaveStartedAsync(client));
        return (clock.Elapsed, running.ReadUsage().Cpu - before.Cpu);
    }

    /// <summary>Measures the baseline of a CI pipeline: one <c>kubectl apply</c> of the same objects to a separate API server.</summary>
    private static async Task<TimeSpan> AppliedByKubectlAsync(Kubernetes client, string folder)
    {
        Directory.CreateDirectory(folder);
        IKubernetesObject<V1ObjectMeta>[] objects =
        [
            .. (await client.AppsV1.ListStatefulSetForAllNamespacesAsync()).Items,
            .. (await client.CoreV1.ListServiceForAllNamespacesAsync(labelSelector: ObjectLabels.Owner)).Items,
            .. (await client.CoreV1.ListConfigMapForAllNamespacesAsync(labelSelector: ObjectLabels.Owner)).Items,
            .. (await client.PolicyV1.ListPodDisruptionBudgetForAllNamespacesAsync()).Items,
            .. (await client.NetworkingV1.ListNetworkPolicyForAllNamespacesAsync()).Items,
        ];
        var file = Path.Combine(folder, "objects.json");
        await File.WriteAllTextAsync(
            file,
            $$"""{"apiVersion": "v1", "kind": "List", "items": [{{string.Join(",\n", objects.Select(Declared))}}]}"""
        );
        await using var api = await ApiServer.StartAsync(Unforgetting, CancellationToken.None);
        var kubeconfig = Path.Combine(folder, "kubeconfig");
        await api.WriteKubeconfigAsync(kubeconfig, CancellationToken.None);
        var clock = Stopwatch.StartNew();
        string[] apply = [Binaries.Kubectl, "--kubeconfig", kubeconfig, "apply", "--server-side", "--validate=false", "-f", file];
        await ProgramRun.OutputAsync(apply, null, CancellationToken.None);
        return clock.Elapsed;
    }

    /// <summary>Serializes an object without the metadata and cluster IPs that the API server assigned.</summary>
    private static string Declared(IKubernetesObject<V1ObjectMeta> item)
    {
        var metadata = item.Metadata;
        item.Metadata = new()
        {
            Name = metadata.Name,
            NamespaceProperty = metadata.NamespaceProperty,
            Labels = metadata.Labels,
            Annotations = metadata.Annotations,
        };
        if (item is V1Service service)
        {
            (service.Spec.ClusterIP, service.Spec.ClusterIPs) = (service.Spec.ClusterIP == "None" ? "None" : null, null);
        }

        return KubernetesJson.Serialize(item.Initialize());
    }

    /// <summary>
    /// Returns whether every cluster has its first StatefulSet. Fetches only one item, because a full list would distort the measurement.
    /// </summary>
    private static async Task<bool> HaveStartedAsync(Kubernetes client)
    {
        var list = await client.AppsV1.ListStatefulSetForAllNamespacesAsync(limit: 1);
        return list.Items.Count + (list.Metadata.RemainingItemCount ?? 0) == Clusters;
    }

    private static (string Path, string? Content) Manifest(int number) =>
        (
            $"clusters/c{number}.yaml",
            $"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata:
              name: c{number}
            spec:
              size: 3
              version: 3.5.16
              storage:
                size: 1Gi

            """
        );
}
