using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Monitoring.Steps.Execution;
using GitOpsOperator.Reconcile.Objects.Drifts;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sandbox.Controllers.StatefulSets;
using GitOpsOperator.TestKit.Drift;
using k8s;
using k8s.Models;

namespace GitOpsOperator.TestKit.Servers;

/// <summary>
/// An API server without controllers, for tests of the observer and the drift detection. Each write returns after the watch cache has
/// received it. Pods have no address, so no server is queried.
/// </summary>
internal sealed class ObservedCluster(ManualEditRunner api, string namespaceName, CancellationToken cancellationToken) : IAsyncDisposable
{
    private readonly DriftDetector _detector = api.CreateDetector();

    public static ServerCertificates NoCertificates { get; } = new((_, _, _) => Task.FromResult<string?>(null));

    public KubernetesView View => api.View;

    public IKubernetes Client => api.Client;

    public KubernetesClientConfiguration Configuration => api.Configuration;

    public RawObjects Raw => new(Client, namespaceName);

    private WritableKinds Kinds => api.Objects.Kinds;

    public static async Task<ObservedCluster> StartAsync(ServersDesired desired, CancellationToken cancellationToken)
    {
        var api = await ManualEditRunner.StartAsync(desired.Owner, cancellationToken);
        var namespaceName = desired.Cluster.Namespace;
        await api.Client.CoreV1.CreateNamespaceAsync(
            new() { Metadata = new() { Name = namespaceName } },
            cancellationToken: cancellationToken
        );
        return new(api, namespaceName, cancellationToken);
    }

    public ValueTask DisposeAsync() => api.DisposeAsync();

    public Task ApplyAsync(V1Secret secret) => api.Objects.ApplyAsync(Kinds.Secrets, secret, cancellationToken);

    public Task ApplyAsync(V1ConfigMap map) => api.Objects.ApplyAsync(Kinds.ConfigMaps, map, cancellationToken);

    /// <summary>Writes the Service, the workloads, the pods and the stored state of a converged cluster.</summary>
    public async Task CreateAsync(ServerRendering rendering, ServersLive converged)
    {
        await api.Objects.ApplyAsync(Kinds.Services, rendering.GoverningService, cancellationToken);
        foreach (var secret in rendering.RenderStateSecrets(converged, _ => null))
        {
            await ApplyAsync(secret);
        }

        foreach (var shard in converged.Shards)
        {
            var set = rendering.RenderStatefulSet(shard.Index, shard.Replicas.Length);
            await api.Objects.ApplyAsync(Kinds.StatefulSets, set, cancellationToken);
            await api.Objects.ApplyAsync(Kinds.DisruptionBudgets, rendering.RenderBudget(shard.Index), cancellationToken);
            set = View.StatefulSets.Find(namespaceName, set.Name())!;
            foreach (var replica in shard.Replicas)
            {
                await CreatePodAsync(set, $"{set.Name()}-{replica.Ordinal}");
            }
        }
    }

    /// <summary>Creates a pod as the StatefulSet controller does.</summary>
    public async Task CreatePodAsync(V1StatefulSet set, string name)
    {
        var pod = SetPod.Render(set, 0, TemplateRevision.Of(set));
        pod.Metadata.Name = pod.Metadata.Labels[SetPod.NameLabel] = name;
        pod.Metadata.OwnerReferences = null;
        await Client.CoreV1.CreateNamespacedPodAsync(pod, namespaceName, fieldManager: "controller", cancellationToken: cancellationToken);
        await View.Pods.WaitAsync(new(namespaceName, name), found => found is not null, cancellationToken);
    }

    /// <summary>Replaces all pods with pods from the current templates.</summary>
    public async Task RecreatePodsAsync()
    {
        await SettleAsync();
        foreach (var name in View.Pods.Objects.Values.Select(pod => pod.Name()).ToArray())
        {
            await Raw.DeleteAsync($"Pod/{name}");
            await CreatePodAsync(View.StatefulSets.Find(namespaceName, name[..name.LastIndexOf('-')])!, name);
        }
    }

