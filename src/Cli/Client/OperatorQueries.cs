using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Cli.Running;

/// <summary>Queries the running operator for the <c>plan</c> or <c>diff</c> output of all its clusters.</summary>
internal static class OperatorQueries
{
    private const string DirectQueryHint = "To query the clusters directly, specify the operator's configuration with --config";

    /// <summary>How long to wait for the operator to observe the clusters after a commit.</summary>
    private static readonly TimeSpan ObservationTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Makes the operator poll Git and then queries the operator, so that the results include a commit that was just pushed. If the poll
    /// takes too long, the results state the time of the last completed poll.
    /// </summary>
    /// <exception cref="CommandException">The operator does not respond or does not support the query.</exception>
    public static async Task AddResultsAsync(OperatorShards shards, CommandResult result, CancellationToken cancellationToken)
    {
        var query = result.IsDiff ? CommandRoutes.Drift : CommandRoutes.Plan;
        var responses = new SortedDictionary<ClusterKey, CommandResponse>();
        foreach (var shard in await FindShardsAsync(shards, cancellationToken))
        {
            if (await shard.ReadSettingsAsync(cancellationToken) is null)
            {
                throw new CommandException(
                    $"The operator {shard.Name} is older than this CLI and does not support the {query} query. {DirectQueryHint}"
                );
            }

            var isFresh = await shard.PollAsync(cancellationToken);
            var (_, status) = await shard.WaitAsync(HasObservedAll, ObservationTimeout, cancellationToken);
            status.Repositories?.ForEach(repository => AddRepository(result, repository, status.Timestamp, isFresh));
            foreach (var cluster in status.Clusters ?? [])
            {
                if (cluster.ToReport() is not { } report)
                {
                    result.Problems.Add(new(Verdict.Unknown, $"{cluster.Cluster}: this CLI cannot read the status of this cluster"));
                    continue;
                }

                var response = await shard.QueryAsync(report.Cluster, query, result.IsVerbose, cancellationToken);
                if (response is not null)
                {
                    responses[report.Cluster] = response;
                }

                result.Problems.AddRange(FindProblems(report, cluster.Pending == true, hasResponse: response is not null, result.IsDiff));
            }
        }

        responses.ToList().ForEach(response => result.Add(response.Key, response.Value));
        if (responses.Count + result.Problems.Count + result.Findings.Count == 0)
        {
            result.Problems.Add(Problem.NothingDefined);
        }

        static bool HasObservedAll(OperatorStatusDto status) => (status.Clusters ?? []).TrueForAll(cluster => cluster.Pending != true);
    }

    private static async Task<IReadOnlyList<OperatorClient>> FindShardsAsync(OperatorShards shards, CancellationToken cancellationToken)
    {
        try
        {
            await shards.ReadStatusAsync(cancellationToken);
            return await shards.ListShardsAsync(cancellationToken);
        }
        catch (CommandException exception)
        {
            throw new CommandException($"{exception.Message.TrimEnd('.')}. {DirectQueryHint}");
        }
    }

    /// <summary>Adds the commit that the operator has read, and states whether a newer commit may exist.</summary>
    private static void AddRepository(CommandResult result, RepositoryStatusDto repository, DateTimeOffset now, bool isFresh)
    {
        result.Findings.AddRange(repository.ListFindings().Select(entry => entry.Finding));
        if (repository.Revision is { } revision)
        {
            var age = DriftTime.Parse(repository.Polled) is { } polledAt ? $", last polled {AgeText.Format(now - polledAt)} ago" : "";
            var freshness = isFresh && repository.Error is null ? ", the newest commit" : $"{age}. Newer commits are not included";
            result.Commits.Add($"repository {repository.Name}: at {PlanText.ShortenCommit(revision)}{freshness}");
        }

        if (repository.Error is not null || repository.Polled is null)
        {
            var reason = repository.Error ?? "the operator has not read the repository yet";
            result.Problems.Add(new(Verdict.Unknown, $"repository {repository.Name}: {reason}"));
        }

        result.Problems.AddRange(Problem.FromRollout(repository.Name, repository.Rollout));
    }

    /// <summary>Returns the problems that are missing from the operator's answer for a cluster.</summary>
    private static IEnumerable<Problem> FindProblems(ClusterReport report, bool isPending, bool hasResponse, bool isDiff)
    {
        var isRefused = report.Phase == ClusterPhase.Refused;
        var unapplied = Problem.DescribeUnapplied(report.Cluster, report.Blocker, isRefused, report.Activity);
        if (report.Blocker?.Kind == ReconcileBlockers.PassFailed)
        {
            return [CreateUnknown($"the operator cannot observe the cluster: {report.Blocker.Reason}")];
        }

        if (!hasResponse && report.Phase != ClusterPhase.Orphaned)
        {
            return [unapplied.Verdict == Verdict.Blocked ? unapplied : CreateUnknown("the operator has not reconciled the cluster yet")];
        }

        if (isPending && hasResponse)
        {
            return [CreateUnknown("the operator has not reconciled the cluster since the latest commit")];
        }

        // A plan includes its blocker and its skipped resources, but a drift report does not.
        Problem[] syncProblems = isRefused || report.Phase is ClusterPhase.Progressing or ClusterPhase.Blocked ? [unapplied] : [];
        return isDiff ? [.. syncProblems, .. report.Skipped.Select(Problem.FromSkipped)] : [];

        Problem CreateUnknown(string reason) => new(Verdict.Unknown, $"{report.Cluster}: {reason}");
    }
}
