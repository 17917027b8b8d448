using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Net;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Hosting;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// A read-only session in which a command observes live clusters directly. Disposing of the session deletes the session's temporary files.
/// </summary>
internal sealed class LiveClusterSession : IAsyncDisposable
{
    /// <summary>The message to print if the repositories are readable but define no clusters.</summary>
    public const string NothingDefined = "The configured repositories contain no cluster manifests";

    private readonly ScratchFolder _scratch;
    private readonly ServiceProvider _services;

    private LiveClusterSession(ScratchFolder scratch, ServiceProvider services) => (_scratch, _services) = (scratch, services);

    public IServiceProvider Services => _services;

    /// <summary>The commits that were read, with one line for each repository.</summary>
    public ImmutableArray<string> Commits { get; private set; } = [];

    public FrozenDictionary<string, IClusterDomain> Domains =>
        field ??= _services.GetServices<IClusterDomain>().ToFrozenDictionary(domain => domain.Domain);

    /// <summary>Starts a session and waits until the live state has been loaded from Kubernetes.</summary>
    /// <param name="configuration">
    /// The configuration to use. The session replaces the state directory with a temporary directory, so that it does not modify the Git
    /// mirrors of a running operator.
    /// </param>
    public static async Task<LiveClusterSession> BeginAsync(
        OperatorConfiguration configuration,
        ILoggerFactory loggers,
        CancellationToken cancellationToken
    )
    {
        var scratch = new ScratchFolder();
        configuration.StateDirectory = scratch.Path;
        configuration.SecretsDenied = await FindDeniedSecretsAsync(configuration, cancellationToken);
        var look = new LiveClusterSession(scratch, OperatorServices.BuildForReading(configuration, loggers));
        try
        {
            await look._services.GetRequiredService<BackgroundWork>().StartWithinAsync(KubernetesAccess.Timeout, cancellationToken);
            return look;
        }
        catch
        {
            await look.DisposeAsync();
            throw;
        }
    }

    /// <summary>Fetches the configured repositories and returns their current manifests.</summary>
    public async Task<RevisionDocuments> ReadRepositoriesAsync(CancellationToken cancellationToken)
    {
        var all = new List<RevisionDocuments>();
        foreach (var repository in _services.GetRequiredService<RepositoryRegistry>().All)
        {
            try
            {
                var read = await repository.ReadWithoutApplyingAsync(cancellationToken);
                Commits = Commits.Add($"repository {repository.Name}: at {PlanText.ShortCommit(read.Revision!)}, the newest commit");
                all.Add(read);
            }
            catch (IOException unread)
            {
                throw new IOException($"repository {repository.Name}: {unread.Message}", unread);
            }
        }

        return new([.. all.SelectMany(one => one.Documents)], [.. all.SelectMany(one => one.Findings)]);
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        _scratch.Dispose();
    }

    /// <returns>
    /// The reason why the user is not allowed to list Secrets. Null if the user can list Secrets in all watched namespaces, or if the API
    /// server rejects the access review.
    /// </returns>
    private static async Task<string?> FindDeniedSecretsAsync(OperatorConfiguration configuration, CancellationToken cancellationToken)
    {
        using var client = new Kubernetes(KubernetesAccess.Configuration(configuration.Kubeconfig, configuration.Context));
        await ApiServerProbe.QueryAsync(client, TimeProvider.System, cancellationToken);
        await ApiServerProbe.PrintApiAddressAsync(client);
        string?[] everywhere = [null];
        foreach (var @namespace in configuration.Namespaces.Count == 0 ? everywhere : [.. configuration.Namespaces])
        {
            var right = new V1ResourceAttributes
            {
                Resource = "secrets",
                Verb = "list",
                NamespaceProperty = @namespace,
            };
            try
            {
                var review = await client.AuthorizationV1.CreateSelfSubjectAccessReviewAsync(
                    new() { Spec = new() { ResourceAttributes = right } },
                    cancellationToken: cancellationToken
                );
                if (!review.Status.Allowed)
                {
                    var where = @namespace is null ? "all namespaces" : $"namespace {@namespace}";
                    return $"the current user cannot list Secrets in {where}. Grant the permissions listed in deploy/plan/secrets.yaml, "
                        + "or run the command inside the Kubernetes cluster";
                }
            }
            catch (HttpOperationException e) when (e.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound)
            {
                return null;
            }
        }

        return null;
    }
}
