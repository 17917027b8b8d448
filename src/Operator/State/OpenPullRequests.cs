using System.Collections.Concurrent;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.State;

/// <param name="Repository">The repository's name in the configuration.</param>
/// <param name="Title">The title as the author wrote it.</param>
public sealed record OpenPull(string Repository, int Number, string Title, string Author, Review Review);

/// <summary>The open pull requests of all repositories, as of the last poll. This class is thread-safe.</summary>
internal sealed class OpenPullRequests
{
    private ImmutableSortedDictionary<string, ImmutableArray<OpenPull>> _byRepository = ImmutableSortedDictionary.Create<
        string,
        ImmutableArray<OpenPull>
    >(StringComparer.Ordinal);

    private readonly ConcurrentDictionary<string, string?> _errorsByRepository = [];

    public IEnumerable<OpenPull> All => Volatile.Read(ref _byRepository).Values.SelectMany(pulls => pulls);

    public void Set(string repository, ImmutableArray<OpenPull> pulls) =>
        ImmutableInterlocked.Update(ref _byRepository, byRepository => byRepository.SetItem(repository, pulls));

    /// <summary>Returns the reason why a comment or a commit status is missing or outdated, or null if all were posted.</summary>
    public string? FindError(string repository) => _errorsByRepository.GetValueOrDefault(repository);

    public void SetError(string repository, string? error) => _errorsByRepository[repository] = error;
}
