using GitOpsOperator.Operator.ChangeControl;

namespace GitOpsOperator.Operator.Repositories.Evaluation;

/// <param name="AcceptedKeys">The clusters that receive their manifests when their waves start.</param>
/// <param name="RemovedKeys">The clusters whose manifests were removed.</param>
/// <param name="BulkErrors">An error for each cluster that <paramref name="BulkRefusal"/> holds at its previous manifest.</param>
internal sealed record RevisionOutcome(
    ImmutableHashSet<ClusterKey> AcceptedKeys,
    ImmutableArray<ClusterKey> RemovedKeys,
    ImmutableArray<Finding> ConflictErrors,
    ImmutableArray<AttemptedRename> Renames,
    BulkRefusal? BulkRefusal,
    ImmutableArray<Finding> BulkErrors
)
{
    public IEnumerable<Finding> RenameWarnings => Renames.Select(rename => rename.Warning);

    public ImmutableArray<SourcedManifest> SelectAcceptedManifests(ImmutableArray<SourcedManifest> manifests) =>
        manifests.RemoveAll(manifest => !AcceptedKeys.Contains(manifest.Cluster));

    /// <summary>Returns the accepted manifests, with the notes that their plans show.</summary>
    public ImmutableArray<SourcedManifest> SelectManifestsForPlans(ImmutableArray<SourcedManifest> manifests) =>
        [.. SelectAcceptedManifests(manifests).Select(AddRenameNote)];

    private SourcedManifest AddRenameNote(SourcedManifest manifest)
    {
        var rename = Renames.FirstOrDefault(candidate => candidate.Added.Key == manifest.Cluster);
        return rename is null ? manifest : new(manifest.Manifest, manifest.ManifestRevision with { Note = rename.Warning.Message });
    }
}

/// <summary>A new cluster whose manifest replaces the manifest of an existing cluster in the same file.</summary>
internal sealed record AttemptedRename(ClusterManifest Added, ClusterKey Former)
{
    public Finding Warning =>
        new(
            FindingSeverity.Warning,
            Added.Location,
            "metadata.name",
            $"clusters cannot be renamed, so {Added.Key} will be a new, empty cluster. {Former} keeps running with its data, but is no "
                + "longer managed. To migrate the data, see docs/git/removed-manifests.md#rename-a-cluster",
            RepositoryValidationRules.NotRenamed.Id,
            Added.Key
        );
}
