using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Demo;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.TestKit.Git;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures an operator process with 1,000 manifests in one repository, against the sandbox's API server. There are no nodes, so each
/// cluster waits for its first member indefinitely. The clusters are then suspended to measure the cost of an idle fleet.
/// </summary>
/// <remarks>
/// The image is compiled ahead of time together with the runtime. Startup still takes about one second of CPU time for type loading and JIT
/// compilation, with no single hot spot. The heap is compacted within a minute after a large commit, so only the last row shows the reduced
/// memory usage.
/// </remarks>
internal static partial class LoadBench
{
    private const int Usual = 1000;

    /// <summary>The number of clusters. If <c>LOAD_CLUSTERS</c> sets a different number, the kubectl baseline is skipped.</summary>
    public static readonly int Clusters = int.TryParse(
        Environment.GetEnvironmentVariable("LOAD_CLUSTERS"),
        CultureInfo.InvariantCulture,
        out var asked
    )
        ? asked
        : Usual;
    private const int IdleSeconds = 60;

    /// <summary>Gives the API server enough watch history to behave like a server that is backed by etcd.</summary>
    private static ApiServerOptions Unforgetting => new() { HistoryLimit = 100 * Clusters, WatchBuffer = 100 * Clusters };

    public static async Task RunAsync()
    {
        using var repository = new TestRepository();
        repository.Commit("nothing yet", ("README.yaml", "# no document\n"));
        await using var api = await ApiServer.StartAsync(Unforgetting, CancellationToken.None);
        using var client = new Kubernetes(api.ClientConfiguration());
        Console.WriteLine(
            $"\n### Managing {Clusters} clusters from one repository\n\n| case | time | calls to Kubernetes | CPU | "
                + "memory | memory excluding program files | ratio |\n|---|--:|--:|--:|--:|--:|--:|"
        );
        var clock = Stopwatch.StartNew();
        await using var running = await OperatorProcess.StartAsync(api, repository);
        var started = clock.Elapsed;
        var before = await running.UsageAsync();
        Print("startup, without clusters", started, default, before);

        clock.Restart();
        repository.Commit("all of them", Documents(suspend: false));
        await running.UntilAsync(() => AreBegunAsync(client));
        var took = clock.Elapsed;
        var after = await running.UsageAsync();
        TimeSpan? byHand = null;
        if (Clusters == Usual)
        {
            byHand = await AppliedByKubectlAsync(client, repository.Folder("by-hand"));
            Print("baseline: creating the objects with kubectl apply", byHand.Value, default, null);
        }

        Print("adding all clusters, including status", took, before, after, took / byHand);

        before = await running.UsageAsync();
        clock.Restart();
        repository.Commit("suspended", Documents(suspend: true));
        await running.UntilAsync(async () => Suspended().Count(await running.Http.GetStringAsync("/metrics")) == Clusters);
        Print("suspending all clusters", clock.Elapsed, before, await running.UsageAsync());

        await QuietAsync(running);
        before = await running.UsageAsync();
        await Task.Delay(TimeSpan.FromSeconds(IdleSeconds));
        Print($"idle for {IdleSeconds} s", TimeSpan.FromSeconds(IdleSeconds), before, await running.UsageAsync());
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
        string[] apply = [TurnedOperator.Kubectl, "--kubeconfig", kubeconfig, "apply", "--server-side", "--validate=false", "-f", file];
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
    private static async Task<bool> AreBegunAsync(Kubernetes client)
    {
        var list = await client.AppsV1.ListStatefulSetForAllNamespacesAsync(limit: 1);
        return list.Items.Count + (list.Metadata.RemainingItemCount ?? 0) == Clusters;
    }

    public static (string, string?)[] Documents(bool suspend) =>
        [
            .. Enumerable
                .Range(0, Clusters)
                .Select(number =>
                    (
                        $"clusters/c{number}.yaml",
                        (string?)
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
                              suspend: {(suspend ? "true" : "false")}

                            """
                    )
                ),
        ];

    private static void Print(string what, TimeSpan took, OperatorUsage before, OperatorUsage? after, double? ratio = null) =>
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"| {what} | {took.TotalSeconds:0.0} s | {after?.Calls - before.Calls} | "
                    + $"{(after is { } used ? $"{(used.Processor - before.Processor).TotalSeconds:0.0} s" : "")} | "
                    + $"{(after is { } now ? $"{now.Memory / 1e6:0} MB | {now.Data / 1e6:0} MB" : "|")} | {ratio:0.00} |"
            )
        );

    /// <summary>
    /// Waits until the rate of API calls is low. Events are written asynchronously. The rate never reaches zero, because the operator keeps
    /// checking, with backoff, why the pods are missing.
    /// </summary>
    private static async Task QuietAsync(OperatorProcess running)
    {
        var before = -1L;
        while ((await running.UsageAsync()).Calls is var calls && calls - before > Clusters / 20)
        {
            before = calls;
            await Task.Delay(TimeSpan.FromSeconds(5));
        }
    }

    [GeneratedRegex("(?m)^gitops_operator_cluster_phase\\{[^}]*phase=\"suspended\"[^}]*\\} 1")]
    private static partial Regex Suspended();
}
