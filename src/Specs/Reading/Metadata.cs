namespace GitOpsOperator.Specs.Reading;

/// <summary>The identity, labels and annotations that manifests of every kind have.</summary>
public sealed record Metadata(
    ClusterKey Key,
    SourceLocation Location,
    string BlobId,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableSortedDictionary<string, string> Annotations
);
