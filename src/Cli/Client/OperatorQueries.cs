using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Cli.Client;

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
    /// <exception cref="CommandException">The operator does not respond, or is from another release.</exception>
    public static async Task PollGitAndAddResultsAsync(OperatorShards shards, CommandResult result, CancellationToken cancellationToken)
    {
        var query = result.IsDiff ? CommandRoutes.Drift : CommandRoutes.Plan;
        var responsesByCluster = new SortedDictionary<ClusterKey, CommandResponse>();
        var knownClusters = new List<string>();
        foreach (var shard in await FindShardsAsync(shards, cancellationToken))
        {
            var wasJustPolled = await shard.TryPollRepositoriesAsync(cancellationToken);
            var staleClusters = await RefreshAsync(shard, result, cancellationToken);
            var status = await WaitAndAddRepositoryStatusesAsync(shard, result, wasJustPolled, cancellationToken);
            foreach (var cluster in status.Clusters ?? [])
            {
                knownClusters.Add(cluster.Cluster ?? "");
                if (!result.Selection.Contains(cluster.Cluster))
                {
                    continue;
                }

                if (cluster.ToReport() is not { } report)
                {
                    result.Problems.Add(new(Verdict.Unknown, $"{cluster.Cluster}: this CLI cannot read the status of this cluster"));
                    continue;
                }

                var response = await shard.QueryAsync(report.Cluster, query, result.IsVerbose, cancellationToken);
                if (response is not null && ConfirmOrReportAge(response, $"{report.Cluster}", staleClusters, result))
                {
                    responsesByCluster[report.Cluster] = response;
                }

                result.Problems.AddRange(
                    FindProblems(report, isPending: cluster.Pending is true, hasResponse: response is not null, result.IsDiff)
                );
            }
        }

        result.AddProblemIfNothingSelected(knownClusters);
        foreach (var (cluster, response) in responsesByCluster)
        {
            result.Add(cluster, response);
        }

        if (responsesByCluster.Count == 0 && result.Problems.Count == 0 && result.Findings.Count == 0)
        {
            result.Problems.Add(Problem.NothingDefined);
        }
    }

    private static async Task<string[]> RefreshAsync(OperatorClient shard, CommandResult result, CancellationToken cancellationToken)
    {
        var staleClusters = await shard.RefreshAsync(result.Selection.Cluster, result.Selection.Namespace, cancellationToken);
        if (staleClusters is null)
        {
            result.Warnings.Add($"the operator is on standby, so this output can be 30 seconds old or more. {DirectQueryHint}");
        }

        return staleClusters ?? [];
    }

    /// <summary>Returns false if an earlier observation found no differences, which proves nothing about the present.</summary>
    private static bool ConfirmOrReportAge(CommandResponse response, string cluster, string[] staleClusters, CommandResult result)
    {
        if (!staleClusters.Contains(cluster))
        {
            return true;
        }

        var message = $"{DescribeStaleReport(cluster)}. {DirectQueryHint}";
        if (response.Verdict == PlanVerdict.NothingToDo)
        {
            result.Problems.Add(new(Verdict.Waiting, message));
            return false;
        }

        result.Warnings.Add(message);
        return true;
    }

    public static string DescribeStaleReport(string cluster) =>
        $"{cluster}: the operator is busy, so its last observation is older than this command";

    private static async Task<OperatorStatusDto> WaitAndAddRepositoryStatusesAsync(
        OperatorClient shard,
        CommandResult result,
        bool wasJustPolled,
        CancellationToken cancellationToken
    )
    {
        bool IsSelected(ClusterReportDto cluster) => result.Selection.Contains(cluster.Cluster);
        bool HasObservedSelection(OperatorStatusDto status) =>
            !(status.Clusters ?? []).Where(IsSelected).Any(cluster => cluster.Pending is true);
        var (_, status) = await shard.WaitForStatusAsync(HasObservedSelection, ObservationTimeout, cancellationToken);

        // An error that belongs to no cluster may hide a selected one.
        var clusters = (status.Clusters ?? []).ToLookup(IsSelected);
        IEnumerable<string> ListFindings(bool isSelected) => clusters[isSelected].SelectMany(cluster => cluster.Findings ?? []);
        var unrelatedFindings = ListFindings(isSelected: false).Except(ListFindings(isSelected: true)).ToHashSet();
        var clusterRepository = result.Selection.Cluster is null ? null : clusters[true].FirstOrDefault()?.Repository;
        foreach (
            var repository in (status.Repositories ?? []).Where(repository => (clusterRepository ?? repository.Name) == repository.Name)
        )
        {
            result.Findings.AddRange(
                repository.ListFindings().ExceptBy(unrelatedFindings, entry => entry.Text).Select(entry => entry.Finding)
            );
            AddRepositoryStatus(result, repository, status.Timestamp, wasJustPolled);
        }

        return status;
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
    private static void AddRepositoryStatus(CommandResult result, RepositoryStatusDto repository, DateTimeOffset now, bool wasJustPolled)
    {
        if (repository.Revision is { } revision)
        {
            var age = DriftTime.Parse(repository.Polled) is { } polledAt ? $", last polled {AgeText.Format(now - polledAt)} ago" : "";
            var freshness = wasJustPolled && repository.Error is null ? ", the newest commit" : $"{age}. Newer commits are not included";
            result.CommitDescriptions.Add($"repository {repository.Name}: at {PlanText.ShortenCommit(revision)}{freshness}");
        }

        if (repository.Error is not null || repository.Polled is null)
        {
            var reason = repository.Error ?? "not read by the operator yet";
            result.Problems.Add(new(Verdict.Unknown, $"{SourceText.Describe(repository.Name)}: {reason}"));
        }

        result.Problems.AddRange(Problem.FromRollout(repository.Name, repository.Rollout));
    }

    /// <summary>Returns the problems that are missing from the operator's answer for a cluster.</summary>
    private static IEnumerable<Problem> FindProblems(ClusterReport report, bool isPending, bool hasResponse, bool isDiff)
    {
        Problem CreateUnknownProblem(string reason) => new(Verdict.Unknown, $"{report.Cluster}: {reason}");

        var isRefused = report.Phase == ClusterPhase.Refused;
        var syncProblem = Problem.FromUnappliedChange(report.Cluster, report.Blocker, isRefused, report.Activity);
        if (report.Blocker?.Kind == ReconcileBlockers.PassFailed)
        {
            return [CreateUnknownProblem($"the operator cannot observe the cluster: {report.Blocker.Reason}")];
        }

        if (!hasResponse && report.Phase != ClusterPhase.Orphaned)
        {
            var needsCommit = syncProblem.Verdict == Verdict.Blocked;
            return needsCommit ? [syncProblem] : [CreateUnknownProblem("the operator has not reconciled the cluster yet")];
        }

        if (isPending && hasResponse)
        {
            return [CreateUnknownProblem("the operator has not reconciled the cluster since the latest change")];
        }

        // A plan includes its blocker and its skipped resources, but a drift report does not.
        return isDiff ? ListSyncAndSkippedResourceProblems(report, syncProblem) : [];
    }

    private static IEnumerable<Problem> ListSyncAndSkippedResourceProblems(ClusterReport report, Problem syncProblem)
    {
        var skippedResourceProblems = report.Skipped.Select(Problem.FromSkipped);
        var isOutOfSync = report.Phase is ClusterPhase.Refused or ClusterPhase.Progressing or ClusterPhase.Blocked;
        return isOutOfSync ? skippedResourceProblems.Prepend(syncProblem) : skippedResourceProblems;
    }
}
