using System.Collections.Immutable;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>The place of a working folder, or of one file, in the repository that it will be committed to.</summary>
internal sealed class FolderPlace
{
    private readonly string _path;
    private readonly bool _isFile;
    private readonly ImmutableArray<RepositoryConfiguration> _repositories;

    /// <param name="path">From the repository's root. Empty for the root itself.</param>
    /// <param name="repositories">The entries of the configuration that follow the repository.</param>
    private FolderPlace(string path, bool isFile, ImmutableArray<RepositoryConfiguration> repositories) =>
        (_path, _isFile, _repositories) = (path, isFile, repositories);

    /// <summary>The entries of the configuration that follow the repository.</summary>
    public ImmutableArray<RepositoryConfiguration> Repositories => _repositories;

    /// <summary>Whether the repository was not recognised by its URL, but taken from a running cluster of the folder.</summary>
    public bool IsGuessed { get; private init; }

    /// <summary>What operators read of the repository, for messages.</summary>
    public string Followed => string.Join(" and ", _repositories.Select(repository => $"{repository.Path}/").Distinct());

    /// <summary>Finds the place by git's copy of the repository, else by clusters that the folder defines and that run.</summary>
    /// <param name="documents">The documents in the folder.</param>
    /// <param name="known">What the running operator says of clusters. Empty if it was not asked.</param>
    /// <returns>Null if the folder belongs to no repository that is followed.</returns>
    public static FolderPlace? Find(
        string folder,
        IEnumerable<RepositoryConfiguration> configured,
        IEnumerable<ClusterDocument> documents,
        IReadOnlyCollection<ClusterReportDto> known
    )
    {
        var common = documents
            .Join(
                known,
                document => document.Key.ToString(),
                cluster => cluster.Cluster,
                (document, cluster) => (document.Entry.Path, cluster)
            )
            .FirstOrDefault(pair => $"/{pair.cluster.Path}".EndsWith($"/{pair.Path}", StringComparison.Ordinal));
        var copy = WorkingCopy.Find(folder);
        var repositories = configured.Where(repository => copy?.IsOf(repository.Url) == true).ToImmutableArray();
        var isGuessed = repositories.IsEmpty;
        if (isGuessed && common.cluster is { } cluster)
        {
            repositories = [.. configured.Where(repository => cluster.Repository is null || repository.Name == cluster.Repository)];
        }

        if (repositories.IsEmpty)
        {
            return null;
        }

        var path = copy?.PathOf(folder) ?? common.cluster!.Path![..^common.Path.Length].TrimEnd('/');
        return new(path, File.Exists(folder), repositories) { IsGuessed = isGuessed };
    }

    /// <summary>Returns whether an operator reads a file of the folder.</summary>
    public bool IsFollowed(string file) => FindRepository(file) is not null;

    /// <summary>Returns the entry of the configuration that has an operator read a file of the folder. Null if none has.</summary>
    public RepositoryConfiguration? FindRepository(string file) =>
        _repositories.FirstOrDefault(repository => repository.Scope.Contains(PathInRepository(file)));

    /// <summary>Converts a path that is relative to the folder into a path from the repository's root.</summary>
    public string PathInRepository(string file) => _isFile ? _path : TreePath.Join(_path, file) ?? file;

    /// <summary>Returns whether the document that defines a live cluster belongs into the folder.</summary>
    public bool Has(ClusterReportDto cluster) =>
        cluster.Path is { } file
        && (_path.Length == 0 || file == _path || file.StartsWith($"{_path}/", StringComparison.Ordinal))
        && _repositories.Any(repository =>
            repository.Scope.Contains(file) && (cluster.Repository is null || cluster.Repository == repository.Name)
        );
}
