using Quartz;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>
/// Reviews the pull requests of one repository. Reviews run as a separate job, so that a slow Git provider API never delays syncing.
/// </summary>
[DisallowConcurrentExecution]
internal sealed class PullRequestJob(IReadOnlyDictionary<string, PullRequestPass> repositories) : IJob
{
    public static JobKey CreateKey(string repository) => new(repository, "pull-requests");

    public async ValueTask Execute(IJobExecutionContext context, CancellationToken cancellationToken) =>
        await repositories[context.JobDetail.Key.Name].RunPassAsync(cancellationToken);
}
