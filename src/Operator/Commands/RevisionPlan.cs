using System.Collections.Immutable;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// Implements <c>plan --revision</c>, which shows the effect of merging a branch. The output matches the operator's comment on a pull
/// request.
/// </summary>
internal static class RevisionPlan
{
    public static async Task AddAsync(
        OperatorConfiguration configuration,
        string revision,
        string? repository,
        bool documentsOnly,
        CommandResult result,
        Terminal terminal,
        CancellationToken cancellationToken
    )
    {
        using var scratch = new ScratchFolder();
        using var loggers = OperatorLogging.Create(LogLevel.Warning);
        var chosen = Choose(configuration, repository);
        using var network = new GitNetwork(TimeProvider.System);
        var time = TimeProvider.System;
        using var mirror = configuration.OpenMirror(chosen, Path.Combine(scratch.Path, "proposal"), chosen.OpenRemote(time), network, time);
        var head = await FetchAsync(mirror, revision, cancellationToken);
        if (documentsOnly)
        {
            await ReviewAsync(new NoClusters(), rollout: null, "--documents-only was specified");
            return;
        }

        await using var look = await LiveClusterSession.BeginAsync(configuration, terminal, cancellationToken);
        var supervisor = look.Services.GetRequiredService<ClusterSupervisor>();
        var reader = new DocumentReader(configuration.KindsOf(chosen), policy: configuration.PolicyOf(chosen));
        var rendering = new RenderChoice(chosen.Name, mirror, reader, supervisor, look.Services.GetRequiredService<RepositoryRecords>());
        await rendering.DecideAsync(mirror.Revision!, cancellationToken);
        var live = new LiveClusters(look.Domains.Values, supervisor, look.Services.GetRequiredService<OperatorState>(), chosen.Name);
        var stored = look.Services.GetRequiredKeyedService<RepositoryRollout>(chosen.Name);
        await ReviewAsync(live, new(stored.CreateInputAsync, supervisor.IsChange), withoutLiveState: null);

        async Task ReviewAsync(ILiveClusters clusters, LiveRollout? rollout, string? withoutLiveState)
        {
            var proposals = new Proposals(mirror, configuration.KindsOf(chosen), configuration.PolicyOf(chosen));
            var proposal = proposals.Compare(mirror.Revision!, head);
            var reviewer = new Reviewer(
                chosen.Url,
                chosen.Mode,
                new(chosen.Windows, TimeProvider.System),
                new(configuration.Limits.ClustersChangedAtOnce),
                new(chosen.InWaves, proposals.FindAt, rollout),
                clusters,
                loggers.CreateLogger<Reviewer>()
            );
            result.Add(await reviewer.ReviewAsync(proposal, withoutLiveState, cancellationToken));
            result.Findings.AddRange(FindIgnored(mirror, proposal, configuration));
        }
    }

    /// <summary>Returns the repository that <c>--repository</c> names. Without that flag, returns the only configured repository.</summary>
    public static RepositoryConfiguration Choose(OperatorConfiguration configuration, string? name) =>
        (name, configuration.Repositories) switch
        {
            (null, [var only]) => only,
            (null, var several) => throw new ConfigurationException([
                $"--revision requires a single repository, but {several.Count} are configured. Select a repository with --repository",
            ]),
            (_, var all) => all.FirstOrDefault(repository => repository.Name == name)
                ?? throw new ConfigurationException([
                    $"--repository: unknown repository {name}. Configured repositories: "
                        + string.Join(", ", all.Select(repository => repository.Name)),
                ]),
        };

    /// <summary>Fetches the tracked branch and the proposed revision, and returns the proposed commit.</summary>
    private static async Task<string> FetchAsync(GitMirror mirror, string revision, CancellationToken cancellationToken)
    {
        if (await mirror.PollAsync(cancellationToken) is PollResult.Failed failed)
        {
            throw new IOException(failed.Error.Message);
        }

        var (head, error) = await mirror.FetchProposalAsync(revision, "revision", cancellationToken);
        return head ?? throw new IOException(error!.Message);
    }

    /// <summary>
    /// Returns warnings for changed manifests that the operator ignores because their workload type, such as Prometheus, is disabled.
    /// </summary>
    private static ImmutableArray<Finding> FindIgnored(GitMirror mirror, Proposal proposal, OperatorConfiguration configuration)
    {
        if (mirror.ReadFiles(proposal.Head) is not RevisionFiles.Read head)
        {
            return [];
        }

        var before = (mirror.ReadFiles(proposal.Target) as RevisionFiles.Read)?.Files.Select(file => (file.Path, file.BlobId)).ToHashSet();
        var changed = head.Files.Where(file => before?.Contains((file.Path, file.BlobId)) != true);
        return [.. DisabledDomains.Find([.. changed], configuration.Modules)];
    }

    /// <summary>A stub for reviews that must not read any live cluster.</summary>
    private sealed class NoClusters : ILiveClusters
    {
        public Task<ImmutableArray<DriftFact>> DriftAsync(
            ClusterDocument document,
            DocumentSource source,
            CancellationToken cancellationToken
        ) => throw new InvalidOperationException("Cannot read the live state with --documents-only");

        public string? Followed => null;

        public IReadOnlyDictionary<ClusterKey, string> FindOwnedByOthers(IEnumerable<ClusterKey> clusters) =>
            throw new InvalidOperationException("Cannot read the live state with --documents-only");

        public Task<PlanForecast> PlanAsync(ClusterDocument document, DocumentSource source, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("Cannot read the live state with --documents-only");

        public Task<string?> FindHeldAtAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

        public ClusterReport? Report(ClusterKey cluster) => null;

        public bool BelongsToAnotherShard(ClusterKey cluster) => false;
    }
}
