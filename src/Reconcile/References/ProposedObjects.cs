using GitOpsOperator.Drift.Cache;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.References;

/// <summary>Objects that another tool is about to apply. A plan uses them instead of the live objects with the same names.</summary>
/// <param name="Contents">The data of the Secrets and ConfigMaps.</param>
/// <param name="Resources">The selectable resources, such as monitors.</param>
public sealed record ProposedObjects(
    IReadOnlyDictionary<ReferencedObject, IReadOnlyDictionary<string, string>> Contents,
    ImmutableArray<CustomObject> Resources
)
{
    public static readonly ProposedObjects None = new(ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string>>.Empty, []);

    /// <summary>The ServiceAccounts, as <c>NAMESPACE/NAME</c>.</summary>
    public ImmutableArray<string> ServiceAccounts { get; init; } = [];

    /// <summary>
    /// The objects that pods and volumes depend on, such as Namespaces and quotas. A ResourceQuota, LimitRange or StorageClass has its
    /// typed model. For other kinds, only the kind, the namespace and the name are needed.
    /// </summary>
    public ImmutableArray<IKubernetesObject<V1ObjectMeta>> Prerequisites { get; init; } = [];

    /// <param name="namespaceName">Null for a cluster-scoped kind.</param>
    public bool Contains(string kind, string? namespaceName, string name) =>
        Prerequisites.Any(item => item.Kind == kind && item.Name() == name && (namespaceName is null || item.Namespace() == namespaceName));
}

/// <summary>The objects that a Helm chart has rendered for an upgrade.</summary>
public interface IChartOutput
{
    ProposedObjects Objects { get; }

    /// <summary>The locations of the rendered objects that cannot be parsed.</summary>
    ImmutableArray<SourceLocation> Unreadable { get; }

    /// <summary>Adds the rendered spec to a manifest that awaits one. Other manifests are returned unchanged.</summary>
    DesiredState ReadStateWithRenderedSpec(ClusterManifest manifest);
}
