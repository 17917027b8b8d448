using System.Text.Json;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Reconcile.Objects.References;

/// <summary>Objects that another tool is about to apply. A plan uses them instead of the live objects with the same names.</summary>
public sealed record ProposedObjects : ManifestOverlay
{
    public static readonly ProposedObjects None = new();

    /// <summary>
    /// The objects that pods and volumes depend on, such as quotas. A Namespace, ResourceQuota, LimitRange or StorageClass has its
    /// typed model. For other kinds, only the kind, the namespace and the name are needed.
    /// </summary>
    public ImmutableArray<IKubernetesObject<V1ObjectMeta>> Prerequisites { get; init; } = [];

    /// <summary>The <see cref="Prerequisite.Data"/> of the Secrets and ConfigMaps among the prerequisites.</summary>
    public ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string?>?> DeclaredData { get; private init; } =
        ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string?>?>.Empty;

    /// <summary>The prerequisites that plans ignore because they are invalid, each as <c>subject: reason</c>.</summary>
    public ImmutableArray<string> NotChecked { get; private init; } = [];

    /// <summary>The <see cref="Prerequisite.OutsidePath"/> of each prerequisite that has one.</summary>
    public ImmutableDictionary<(string Kind, string? Namespace, string Name), string> OutsidePaths { get; private init; } = [];

    /// <summary>The objects that the change removes from Git.</summary>
    public ImmutableArray<Prerequisite> Removed { get; init; } = [];

    /// <summary>The parts of the namespace's quotas that other clusters of the change free.</summary>
    public ImmutableArray<FreedQuota> Freed { get; init; } = [];

    private ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string?>?> Fingerprints { get; init; } = [];

    /// <summary>Adds prerequisites. If an object occurs more than once, its first definition is used.</summary>
    public ProposedObjects With(IEnumerable<Prerequisite> prerequisites) =>
        prerequisites
            .Select(item => item.WithDefaultNamespace("default"))
            .Where(item => MetadataStyle.Object.IsValidName(item.Name) && !Contains(item.Kind, item.Namespace, item.Name))
            .DistinctBy(item => item.Key)
            .Aggregate(this, (objects, item) => objects.Add(item));

    private ProposedObjects Add(Prerequisite item)
    {
        try
        {
            IKubernetesObject<V1ObjectMeta> model = item.Kind switch
            {
                V1ResourceQuota.KubeKind => KubernetesJson.Deserialize<V1ResourceQuota>(item.Json),
                V1Namespace.KubeKind => KubernetesJson.Deserialize<V1Namespace>(item.Json),
                V1LimitRange.KubeKind => KubernetesJson.Deserialize<V1LimitRange>(item.Json),
                V1StorageClass.KubeKind => KubernetesJson.Deserialize<V1StorageClass>(item.Json),
                _ => new CustomObject
                {
                    Kind = item.Kind,
                    Metadata = new() { Name = item.Name },
                },
            };
            model.Metadata.NamespaceProperty = item.Namespace;
            var reference = new ReferencedObject(item.Kind == V1Secret.KubeKind, item.Namespace ?? "", item.Name);
            var hasData = item.Kind is V1Secret.KubeKind or V1ConfigMap.KubeKind;
            return this with
            {
                Prerequisites = Prerequisites.Add(model),
                OutsidePaths = item.OutsidePath is { } path ? OutsidePaths.SetItem(item.Key, path) : OutsidePaths,
                DeclaredData = hasData ? DeclaredData.SetItem(reference, item.Data) : DeclaredData,
                Fingerprints = hasData ? Fingerprints.SetItem(reference, item.Fingerprints) : Fingerprints,
            };
        }
        catch (Exception error)
            when (error is JsonException or FormatException or ArgumentException or ArithmeticException or InvalidOperationException)
        {
            return this with { NotChecked = NotChecked.Add($"{item.Kind} {item.Name}: its manifest has an invalid value") };
        }
    }

    /// <summary>Identifies the passwords that a user has after the change. Null if the change does not show them all.</summary>
    public string?[]? FindFingerprints(string namespaceName, UserPassword password)
    {
        var byKey = Fingerprints.GetValueOrDefault(new(IsSecret: true, namespaceName, password.Secret));
        string?[] found = [byKey?.GetValueOrDefault(password.Key), byKey?.GetValueOrDefault(password.PreviousKey ?? "", defaultValue: "")];
        return found.Contains(null) ? null : found;
    }

    public bool Removes(string kind, string namespaceName, string name) =>
        Removed.Any(item => item.Kind == kind && item.Name == name && item.AppliesTo(namespaceName));

    /// <summary>Returns false if the change lists the keys of the object, and omits this key.</summary>
    public bool MayHaveKey(ReferencedObject reference, string? key) =>
        key is null || DeclaredData.GetValueOrDefault(reference)?.ContainsKey(key) != false;

    /// <param name="namespaceName">Null for a cluster-scoped kind.</param>
    public bool Contains(string kind, string? namespaceName, string name) =>
        Prerequisites.Any(item => item.Kind == kind && item.Name() == name && (namespaceName is null || item.Namespace() == namespaceName));
}

public sealed record FreedQuota(string Quota, string Resource, decimal Amount);
