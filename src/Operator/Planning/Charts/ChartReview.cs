using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Planning.Charts;

/// <summary>The changed Helm releases, and their effect on each cluster. Reviews and the <c>plan</c> command share this result.</summary>
internal sealed record ChartReview(ImmutableArray<ReleaseChange> Releases, ImmutableArray<ChartEffect> Effects)
{
    public static readonly ChartReview None = new([], []);

    /// <summary>The Kustomizations and Applications outside the configured path whose applied objects change.</summary>
    public ImmutableArray<ReleaseChange> Kustomizations { get; init; } = [];

    /// <summary>Why the releases could not be searched, or null.</summary>
    public string? SearchError { get; init; }

    public IEnumerable<Finding> Findings => Effects.SelectMany(effect => effect.Findings);

    public IEnumerable<string> NotChecked =>
        Effects.SelectMany(effect => effect.NotChecked).Distinct().Concat(SearchError is null ? [] : [$"Helm releases: {SearchError}"]);

    /// <summary>The objects that pods may need. A Secret's values reach a plan only through the manifest's overlay.</summary>
    public IEnumerable<Prerequisite> Prerequisites =>
        from release in Effects.SelectMany(effect => effect.Suppliers).Distinct()
        from item in release.After?.Objects ?? []
        where
            IsPrerequisite(item)
            && release.Before?.Objects.Any(previous => previous.Key == item.Key && previous.Root["spec"] == item.Root["spec"]) != true
        from prerequisite in Prerequisite.Read($"{item.Root}")
        select prerequisite.WithDefaultNamespace(item.Namespace).WithoutValues();

    /// <summary>Omits the releases of other environments.</summary>
    public IEnumerable<ReleaseReview> ListReleases()
    {
        var suppliers = Effects.SelectMany(effect => effect.Suppliers).ToHashSet();
        return Releases
            .Where(release => !release.IsOutsidePath || suppliers.Contains(release))
            .Select(release => Describe(release, suppliers.Contains(release)));
    }

    public ChartEffect? Find(ClusterKey cluster) => Effects.FirstOrDefault(effect => effect.Manifest.Key == cluster);

    private static bool IsPrerequisite(ChartObject item) => Prerequisite.MayBeIn($"kind: {item.Kind}");

    private ReleaseReview Describe(ReleaseChange release, bool isSupplier)
    {
        var isPlanned = release.After is not null;
        var summary = isPlanned ? release.DescribeVersions() : $"not planned: {release.AfterFailure}";
        var skippedChecks = isSupplier ? "" : string.Concat(release.NotChecked.Select(check => $". Not checked: {check}"));
        var unselectedObjects =
            from selection in Effects.SelectMany(effect => effect.Selections)
            where selection.Release == release
            group selection.IsSelected by selection.ObjectName into results
            where !results.Contains(true)
            select $"no server of this repository selects {results.Key}. Check its labels and those of its namespace";
        return new(release.Source, release.Location, summary + skippedChecks)
        {
            IsPlanned = isPlanned,
            IsEnabled = release.IsEnabled,
            TemporaryFailure = release.TemporaryFailure,
            Notes = [.. unselectedObjects, .. ChartNotes.List(release, includesSettings: false), .. ChartNotes.ListNewVersions(release)],
        };
    }
}
