using System.Collections.Immutable;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Rendering;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Simulates one operator process that records the desired state of its clusters without reconciling them.</summary>
/// <param name="scopes">The scopes of all configured repositories.</param>
internal sealed class OperatorIncarnation(RecordingDomain domain, params IReadOnlyCollection<RepositoryScope> scopes) : IAsyncDisposable
{
    public RecordingDomain Domain => domain;

    public ClusterReportStore Known { get; } = new();

    public RepositorySnapshots Repositories { get; } = new(scopes.Select(scope => new RepositorySnapshot(scope.Name, scope.Url)));

    public ClusterSupervisor Clusters => field ??= new([domain], new(scopes), Known, Shard, _ => { });

    /// <summary>The shard that this operator manages.</summary>
    public Shard Shard { get; init; } = Shard.Unsharded;

    /// <summary>Simulates that each cluster that has received a manifest is running.</summary>
    public void CreateClusters(string repositoryUrl)
    {
        foreach (var (cluster, manifest) in domain.Followed)
        {
            domain.LiveOrigins[cluster] = new(repositoryUrl, manifest.Entry.Path);
        }
    }

    public ValueTask DisposeAsync() => Clusters.DisposeAsync();
}

/// <summary>
/// Connects a real Git repository to a <c>RepositoryFollower</c>, which turns commits into the desired state of clusters.
/// </summary>
internal sealed class FollowedRepository : IAsyncDisposable
{
    private readonly OperatorIncarnation _life;
    private readonly GitMirror _mirror;

    /// <param name="limit">The maximum number of clusters that one commit may change.</param>
    /// <param name="url">The configured URL, or null to use the repository's actual URL.</param>
    /// <param name="statuses">The contents of the status branch, or null if the branch is empty.</param>
    /// <param name="records">The state that persists across operator restarts, or null to persist no state.</param>
    /// <param name="waves">The rollout waves, or null to apply a commit to all clusters simultaneously.</param>
    public FollowedRepository(
        string name,
        TestRepository repository,
        OperatorIncarnation life,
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
            rollout: rollout,
            reviewed: Reviewed
        );
    }

    public RepositoryFollower Follower { get; }

    public ReviewedPlans Reviewed { get; } = new();

    public ManifestRenderer Renderer { get; } = new(Modules.AllKinds, TimeProvider.System);

    /// <summary>The validation errors from the last pass, excluding warnings.</summary>
    public ImmutableArray<Finding> Errors => [.. Follower.Report.Findings.Where(finding => finding.Severity == FindingSeverity.Error)];

    /// <summary>Creates a follower for a repository.</summary>
    /// <param name="statuses">The contents of the status branch, or null if the branch is empty.</param>
    public static RepositoryFollower Of(
        string name,
        GitMirror mirror,
        ClusterSupervisor clusters,
        RepositorySnapshots known,
        ManifestReader? reader = null,
        int limit = 0,
        ILogger<RepositoryFollower>? log = null,
        RecordedClusterStatuses? statuses = null,
        RepositoryRecords? records = null,
        RepositoryRollout? rollout = null,
        Func<RecordedClusterStatuses>? readStatuses = null,
        ReviewedPlans? reviewed = null
    )
    {
        var time = TimeProvider.System;
        var scope = new RepositoryScope(name, mirror.Options.Url, mirror.Options.Path, []);
        var windows = new MaintenanceWindows([], time);
        var budget = new RepositoryBudgets([name], memoryBytes: 4L << 30).Memory[name];
        reader ??= new(Modules.AllKinds);
        records ??= RepositoryRecordsFixture.OpenDenied();
        rollout ??= new(name, new([], 1), records, new(), time);
        CombinedMergeCheck combinedMerges = new(
            reviewed ?? new(),
            (_, _) => Task.FromResult(GitOpsOperator.Preview.AlertPreview.Empty),
            _ => Task.FromResult<string?>(null),
            (_, _) => Task.CompletedTask
        );
        return new(
            scope,
            mirror,
            new(scope, mirror, records),
            new(scope, mirror, records),
            new(mirror, reader, DriftMode.Correct, reviewed ?? new(), windows, _ =>
                Task.FromResult(readStatuses?.Invoke() ?? statuses ?? RecordedClusterStatuses.None)
            ),
            new(scope, mirror, clusters, known, new(limit), rollout, windows, records, combinedMerges),
            clusters,
            known,
            new(records),
            new(records),
            new(name, budget, TimeSpan.FromHours(1), clusters, records),
            time,
            log ?? NullLogger<RepositoryFollower>.Instance
        );
    }

    /// <summary>Runs one pass and returns the calls that the domain received, sorted by cluster.</summary>
    public async Task<string[]> PassAsync()
    {
        var before = _life.Domain.HandedOver.Length;
        await Follower.SyncAsync(TestContext.Current.CancellationToken);
        return [.. _life.Domain.HandedOver[before..].Order(StringComparer.Ordinal)];
    }

    public async ValueTask DisposeAsync()
    {
        await _life.DisposeAsync();
        _mirror.Dispose();
    }
}
