using Quartz;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Polls one repository and applies its newest revision. Each repository has its own job key, so two runs for the same repository never
/// overlap.
/// </summary>
[DisallowConcurrentExecution]
internal sealed class RepositoryJob(IReadOnlyDictionary<string, RepositoryFollower> repositories) : IJob
{
    public static JobKey CreateKey(string repository) => new(repository, "repositories");

    public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken) =>
        await repositories[context.JobDetail.Key.Name].SyncAsync(cancellationToken);
}
