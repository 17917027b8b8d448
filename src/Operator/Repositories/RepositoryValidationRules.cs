namespace GitOpsOperator.Operator.Repositories;

/// <summary>The validation rules that compare a repository's manifests with the existing clusters.</summary>
internal static class RepositoryValidationRules
{
    public static readonly Rule OtherRepository = new(
        "cluster-of-another-repository",
        "A manifest defines a cluster that belongs to another repository. The operator ignores this manifest."
    );

    public static readonly Rule NothingDefined = new(
        "nothing-defined-any-more",
        "A file that defined a cluster now has an error or defines no cluster. The cluster keeps its last accepted manifest."
    );

    public static readonly Rule FileTruncated = new(
        "file-truncated",
        "The file appears to be truncated, and a cluster's manifest is missing. The cluster keeps its last accepted manifest."
    );

    public static readonly Rule OutsidePath = new(
        "outside-path",
        "The file that defines a cluster is outside the configured path. The cluster keeps its last accepted manifest."
    );

    public static readonly Rule NotRenamed = new(
        "cluster-not-renamed",
        "Clusters cannot be renamed. Changing the name in a manifest creates a new, empty cluster, and the old cluster keeps its data."
    );

    public static readonly Rule PatternUnused = new(
        "pattern-without-cluster",
        "A rollout wave or maintenance window has a name pattern or label selector that matches no cluster in the repository."
    );

    public static readonly Rule PlainReadingKept = new(
        "plain-reading-kept",
        "The operator continues to read the folder as plain YAML, because switching to Kustomize could change the running clusters."
    );

    public static readonly ImmutableArray<Rule> All =
    [
        OtherRepository,
        NothingDefined,
        FileTruncated,
        OutsidePath,
        NotRenamed,
        PatternUnused,
        PlainReadingKept,
    ];

    /// <param name="reason">The description of the conflict, including how to resolve it.</param>
    public static Finding CreateOwnershipConflict(ClusterManifest manifest, string reason) =>
        new(FindingSeverity.Error, manifest.Location, "metadata.name", reason, OtherRepository.Id, manifest.Key);
}
