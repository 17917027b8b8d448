using GitOpsOperator.Operator.Configuration;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Holds one dependency injection scope for each repository. The scopes live as long as the process, so a scoped service exists once for
/// each repository.
/// </summary>
internal sealed class RepositoryServiceScopes : IDisposable
{
    private readonly OrderedDictionary<string, IServiceScope> _scopes = [];

    public RepositoryServiceScopes(OperatorConfiguration configuration, IServiceScopeFactory factory)
    {
        foreach (var repository in configuration.Repositories)
        {
            _scopes.Add(repository.Name, factory.CreateScope());
            this[repository.Name].GetRequiredService<Current>().Repository = repository;
        }
    }

    public IServiceProvider this[string repository] => _scopes[repository].ServiceProvider;

    /// <summary>Returns a scoped service of each repository that has it, keyed by name and in the order of the configuration.</summary>
    public IReadOnlyDictionary<string, T> ResolveByRepository<T>()
        where T : class
    {
        var servicesByRepository = new OrderedDictionary<string, T>();
        foreach (var (repositoryName, scope) in _scopes)
        {
            if (scope.ServiceProvider.GetService<T>() is { } service)
            {
                servicesByRepository.Add(repositoryName, service);
            }
        }

        return servicesByRepository;
    }

    public void Dispose()
    {
        foreach (var scope in _scopes.Values)
        {
            scope.Dispose();
        }
    }

    internal sealed class Current
    {
        public RepositoryConfiguration Repository
        {
            get => field ?? throw new InvalidOperationException("Cannot resolve a repository's service outside the repository's scope");
            set;
        }
    }
}
