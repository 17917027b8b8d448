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

/// <summary>One look at live clusters from where a command runs. Nothing is changed, and nothing is left on this machine.</summary>
internal sealed class LiveClusterSession : IAsyncDisposable
{
    /// <summary>What is said where the repositories can be read, and there is nothing to look at.</summary>
    public const string NothingDefined = "No document of the configured repositories defines a cluster";

    private readonly ScratchFolder _scratch;
    private readonly ServiceProvider _services;

    private LiveClusterSession(ScratchFolder scratch, ServiceProvider services) => (_scratch, _services) = (scratch, services);

    public IServiceProvider Services => _services;

    /// <summary>The commits that were read, a line for each repository.</summary>
    public ImmutableArray<string> Commits { get; private set; } = [];

    public FrozenDictionary<string, IClusterDomain> Domains =>
        field ??= _services.GetServices<IClusterDomain>().ToFrozenDictionary(domain => domain.Domain);

    /// <summary>Returns once it is known what Kubernetes has.</summary>
    /// <param name="configuration">Gets a state directory of its own: the mirrors of a running operator are that one's.</param>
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

    /// <summary>Reads what the configured repositories say now.</summary>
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

    /// <returns>Null where the account may list Secrets wherever clusters are looked for, or the API server does not tell.</returns>
    private static async Task<string?> FindDeniedSecretsAsync(OperatorConfiguration configuration, CancellationToken cancellationToken)
    {
        using var client = new Kubernetes(KubernetesAccess.Configuration(configuration.Kubeconfig, configuration.Context));
        await ApiServerProbe.AskAsync(client, TimeProvider.System, cancellationToken);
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
                    return $"this account may not list Secrets in {where}; grant it what deploy/plan/secrets.yaml has, or run the command "
                        + "inside the cluster";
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
