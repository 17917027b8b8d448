using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>The validation rules that compare a repository's manifests with the existing clusters.</summary>
internal static class RepositoryRules
{
    public static readonly Rule OtherRepository = new(
        "cluster-of-another-repository",
        "A document defines a cluster that belongs to another repository; the cluster stays as that one has it."
    );

    public static readonly Rule NothingDefined = new(
        "nothing-defined-any-more",
        "A file that defined a cluster now has an error or defines no cluster. The cluster keeps its last accepted manifest."
    );

    public static readonly Rule FileTruncated = new(
        "file-truncated",
        "A file was cut off before the manifest of a cluster. The cluster keeps its last accepted manifest."
    );

    public static readonly Rule OutsidePath = new(
        "outside-path",
        "A cluster's file is there, but outside the folder that is followed now; the cluster is kept as it was accepted."
    );

    public static readonly Rule NotRenamed = new(
        "cluster-not-renamed",
        "A proposal puts another name where a cluster was defined; that is a new cluster, and the former one keeps its data."
    );

    public static readonly Rule PatternUnused = new(
        "pattern-without-cluster",
        "A wave or a maintenance window of the configuration asks for clusters that the repository does not have, so it protects none."
    );

    public static readonly Rule PlainReadingKept = new(
        "plain-reading-kept",
        "Kustomize would change clusters that run from a plain reading of the folder, so the plain reading is kept."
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

    /// <param name="why">The description of the conflict, including how to resolve it.</param>
    public static Finding OfAnother(ClusterDocument document, string why) =>
        new(FindingSeverity.Error, document.Location, "metadata.name", why, OtherRepository.Id, document.Key);
}
