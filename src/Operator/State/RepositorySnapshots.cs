namespace GitOpsOperator.Operator.State;

/// <summary>What is known of the configured repositories, by their names. May be read and written from any thread.</summary>
internal sealed class RepositorySnapshots
{
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, RepositorySnapshot> _repositories = [];

    public RepositorySnapshots(IEnumerable<RepositorySnapshot> configured)
    {
        foreach (var repository in configured)
        {
            _repositories[repository.Name] = repository;
        }
    }

    /// <summary>
    /// Raised, from any thread and after the state has it, with the name of a repository that was polled, whether anything is new or not.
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

    /// <summary>A poll has ended, and this is what is known after it.</summary>
    public void Set(RepositorySnapshot repository)
    {
        lock (_lock)
        {
            _repositories[repository.Name] = repository;
        }

        Polled?.Invoke(repository.Name);
    }
}
