using System.Collections.Immutable;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>One Alertmanager with every AlertmanagerConfig that it may select.</summary>
/// <param name="Spec">As written, with the API server's defaults.</param>
/// <param name="Configs">Every AlertmanagerConfig of the same repository, by key.</param>
public sealed record AlertmanagerDocument(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    SpecNode Spec,
    ImmutableArray<AlertmanagerConfigDocument> Configs
) : ClusterDocument(Key, Location, BlobId, Labels, Annotations)
{
    /// <summary>What runs where <c>spec.image</c> is absent, with the version as its tag.</summary>
    public const string DefaultImageRepository = "quay.io/prometheus/alertmanager";

    private static readonly string[] ContainerLists = ["containers", "initContainers"];

    public AlertmanagerVersion Version =>
        AlertmanagerVersion.TryParse(Spec["version"].Text, out var version) ? version : Running ?? AlertmanagerVersion.Default;

    /// <summary>The release last at work, which counts if the document names none. Null if there is none, or nobody has looked.</summary>
    public AlertmanagerVersion? Running { get; init; }

    /// <summary>The parts whose documents in git cannot be used now; what was known of them before stays in force.</summary>
    public ImmutableArray<ClusterKey> BrokenConfigs { get; init; } = [];

    /// <summary>Files that cannot be read and may hold more parts. What was in them before stays in force.</summary>
    public UnreadFiles Unread { get; init; } = UnreadFiles.None;

    /// <summary>
    /// <c>NAMESPACE/NAME</c> of the AlertmanagerConfig that everything else is merged into. Null if that is no AlertmanagerConfig.
    /// </summary>
    public string? BaseConfig => Spec["alertmanagerConfiguration"]["name"].NonEmptyText is { } name ? $"{Key.Namespace}/{name}" : null;

    /// <summary>Includes those of every AlertmanagerConfig that it names or may select, as far as git tells.</summary>
    public override ImmutableSortedDictionary<string, string> Fields =>
        PossibleSelection.Join(
            base.Fields,
            Configs
                .Where(MaySelect)
                .Select(config => KeyValuePair.Create($"{AlertmanagerConfigKind.KindName} {config.Name}", (ClusterDocument)config))
        );

    public override IEnumerable<string> PartFiles => Configs.Select(config => config.Location.Path);

    public override IEnumerable<string> SetNames => [SetName(Key)];

    public override IEnumerable<(string Field, string Image)> Images =>
        [
            ("spec.image", Spec["image"].NonEmptyText ?? DefaultImageRepository),
            .. ContainerLists.SelectMany(list =>
                Spec[list]
                    .Items.Select((container, index) => (Field: $"spec.{list}[{index}].image", Image: container["image"].NonEmptyText))
                    .Where(entry => entry.Image is not null)
                    .Select(entry => (entry.Field, entry.Image!))
            ),
            .. VolumeImages.Find(Spec, "spec"),
        ];

    public override IEnumerable<PodPrivilege> Privileges =>
        [
            .. PodPrivileges.Find(Spec, "spec"),
            .. PodPrivileges.OfAnnotations(Spec["podMetadata"]["annotations"], "spec.podMetadata.annotations"),
        ];

    public override IEnumerable<(string Field, string Namespace)> SelectedNamespaces =>
        NamespaceLabels
            .ListNamed(Spec["alertmanagerConfigNamespaceSelector"])
            .Select(name => ("spec.alertmanagerConfigNamespaceSelector", name));

    public override (string Field, string Name)? ServiceAccount =>
        ("spec.serviceAccountName", Spec["serviceAccountName"].NonEmptyText ?? PodPrivileges.DefaultServiceAccount);

    /// <summary>Returns the name of the StatefulSet, as prometheus-operator gives it.</summary>
    public static string SetName(ClusterKey cluster) => $"alertmanager-{cluster.Name}";

    /// <inheritdoc/>
    public override ClusterDocument After(ClusterDocument before)
    {
        var configs = Unread.Keep(Configs, ((AlertmanagerDocument)before).Configs, BrokenConfigs);
        return this with { Configs = configs, BrokenConfigs = UnreadFiles.AddKept(BrokenConfigs, Configs, configs) };
    }

    public bool Equals(AlertmanagerDocument? other) =>
        base.Equals(other)
        && Spec == other.Spec
        && Running == other.Running
        && Configs.SequenceEqual(other.Configs)
        && BrokenConfigs.SequenceEqual(other.BrokenConfigs)
        && Unread.Equals(other.Unread);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Configs.Length);

    private bool MaySelect(AlertmanagerConfigDocument config) =>
        config.Name == BaseConfig
        || PossibleSelection.Includes(
            Spec["alertmanagerConfigSelector"],
            Spec["alertmanagerConfigNamespaceSelector"],
            Key.Namespace,
            config
        );
}

/// <summary>A piece of configuration that Alertmanagers select: receivers, a route, inhibitions and time intervals of one tenant.</summary>
/// <param name="Spec">As written; <see cref="AlertmanagerConfigKind"/> says how versions differ.</param>
public sealed record AlertmanagerConfigDocument(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    SpecNode Spec
) : ClusterDocument(Key, Location, BlobId, Labels, Annotations)
{
    /// <summary><c>NAMESPACE/NAME</c>, with which every name that it gives begins.</summary>
    public string Name => $"{Key.Namespace}/{Key.Name}";
}
