using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>What one entry of the configuration follows: a folder of a repository.</summary>
/// <param name="Name">As the configuration has it.</param>
/// <param name="Path">From the repository's root; empty for all of it.</param>
/// <param name="FormerUrls">Where the repository was before.</param>
internal sealed record RepositoryScope(string Name, string Url, string Path, ImmutableArray<string> FormerUrls)
{
    /// <summary>The service account that manages its clusters, as <c>NAMESPACE/NAME</c>. Null for the operator's own.</summary>
    public string? ServiceAccount { get; init; }

    /// <summary>What its documents may decide on.</summary>
    public DocumentPolicy Policy { get; init; } = DocumentPolicy.Everything;

    /// <summary>Whether a file, given from the repository's root, is within the folder.</summary>
    public bool Contains(string file) => Path.Length == 0 || file == Path || file.StartsWith($"{Path}/", StringComparison.Ordinal);
}
