using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands.Running;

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
    public static async Task AddAsync(OperatorShards running, CommandResult result, CancellationToken cancellationToken)
    {
        var question = result.IsDiff ? CommandRoutes.Drift : CommandRoutes.Plan;
        var answers = new SortedDictionary<ClusterKey, CommandResponse>();
        foreach (var shard in await FindAsync(running, cancellationToken))
        {
            if (await shard.ReadSettingsAsync(cancellationToken) is null)
            {
                throw new CommandException(
                    $"The operator {shard.Name} is older than this CLI and does not support the {question} query. {DirectQueryHint}"
                );
            }

            var isFresh = await shard.PollAsync(cancellationToken);
            var (_, status) = await shard.WaitAsync(HasObservedAll, ObservationTimeout, cancellationToken);
            status.Repositories?.ForEach(repository => AddRepository(result, repository, status.At, isFresh));
            foreach (var cluster in status.Clusters ?? [])
            {
                if (cluster.Read() is not { } report)
                {
                    result.Problems.Add(new(Verdict.Unknown, $"{cluster.Cluster}: this CLI cannot read the status of this cluster"));
                    continue;
                }

                var answer = await shard.QueryAsync(report.Cluster, question, result.IsVerbose, cancellationToken);
                if (answer is not null)
                {
                    answers[report.Cluster] = answer;
                }

                result.Problems.AddRange(FindProblems(report, cluster.Pending == true, hasAnswer: answer is not null, result.IsDiff));
            }
        }

        answers.ToList().ForEach(answer => result.Add(answer.Key, answer.Value));
        if (answers.Count + result.Problems.Count + result.Findings.Count == 0)
        {
            result.Problems.Add(Problem.NothingDefined);
        }

        static bool HasObservedAll(OperatorStatusDto status) => (status.Clusters ?? []).TrueForAll(cluster => cluster.Pending != true);
    }

    private static async Task<IReadOnlyList<OperatorClient>> FindAsync(OperatorShards running, CancellationToken cancellationToken)
    {
        try
        {
            await running.ReadAsync(cancellationToken);
            return await running.FindAllAsync(cancellationToken);
        }
        catch (CommandException unanswered)
        {
            throw new CommandException($"{unanswered.Message.TrimEnd('.')}. {DirectQueryHint}");
        }
    }

    /// <summary>Adds the commit that the operator has read, and states whether a newer commit may exist.</summary>
    private static void AddRepository(CommandResult result, RepositoryStatusDto repository, DateTimeOffset now, bool isFresh)
    {
        result.Findings.AddRange((repository.Findings ?? []).Select(FindingLine.Parse));
        if (repository.Revision is { } revision)
        {
            var age = DriftTime.Read(repository.Polled) is { } polled ? $", last polled {AgeText.Format(now - polled)} ago" : "";
            var freshness = isFresh && repository.Error is null ? ", the newest commit" : $"{age}. Newer commits are not included";
            result.Commits.Add($"repository {repository.Name}: at {PlanText.ShortCommit(revision)}{freshness}");
        }

        if (repository.Error is not null || repository.Polled is null)
        {
            var why = repository.Error ?? "the operator has not read the repository yet";
            result.Problems.Add(new(Verdict.Unknown, $"repository {repository.Name}: {why}"));
        }

        result.Problems.AddRange(Problem.OfRollout(repository.Name, repository.Rollout));
    }

    /// <summary>Returns the problems that are missing from the operator's answer for a cluster.</summary>
    private static IEnumerable<Problem> FindProblems(ClusterReport report, bool isPending, bool hasAnswer, bool isDiff)
    {
        var isRefused = report.Phase == ClusterPhase.Refused;
        var unapplied = Problem.Unapplied(report.Cluster, report.Blocker, isRefused, report.Doing);
        if (report.Blocker?.Kind == ReconcileBlockers.PassFailed)
        {
            return [Unknown($"the operator cannot observe the cluster: {report.Blocker.Reason}")];
        }

        if (!hasAnswer && report.Phase != ClusterPhase.Orphaned)
        {
            return [unapplied.Verdict == Verdict.Blocked ? unapplied : Unknown("the operator has not reconciled the cluster yet")];
        }

        if (isPending && hasAnswer)
        {
            return [Unknown("the operator has not reconciled the cluster since the latest commit")];
        }

        // A plan includes its blocker and its skipped resources, but a drift report does not.
        Problem[] behind = isRefused || report.Phase is ClusterPhase.Progressing or ClusterPhase.Blocked ? [unapplied] : [];
        return isDiff ? [.. behind, .. report.LeftOut.Select(Problem.Skipped)] : [];

        Problem Unknown(string reason) => new(Verdict.Unknown, $"{report.Cluster}: {reason}");
    }
}