    /// <summary>Reports the revision of each StatefulSet as its controller does, and waits until the watch cache is current.</summary>
    public async Task SettleAsync()
    {
        foreach (var set in (await Client.AppsV1.ListNamespacedStatefulSetAsync(namespaceName, cancellationToken: cancellationToken)).Items)
        {
            set.Status = new() { ObservedGeneration = set.Metadata.Generation, UpdateRevision = TemplateRevision.Of(set) };
            await Client.AppsV1.ReplaceNamespacedStatefulSetStatusAsync(
                set.Initialize(),
                set.Name(),
                namespaceName,
                cancellationToken: cancellationToken
            );
        }

        var versions = (await Raw.ListOwnedAsync()).Select(item => $"{item["metadata"]!["resourceVersion"]}").ToHashSet();
        await Eventually.SucceedsAsync(
            () =>
            {
                IKubernetesObject<V1ObjectMeta>[] cached =
                [
                    .. View.StatefulSets.Objects.Values,
                    .. View.Pods.Objects.Values,
                    .. View.Services.Objects.Values,
                    .. View.ConfigMaps.Objects.Values,
                    .. View.Secrets!.Objects.Values,
                    .. View.DisruptionBudgets.Objects.Values,
                ];
                Assert.Equal(
                    versions,
                    cached.Where(item => item.GetLabel(ObjectLabels.Owner) is not null).Select(item => item.ResourceVersion()).ToHashSet()
                );
                return Task.CompletedTask;
            },
            () => "the watch cache is behind",
            cancellationToken
        );
    }

    /// <summary>Creates a PodDisruptionBudget that the operator does not own.</summary>
    public async Task CreateBudgetAsync(string label, string value)
    {
        var budget = new V1PodDisruptionBudget
        {
            Metadata = new() { Name = "other" },
            Spec = new()
            {
                MaxUnavailable = 1,
                Selector = new() { MatchLabels = new Dictionary<string, string> { [label] = value } },
            },
        };
        await Client.PolicyV1.CreateNamespacedPodDisruptionBudgetAsync(budget, namespaceName, cancellationToken: cancellationToken);
        await View.DisruptionBudgets.WaitAsync(new(namespaceName, "other"), found => found is not null, cancellationToken);
    }

    /// <summary>Applies a JSON merge patch as a user would.</summary>
    public async Task EditSecretAsync(string name, object patch)
    {
        var edited = await Client.CoreV1.PatchNamespacedSecretAsync(
            new(KubernetesJson.Serialize(patch), V1Patch.PatchType.MergePatch),
            name,
            namespaceName,
            fieldManager: "kubectl-edit",
            cancellationToken: cancellationToken
        );
        await View.Secrets!.WaitAsync(
            new(namespaceName, name),
            found => found?.ResourceVersion() == edited.ResourceVersion(),
            cancellationToken
        );
    }

    /// <summary>Deletes a shard's StatefulSet and configuration Secret, but not its pods.</summary>
    public async Task OrphanPodsAsync(ServerNames names, int shard)
    {
        var (set, secret) = (
            new ObjectKey(namespaceName, names.GetShardName(shard)),
            new ObjectKey(namespaceName, names.GetSecretName(shard))
        );
        await Kinds.StatefulSets.DeleteAsync(set, new(), cancellationToken);
        await Kinds.Secrets.DeleteAsync(secret, new(), cancellationToken);
        await View.StatefulSets.WaitAsync(set, found => found is null, cancellationToken);
        await View.Secrets!.WaitAsync(secret, found => found is null, cancellationToken);
    }

    public Task<ImmutableArray<DriftFact>> CompareAsync(ServerComparison context, ServerRendering rendering) =>
        _detector.DetectAsync(new ServerExpectedObjects(context, rendering).List(), cancellationToken);

    public Task RevertAsync(ServerComparison context, ServerRendering rendering, string target) =>
        api.Objects.RevertAsync(
            new ServerExpectedObjects(context, rendering) { IsRevert = true }
                .List()
                .RenderRevertTarget(View, target)!,
            context.Live.Drifts,
            context.Desired.Owner,
            cancellationToken
        );
}
