namespace GitOpsOperator.Operator.State;

/// <summary>The snapshots of the configured repositories, keyed by name. This class is thread-safe.</summary>
internal sealed class RepositorySnapshots
{
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, RepositorySnapshot> _repositories = [];

    public RepositorySnapshots(IEnumerable<RepositorySnapshot> initialSnapshots)
    {
        foreach (var repository in initialSnapshots)
        {
            _repositories[repository.Name] = repository;
        }
    }

    /// <summary>
    /// Raised with the repository's name after every poll, even if the repository has no new commit. Handlers run after the snapshot is
    /// updated and may run on any thread.
    /// </summary>
    public event Action<string>? Polled;

    public RepositorySnapshot this[string name]
    {
        get
        {
            lock (_lock)
            {
                return _repositories[name];
            }
        }
    }

    /// <summary>All repositories, in the order of the configuration.</summary>
    public IReadOnlyList<RepositorySnapshot> All
    {
        get
        {
            lock (_lock)
            {
                return [.. _repositories.Values];
            }
        }
    }

    /// <summary>Stores the result of a poll and notifies subscribers.</summary>
    public void PublishPollResult(RepositorySnapshot repository)
    {
        lock (_lock)
        {
            _repositories[repository.Name] = repository;
        }

        Polled?.Invoke(repository.Name);
    }
}
