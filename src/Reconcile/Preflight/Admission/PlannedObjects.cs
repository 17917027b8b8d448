using GitOpsOperator.Reconcile.Preflight.Quotas;

namespace GitOpsOperator.Reconcile.Preflight.Admission;

/// <summary>The objects of a namespace at one point of a plan: the watch cache, overlaid with the plan's earlier writes.</summary>
internal sealed class PlannedObjects(KubernetesView view, Surroundings surroundings)
{
    private readonly Dictionary<(string Kind, string Name), IKubernetesObject<V1ObjectMeta>?> _written = [];

    public QuotaLedger Ledger { get; } = new(surroundings.Proposed.Freed);

    public IEnumerable<V1Pod> NewPods => _written.Values.OfType<V1Pod>().Where(pod => pod.Uid() is null);

    /// <summary>The pods and PVCs of the namespace that the operator knows.</summary>
    public IEnumerable<IKubernetesObject<V1ObjectMeta>> LiveObjects =>
        view
            .Pods.Objects.ListByPrefix(surroundings.Namespace, "")
            .Select(IKubernetesObject<V1ObjectMeta> (entry) => entry.Value)
            .Concat(view.Claims.Objects.ListByPrefix(surroundings.Namespace, "").Select(entry => entry.Value));

    /// <param name="clusterName">The value of the cluster label, or null for the pods without one, such as trial pods.</param>
    public IEnumerable<V1Pod> ListLivePods(string? clusterName) => view.Pods.ListByCluster(surroundings.Namespace, clusterName ?? "");

    /// <inheritdoc cref="ListLivePods"/>
    public IEnumerable<V1Pod> ListPods(string? clusterName) =>
        _written
            .Values.OfType<V1Pod>()
            .Where(pod => pod.GetLabel(ObjectLabels.Cluster) == clusterName)
            .Concat(ListLivePods(clusterName).Where(pod => !_written.ContainsKey((V1Pod.KubeKind, pod.Name()))));

    public IKubernetesObject<V1ObjectMeta>? Find(string kind, string name) =>
        _written.TryGetValue((kind, name), out var item) ? item : FindLive(kind, name);

    public IKubernetesObject<V1ObjectMeta>? FindLive(string kind, string name) => view.Find(kind, surroundings.Namespace, name);

    /// <summary>The cache omits the pods of another operator, but they count against the quota until a takeover replaces them.</summary>
    public async Task LoadForeignPodAsync(string name)
    {
        if (Find(V1Pod.KubeKind, name) is null)
        {
            var reading = await surroundings.ReadAsync(
                $"pod {name}",
                $"read Pod/{surroundings.Namespace}/{name}",
                () => surroundings.Client.CoreV1.ReadNamespacedPodAsync(name, surroundings.Namespace),
                pod => pod
            );
            _written.TryAdd((V1Pod.KubeKind, name), reading.Value);
        }
    }

    /// <param name="item">Null to delete the object.</param>
    public void Write(ObjectWrite cause, string kind, string name, IKubernetesObject<V1ObjectMeta>? item, QuotaError? quotaError = null)
    {
        Ledger.Record(cause, Find(kind, name), item, quotaError?.Requested);
        _written[(kind, name)] = item;
    }
}
