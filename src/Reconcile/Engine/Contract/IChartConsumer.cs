using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Reconcile.Engine.Contract;

/// <summary>A domain whose clusters read objects that Helm installs.</summary>
public interface IChartConsumer
{
    /// <summary>Predicts how the releases change the objects that a cluster reads. This method changes nothing.</summary>
    Task<ChartEffect> PredictAsync(ClusterManifest manifest, IReadOnlyList<ReleaseChange> releases, CancellationToken cancellationToken);
}

/// <summary>Whether a cluster selects a new or changed object of a release.</summary>
public sealed record ChartSelection(ReleaseChange Release, string ObjectName, bool IsSelected);

/// <summary>The effect of changed Helm releases on one cluster.</summary>
public sealed record ChartEffect(ClusterManifest GitManifest)
{
    /// <summary>The manifest whose plan assumes that the releases are installed.</summary>
    public ClusterManifest Manifest { get; init; } = GitManifest;

    /// <summary>The changed fields of the spec, and one item for each other changed object.</summary>
    public ImmutableArray<FieldChange> Fields { get; init; } = [];

    /// <summary>Why the cluster cannot be planned, with the fix and without a period. Null if it can be planned.</summary>
    public string? Error { get; init; }

    /// <summary>The errors and the new warnings of the rendered spec.</summary>
    public ImmutableArray<Finding> Findings { get; init; } = [];

    /// <inheritdoc cref="Review.SkippedChecks"/>
    public ImmutableArray<string> NotChecked { get; init; } = [];

    /// <summary>The releases that provide the cluster's spec or change its objects.</summary>
    public ImmutableArray<ReleaseChange> Suppliers { get; init; } = [];

    public ImmutableArray<ChartSelection> Selections { get; init; } = [];

    public bool IsEmpty => Fields.IsEmpty && Error is null;

    public bool CanBePlanned => Error is null && Findings.All(finding => finding.Severity != FindingSeverity.Error);

    /// <summary>Decides by names, for a review that must not read the live state.</summary>
    public static ChartEffect Guess(ClusterManifest manifest, IReadOnlyList<ReleaseChange> releases) =>
        manifest.AwaitsSpec && releases.FirstOrDefault(release => release.MaySupply(manifest.Key)) is { } supplier
            ? ForUnplanned(manifest, supplier)
            : new(manifest);

    public static ChartEffect ForUnplanned(ClusterManifest manifest, ReleaseChange supplier) =>
        new(manifest)
        {
            Error = $"{supplier.Source} supplies objects of this server, but was not planned: {supplier.AfterFailure}",
            Suppliers = [supplier],
        };
}
