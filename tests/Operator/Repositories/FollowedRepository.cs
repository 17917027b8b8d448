using System.Collections.Immutable;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.TestKit.Git;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>One life of an operator whose clusters are only recorded.</summary>
/// <param name="scopes">Of all repositories that it follows.</param>
internal sealed class OperatorLife(RecordingDomain domain, params IReadOnlyCollection<RepositoryScope> scopes) : IAsyncDisposable
{
    public RecordingDomain Domain => domain;

    public ClusterReportStore Known { get; } = new();

    public RepositorySnapshots Repositories { get; } = new(scopes.Select(scope => new RepositorySnapshot(scope.Name, scope.Url)));

    public ClusterSupervisor Clusters => field ??= new([domain], new(scopes), Known, Shard);

    /// <summary>The part of all clusters that it manages.</summary>
    public Shard Shard { get; init; } = Shard.Whole;

    public ValueTask DisposeAsync() => Clusters.DisposeAsync();
}

/// <summary>A real repository with what follows it, from git to what is desired of clusters.</summary>
internal sealed class FollowedRepository : IAsyncDisposable
{
    private readonly OperatorLife _life;
    private readonly GitMirror _mirror;

    /// <param name="limit">Clusters that one commit may change.</param>
    /// <param name="url">Where it is thought to be; null: where it is.</param>
    /// <param name="statuses">What the status branch says; null: nothing.</param>
    /// <param name="records">What outlives the operator; null: nothing.</param>
    /// <param name="waves">In which its clusters follow a commit; null: all at once.</param>
    public FollowedRepository(
        string name,
        TestRepository repository,
        OperatorLife life,
        int limit = 0,
        string path = "",
        string? url = null,
        RecordedClusterStatuses? statuses = null,
        RepositoryRecords? records = null,
        Waves? waves = null,
        RenderMode render = RenderMode.Auto
    )
    {
        _life = life;
        _mirror = GitMirror.Open(
            repository.Folder($"mirror-{Guid.NewGuid()}"),
            new() { Url = url ?? repository.FileUrl, Path = path },
            new GitNetwork(TimeProvider.System),
            Renderer,
            render
        );
        var rollout = waves is null ? null : new RepositoryRollout(name, waves, records!, life.Known, TimeProvider.System);
        Follower = Of(
            name,
            _mirror,
            life.Clusters,
            life.Repositories,
            limit: limit,
            statuses: statuses,
            records: records,
            rollout: rollout
        );
    }

    public RepositoryFollower Follower { get; }

    public ManifestRenderer Renderer { get; } = new(Modules.AllKinds, TimeProvider.System);

    /// <summary>What was found wrong at the last pass, without what is only advised.</summary>
    public ImmutableArray<Finding> Errors => [.. Follower.Report.Findings.Where(finding => finding.Severity == FindingSeverity.Error)];

    /// <summary>Follows a repository.</summary>
    /// <param name="statuses">What the status branch says; null: nothing.</param>
    public static RepositoryFollower Of(
        string name,
        GitMirror mirror,
        ClusterSupervisor clusters,
        RepositorySnapshots known,
        DocumentReader? reader = null,
        int limit = 0,
        ILogger<RepositoryFollower>? log = null,
        RecordedClusterStatuses? statuses = null,
        RepositoryRecords? records = null,
        RepositoryRollout? rollout = null,
        Func<RecordedClusterStatuses>? readStatuses = null
    ) =>
        new(
            name,
            mirror,
            new(name, mirror, reader ?? new(Modules.AllKinds), clusters, records),
            new(name, mirror, records),
            new(
                mirror,
                reader ?? new(Modules.AllKinds),
                DriftMode.Correct,
                new(),
                new([], TimeProvider.System),
                _ => Task.FromResult(readStatuses?.Invoke() ?? statuses ?? RecordedClusterStatuses.None)
            ),
            new(name, mirror, clusters, known, new(limit), rollout, records: records),
            clusters,
            known,
            TimeProvider.System,
            log ?? NullLogger<RepositoryFollower>.Instance
        );

    /// <summary>What the pass handed over, in order of the clusters.</summary>
    public async Task<string[]> PassAsync()
    {
        var before = _life.Domain.HandedOver.Length;
        await Follower.PassAsync(TestContext.Current.CancellationToken);
        return [.. _life.Domain.HandedOver[before..].Order(StringComparer.Ordinal)];
    }

    public async ValueTask DisposeAsync()
    {
        await _life.DisposeAsync();
        _mirror.Dispose();
    }
}
