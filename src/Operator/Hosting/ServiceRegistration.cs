using GitOpsOperator.Operator.Configuration;

namespace GitOpsOperator.Operator.Hosting;

internal static class ServiceRegistration
{
    /// <summary>Calls a constructor with the given arguments, which are matched by type. All other parameters are injected.</summary>
    public static T Create<T>(this IServiceProvider provider, params object[] arguments) =>
        ActivatorUtilities.CreateInstance<T>(provider, arguments);

    /// <summary>Registers a scoped service. The factory returns null if the repository's configuration disables the service.</summary>
    public static IServiceCollection AddScoped<T>(
        this IServiceCollection services,
        Func<IServiceProvider, RepositoryConfiguration, T?> create
    )
        where T : class =>
        services.AddScoped(provider => create(provider, provider.GetRequiredService<RepositoryServiceScopes.Current>().Repository)!);

    /// <summary>Lets singletons inject a scoped service of all repositories, as a dictionary that is keyed by repository name.</summary>
    public static IServiceCollection AddByRepository<T>(this IServiceCollection services)
        where T : class =>
        services.AddSingleton(provider => provider.GetRequiredService<RepositoryServiceScopes>().ResolveByRepository<T>());

    /// <summary>Returns a service that was registered with <see cref="AddByRepository{T}"/>.</summary>
    public static IReadOnlyDictionary<string, T> GetByRepository<T>(this IServiceProvider provider) =>
        provider.GetRequiredService<IReadOnlyDictionary<string, T>>();
}
