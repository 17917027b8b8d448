using Quartz;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Prunes a repository's data on disk. Polling continues while this job runs.</summary>
[DisallowConcurrentExecution]
internal sealed class RepositoryUpkeepJob(IReadOnlyDictionary<string, RepositoryUpkeep> repositories) : IJob
{
    /// <summary>The interval between runs. Most runs find no data to prune.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(10);

    public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken) =>
        await repositories[context.JobDetail.Key.Name].PruneGitDataAsync(cancellationToken);
}
