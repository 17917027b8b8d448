using System.Collections.Frozen;
using GitOpsOperator.Cli.Checking;
using GitOpsOperator.Operator.Applied.Plans;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.Planning.Charts;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Plans.Text;

namespace GitOpsOperator.Cli.Planning;

/// <summary>
/// A read-only session in which a command observes live clusters directly. Disposing of the session deletes the session's temporary files.
/// </summary>
internal sealed class LiveClusterSession : IAsyncDisposable
{
    private readonly ScratchFolder _scratch = new();
    private readonly ILoggerFactory _loggers = OperatorLogging.Create(LogLevel.Warning);
    private readonly ServiceProvider _services;

    private LiveClusterSession(OperatorConfiguration configuration)
    {
        configuration.StateDirectory = _scratch.Path;
        _services = OperatorServices.BuildForReading(configuration, _loggers);
    }

    public AppliedPlanner Applied => _services.GetRequiredService<AppliedPlanner>();

    public ReviewBuilder Reviews => _services.GetRequiredService<ReviewBuilder>();

    /// <summary>The commits that were read, with one line for each repository.</summary>
    public ImmutableArray<string> CommitDescriptions { get; private set; } = [];

    /// <summary>A request for each manifest that <see cref="ReadRepositoriesAsync"/> has read.</summary>
    public List<PlanRequest> PlanRequests { get; } = [];

    public CapabilityReader Capabilities => field ??= new(_services.GetRequiredService<IKubernetes>(), TimeProvider.System);

    public string? StopReason => _services.GetRequiredService<StopSwitch>().StopDenial?.Reason;

    public FrozenDictionary<string, IClusterDomain> DomainsByName =>
        field ??= _services.GetServices<IClusterDomain>().ToFrozenDictionary(domain => domain.Domain);

    /// <summary>Starts a session and waits until the live state has been loaded from Kubernetes.</summary>
    /// <param name="configuration">
    /// The configuration to use. The session replaces the state directory with a temporary directory, so that it does not modify the Git
    /// mirrors of a running operator.
    /// </param>
    /// <param name="whileLoadingAsync">Work that does not need the live state, and runs while that state loads.</param>
    public static async Task<LiveClusterSession> BeginAsync(
        OperatorConfiguration configuration,
        Terminal terminal,
        CancellationToken cancellationToken,
        IEnumerable<string>? neededNamespaces = null,
        Func<LiveClusterSession, Task>? whileLoadingAsync = null
    )
    {
        using var client = await ApiServerProbe.ConnectAsync(configuration, terminal, cancellationToken);
        var access = new AccessReviews(client, account: null);
        var ownNamespaces = (neededNamespaces ?? []).Distinct().Where(configuration.AppliedPolicy.AllowsNamespace).ToList();
        if (ownNamespaces.Count > 0 && await access.FindListDenialAsync("pods", configuration.Namespaces, cancellationToken) is not null)
        {
            // An application team can read only its own namespaces. The plan then names the cluster-wide checks that did not run.
            configuration.Namespaces = ownNamespaces;
        }

        configuration.SecretsDenied = await access.FindSecretAccessErrorAsync(configuration.Namespaces, cancellationToken);
        await configuration.LoadToolsFromPathAsync(cancellationToken);
        var session = new LiveClusterSession(configuration);
        try
        {
            await Task.WhenAll(
                session._services.GetRequiredService<BackgroundWork>().StartWatchesAsync(KubernetesAccess.Timeout, cancellationToken),
                whileLoadingAsync?.Invoke(session) ?? Task.CompletedTask
            );
            return session;
        }
        catch
        {
            await session.DisposeAsync();
            throw;
        }
    }

    public IServiceProvider GetServices(string repository) => _services.GetRequiredService<RepositoryServiceScopes>()[repository];

    public async Task<RevisionManifests> ReadRepositoriesAsync(CancellationToken cancellationToken)
    {
        await Applied.LoadOffersAsync(_ => true, cancellationToken);
        var revisions = new List<RevisionManifests>();
        foreach (var repository in _services.GetByRepository<RepositoryFollower>().Values)
        {
            try
            {
                var newestRevision = await repository.ReadWithoutApplyingAsync(cancellationToken);
                CommitDescriptions = CommitDescriptions.Add(
                    $"repository {repository.Name}: at {PlanText.ShortenCommit(newestRevision.Revision!)}, the newest commit"
                );
                revisions.Add(newestRevision);
                var inputs = CreatePlanInputs(repository.Name, newestRevision);
                PlanRequests.AddRange(
                    newestRevision.Manifests.Select(item => new PlanRequest(item.Manifest, item.ManifestRevision, inputs))
                );
            }
            catch (IOException exception)
            {
                throw new IOException($"repository {repository.Name}: {exception.Message}", exception);
            }
        }

        var gitClusters = PlanRequests.Select(request => request.Manifest.Key).ToHashSet();
        var (requests, findings) = await Applied.ReadLiveObjectsAsync(key => !gitClusters.Contains(key), cancellationToken);
        PlanRequests.AddRange(requests);
        revisions.Add(new([.. requests.Select(request => new SourcedManifest(request.Manifest, request.Source))], [.. findings]));
        return new([.. revisions.SelectMany(revision => revision.Manifests)], [.. revisions.SelectMany(revision => revision.Findings)]);
    }

    /// <summary>The revision is the tip of the tracked branch. It has no baseline, and a rejected branch cannot be read at all.</summary>
    private PlanInputs CreatePlanInputs(string repository, RevisionManifests revision)
    {
        var services = GetServices(repository);
        return new()
        {
            Baselines = new([]),
            Links = ClusterLink.ListEssential([.. revision.Manifests.Select(item => item.Manifest)], after: []),
            Statuses = services.GetRequiredService<RepositoryManifests>().Statuses,
            Objects = new(ProposedObjects.None.With(revision.Prerequisites)),
            Windows = new(services.GetRequiredService<MaintenanceWindows>()),
            Halts = new(PlanInputs.ListHalts(StopReason, branchError: null)),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await _services.DisposeAsync();
        _loggers.Dispose();
        _scratch.Dispose();
    }
}
