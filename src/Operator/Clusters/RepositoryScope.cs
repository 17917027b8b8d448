namespace GitOpsOperator.Operator.Clusters;

/// <summary>Identifies the repository and folder that one entry in the configuration tracks.</summary>
/// <param name="Path">The folder, relative to the repository's root. Empty for the whole repository.</param>
internal sealed record RepositoryScope(string Name, string Url, string Path, ImmutableArray<string> FormerUrls)
{
    /// <summary>
    /// The service account that manages the repository's clusters, as <c>NAMESPACE/NAME</c>. Null means the operator's own account.
    /// </summary>
    public string? ServiceAccount { get; init; }

    public ManifestPolicy Policy { get; init; } = ManifestPolicy.Everything;

    /// <summary>Returns whether a file is inside the folder. The file's path is relative to the repository's root.</summary>
    public bool Contains(string file) => Path.Length == 0 || file == Path || file.StartsWith($"{Path}/", StringComparison.Ordinal);
}
