using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Alertmanager.Spec;

/// <summary>An Alertmanager manifest together with all AlertmanagerConfigs that it may select.</summary>
/// <param name="Spec">The spec as written, with the API server's defaults applied.</param>
/// <param name="Configs">All AlertmanagerConfigs in the same repository, ordered by key.</param>
public sealed record AlertmanagerManifest(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    SpecNode Spec,
    ImmutableArray<AlertmanagerConfigManifest> Configs
) : ClusterManifest(Key, Location, BlobId, Labels, Annotations), IHasSpec
{
    /// <summary>The image repository that is used if <c>spec.image</c> is not set. The version becomes the tag.</summary>
    public const string DefaultImageRepository = "quay.io/prometheus/alertmanager";

    private static readonly string[] ContainerLists = ["containers", "initContainers"];

    public override bool HasBaseResource => Spec["alertmanagerConfiguration"].Exists;

    public override bool IsSuspended => Spec["paused"].Boolean == true;

    public override bool DeletesVolumes => Spec["deleteVolumes"].Boolean == true;

    public AlertmanagerVersion Version =>
        AlertmanagerVersion.TryParse(Spec["version"].Text, out var version) ? version : RunningVersion ?? AlertmanagerVersion.Default;

    /// <summary>
    /// The last known good Alertmanager version, which applies if the manifest specifies no version. Null if that version is unknown or the
    /// cluster was not observed.
    /// </summary>
    public AlertmanagerVersion? RunningVersion { get; init; }

    /// <summary>The AlertmanagerConfigs whose manifests in Git are invalid. Their last known good versions remain active.</summary>
    public ImmutableArray<ClusterKey> BrokenConfigs { get; init; } = [];

    /// <summary>
    /// The unreadable files in Git, which may contain more AlertmanagerConfigs. Resources that were previously loaded from these files
    /// remain active.
    /// </summary>
    public UnreadFiles Unread { get; init; } = UnreadFiles.None;

    /// <summary>
    /// The <c>NAMESPACE/NAME</c> of the AlertmanagerConfig that serves as the base configuration. Null if the base configuration comes from
    /// a Secret.
    /// </summary>
    public string? BaseConfigName => Spec["alertmanagerConfiguration"]["name"].NonEmptyText is { } name ? $"{Key.Namespace}/{name}" : null;

    /// <summary>The name of the Secret that holds the base configuration, unless <see cref="BaseConfigName"/> is set.</summary>
    public string BaseSecretName => Spec["configSecret"].NonEmptyText ?? $"alertmanager-{Key.Name}";

    public override string? DefaultSecret => Spec["configSecret"].NonEmptyText is null && !HasBaseResource ? BaseSecretName : null;

    /// <summary>
    /// The fields of this manifest and of every AlertmanagerConfig in Git that the Alertmanager references or may select.
    /// </summary>
    public override ImmutableSortedDictionary<string, string> Fields
    {
        get
        {
            var selectableConfigsByName = Configs
                .Where(config => AwaitsSpec || MaySelect(config))
                .Select(config => KeyValuePair.Create($"{AlertmanagerConfigKind.KindName} {config.Name}", (ClusterManifest)config));
            return PossibleSelection.MergeFields(base.Fields, selectableConfigsByName);
        }
    }

    public override IEnumerable<string> ResourceFiles => Configs.Select(config => config.Location.Path);

    public override IEnumerable<string> SetNames => [GetStatefulSetName(Key)];

    public override IEnumerable<(string Field, string Image)> Images =>
        [
            ("spec.image", Spec["image"].NonEmptyText ?? DefaultImageRepository),
            .. ContainerLists.SelectMany(ListContainerImages),
            .. VolumeImages.Find(Spec, "spec"),
        ];

    public override IEnumerable<PodPrivilege> Privileges =>
        [
            .. PodPrivileges.Find(Spec, "spec"),
            .. PodPrivileges.FindInAnnotations(Spec["podMetadata"]["annotations"], "spec.podMetadata.annotations"),
        ];

    public override IEnumerable<(string Field, string Namespace)> SelectedNamespaces =>
        NamespaceLabels
            .ListNamespacesSelectedByName(Spec["alertmanagerConfigNamespaceSelector"])
            .Select(name => ("spec.alertmanagerConfigNamespaceSelector", name));

    public override (string Field, string Name)? ServiceAccount =>
        ("spec.serviceAccountName", Spec["serviceAccountName"].NonEmptyText ?? PodPrivileges.DefaultServiceAccount);

    /// <summary>Returns the StatefulSet name, which follows the naming scheme of prometheus-operator.</summary>
    public static string GetStatefulSetName(ClusterKey cluster) => $"alertmanager-{cluster.Name}";

    public override ClusterManifest WithLastKnownGood(ClusterManifest previousManifest)
    {
        var configs = Unread.KeepLastKnownGood(Configs, ((AlertmanagerManifest)previousManifest).Configs, BrokenConfigs);
        return this with { Configs = configs, BrokenConfigs = UnreadFiles.ListInvalidOrRetainedKeys(BrokenConfigs, Configs, configs) };
    }

    public override ClusterManifest WithSpecFrom(ClusterManifest specSource) =>
        this with
        {
            Spec = ((AlertmanagerManifest)specSource).Spec,
            Fields = base.Fields.SetItems(specSource.DesiredFields),
            UnknownFields = specSource.UnknownFields,
            AwaitsSpec = false,
        };

    public bool Equals(AlertmanagerManifest? other) =>
        base.Equals(other)
        && Spec == other.Spec
        && RunningVersion == other.RunningVersion
        && Configs.SequenceEqual(other.Configs)
        && BrokenConfigs.SequenceEqual(other.BrokenConfigs)
        && Unread.Equals(other.Unread);

    public override int GetHashCode() => HashCode.Combine(base.GetHashCode(), Configs.Length);

    internal ReloaderVariables ReadVariables() => new(Spec, Key.Namespace);

    internal bool RestrictsToNamespace(AlertmanagerConfigManifest config) => RestrictsToNamespace(config.Key.Namespace);

    /// <summary>Returns true if the matcher strategy restricts the AlertmanagerConfigs in a namespace to alerts from there.</summary>
    internal bool RestrictsToNamespace(string @namespace) =>
        Spec["alertmanagerConfigMatcherStrategy"]["type"].Text switch
        {
            "None" => false,
            "OnNamespaceExceptForAlertmanagerNamespace" => @namespace != Key.Namespace,
            _ => true,
        };

    internal bool MaySelect(AlertmanagerConfigManifest config) =>
        config.Name == BaseConfigName
        || PossibleSelection.MaySelect(
            Spec["alertmanagerConfigSelector"],
            Spec["alertmanagerConfigNamespaceSelector"],
            Key.Namespace,
            config
        );

    private IEnumerable<(string Field, string Image)> ListContainerImages(string listField)
    {
        foreach (var (index, container) in Spec[listField].Items.Index())
        {
            if (container["image"].NonEmptyText is { } image)
            {
                yield return ($"spec.{listField}[{index}].image", image);
            }
        }
    }
}

/// <summary>An AlertmanagerConfig manifest, which contains one tenant's receivers, route, inhibition rules and time intervals.</summary>
/// <param name="Spec">The spec as written. See <see cref="AlertmanagerConfigKind"/> for the differences between API versions.</param>
public sealed record AlertmanagerConfigManifest(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations,
    SpecNode Spec
) : ClusterManifest(Key, Location, BlobId, Labels, Annotations)
{
    /// <summary>The resource's <c>NAMESPACE/NAME</c>, which prefixes the names of its receivers and time intervals.</summary>
    public string Name => $"{Key.Namespace}/{Key.Name}";

    /// <summary>The <c>$(NAME)</c> references of a manifest in Git.</summary>
    public ValueList<LocatedValue> VariableReferences { get; init; } = [];

    /// <summary>The values that the top-level route requires for the <c>namespace</c> label.</summary>
    public ValueList<LocatedValue> NamespaceMatchers { get; init; } = [];
}
