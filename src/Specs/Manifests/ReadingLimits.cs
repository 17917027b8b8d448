namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// Limits the memory and work that the operator spends on reading a repository. Repository content is untrusted, so the reader checks each
/// limit before it does the corresponding work.
/// </summary>
public sealed record ReadingLimits
{
    /// <summary>The depth limit for objects of any kind. They become JSON, whose parser stops at 64 levels.</summary>
    public const int MaxObjectDepth = 60;

    public int Files { get; init; } = 20_000;

    /// <summary>The maximum total size of all YAML files.</summary>
    public long TotalBytes { get; init; } = 64 << 20;

    public int FileBytes { get; init; } = 1 << 20;

    public int DocumentsPerFile { get; init; } = 1_000;

    /// <summary>The maximum nesting depth of mappings and lists.</summary>
    public int Depth { get; init; } = 32;

    /// <summary>The maximum number of keys and values in one document, counted with aliases expanded.</summary>
    public int NodesPerDocument { get; init; } = 100_000;

    /// <summary>The maximum estimated memory use of one document in bytes, with aliases expanded.</summary>
    public long MemoryPerDocument { get; init; } = 64 << 20;

    /// <summary>The maximum number of findings to show for one document. Additional findings are only counted.</summary>
    public int FindingsPerDocument { get; init; } = 50;
}
