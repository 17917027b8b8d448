using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Specs.Checkouts;

/// <summary>The objects, releases and files before and after a change. Pull requests, <c>plan</c> and <c>preview</c> start here.</summary>
/// <param name="GitChanges">The paths that Git reports as changed. A review has only those outside its configured path.</param>
public sealed record RenderedChange(CheckoutVersion Before, CheckoutVersion After, IReadOnlySet<string> GitChanges)
{
    public static readonly RenderedChange Empty = new(CheckoutVersion.Empty, CheckoutVersion.Empty, ImmutableHashSet<string>.Empty);

    public IEnumerable<CheckoutVersion> Versions => [Before, After];

    /// <summary>Both versions of each cluster's manifest, by environment.</summary>
    public IEnumerable<RenderedObject> Clusters => RenderedObject.List(Before.Manifests.Manifests, After.Manifests.Manifests, After);

    /// <summary>Both versions of each monitor, rule and route, by environment.</summary>
    public IEnumerable<RenderedObject> Resources => RenderedObject.List(Before.Manifests.Resources, After.Manifests.Resources, After);

    public IReadOnlyList<ReleaseChange> Releases { get; init; } = [];

    /// <summary>The releases that were not rendered and are not reported, because they are ignored or unrelated.</summary>
    public IReadOnlyList<ReleaseChange> OmittedReleases { get; init; } = [];

    public IEnumerable<ReleaseChange> AllReleases => Releases.Concat(OmittedReleases);

    /// <summary>Why the releases could not be searched, or null.</summary>
    public string? ReleaseError { get; init; }

    /// <summary>The Kustomizations and Applications outside a repository's configured path whose applied objects change.</summary>
    public IReadOnlyList<ReleaseChange> Kustomizations { get; init; } = [];

    /// <summary>The changed files that are the source of no resource and of no release.</summary>
    public IEnumerable<string> UnconsumedPaths =>
        ChangedPaths
            .Union(GitChanges)
            .Except(Versions.SelectMany(version => version.Manifests.Resources).SelectMany(RenderedObject.ListFiles))
            .Where(path => !Releases.Any(release => release.Reads(path)));

    /// <summary>The checkout's remotes, in the form <c>HOST/OWNER/NAME</c>.</summary>
    public IReadOnlyList<string> RemoteIdentities { get; init; } = [];

    /// <summary>An unmodified file also counts if only one version includes it.</summary>
    public IEnumerable<string> ChangedPaths => Before.Files.Keys.Union(After.Files.Keys).Where(IsChanged);

    public bool IsChanged(string path) => GitChanges.Contains(path) || Before.Files.ContainsKey(path) != After.Files.ContainsKey(path);

    public bool IsChanged(CheckoutFile file) => file.Origin?.IsChanged ?? IsChanged(file.Path);

    public bool IsReadByUnrenderedRelease(string path) => Releases.Any(release => !release.IsRendered() && release.Reads(path));

    public bool Keeps(string path) => Before.Files.ContainsKey(path) && After.Files.ContainsKey(path);

    /// <summary>Returns true if a rule or a manifest with this location comes from the output of a release.</summary>
    public bool IsRendered(SourceLocation? location) => Releases.Any(release => release.Location == location);

    /// <summary>Returns the findings of a changed file, at the location where the user can correct them.</summary>
    public IEnumerable<Finding> SelectFindingsIfChanged(CheckoutFile file, IEnumerable<Finding> findings) =>
        findings.Where(_ => IsChanged(file)).Select(finding => file.Origin?.Relocate(finding) ?? finding);

    public IEnumerable<CheckoutFile> ListVersions(string path) =>
        Versions.Select(version => version.Files.GetValueOrDefault(path)).OfType<CheckoutFile>();
}
