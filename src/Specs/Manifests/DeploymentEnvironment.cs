namespace GitOpsOperator.Specs.Manifests;

/// <summary>One of the clusters or overlays that a preview covers. Several of them can define an object with the same name.</summary>
/// <param name="Name">The Argo CD destination, or else the file or overlay from which an object is reached.</param>
public sealed record DeploymentEnvironment(string Name)
{
    /// <summary>No name in Kubernetes contains this character.</summary>
    private const char KeySeparator = '@';

    public static readonly DeploymentEnvironment Unnamed = new("");

    /// <summary>The words that follow the name of an object in a message.</summary>
    public string Suffix => this == Unnamed ? "" : $" in {Name}";

    /// <summary>Flux keeps its own manifests in a subfolder of the cluster's folder.</summary>
    public static DeploymentEnvironment FromEntry(string path) => new(path.Replace("/flux-system", "", StringComparison.Ordinal));

    public static DeploymentEnvironment Of(ClusterManifest manifest) => Of(manifest.Origin, manifest.Location.Path);

    /// <returns>Null if all environments share the object.</returns>
    public static DeploymentEnvironment? Of(ClusterKey? key) => key?.Name.Split(KeySeparator, count: 2) is [_, var name] ? new(name) : null;

    /// <summary>Reads the manifests of all environments. A duplicate is an error only within one environment.</summary>
    public static DesiredState ReadAll(ImmutableArray<SourceFile> files, ManifestReader reader)
    {
        var state = reader.Read(files);
        if (!state.Findings.Any(finding => finding.Rule == ManifestRules.DefinedTwice.Id))
        {
            return state;
        }

        // Each read would otherwise evict the files of the other environments from the reader's cache.
        var states = files
            .GroupBy(file => Of(file.Rendering?.Origin, file.Path))
            .Select(group => reader.ReadWithoutCaching([.. group], refusedPaths: [], skippedPaths: [], meter: null))
            .ToList();
        return new([.. states.SelectMany(item => item.Manifests)], [.. states.SelectMany(item => item.Findings).Distinct()])
        {
            Resources = [.. states.SelectMany(item => item.Resources)],
        };
    }

    /// <summary>Returns a key that tells this environment's copy of an object from the others.</summary>
    public ClusterKey Qualify(ClusterKey key) => key with { Name = $"{key.Name}{KeySeparator}{Name}" };

    /// <summary>The external labels of a server often include the name of its environment.</summary>
    public bool IsNamedBy(IReadOnlySet<string> labelValues) => labelValues.Overlaps(Name.Split('/', ',', ' '));

    public override string ToString() => Name;

    private static DeploymentEnvironment Of(ManifestOrigin? origin, string path) =>
        origin?.Environment ?? new(Path.GetDirectoryName(path)!);
}
