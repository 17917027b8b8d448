using System.Globalization;
using System.Text.RegularExpressions;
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
internal static partial class OperatorQueries
{
    private const string DirectQueryHint = "To query the clusters directly, specify the operator's configuration with --config";

    /// <summary>How long to wait for the operator to observe the clusters after a commit.</summary>
    private static readonly TimeSpan ObservationTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Makes the operator poll Git and then queries the operator, so that the results include a commit that was just pushed. If the poll
    /// takes too long, the results state the time of the last completed poll.
    /// </summary>
    /// <param name="question"><see cref="CommandRoutes.Plan"/> or <see cref="CommandRoutes.Drift"/>.</param>
    /// <exception cref="CommandException">
    /// The operator does not respond or does not support the query. The message includes the fix.
    /// </exception>
    public static async Task<ClusterResults> QueryAsync(OperatorShards running, string question, CancellationToken cancellationToken)
    {
        var answers = new SortedDictionary<ClusterKey, CommandResponse>();
        var findings = new List<Finding>();
        var commits = new List<string>();
        var unknown = new List<string>();
        var waiting = new List<string>();
        var leftOut = new List<string>();
        foreach (var one in await FindAsync(running, cancellationToken))
        {
            if (await one.ReadSettingsAsync(cancellationToken) is null)
            {
                throw new CommandException(
                    $"The operator {one.Name} is older than this CLI and does not support the {question} query. {DirectQueryHint}"
                );
            }

            var isFresh = await one.PollAsync(cancellationToken);
            var status = await ReadAsync(one, cancellationToken);
            foreach (var repository in status.Repositories ?? [])
            {
                findings.AddRange((repository.Findings ?? []).Select(Parse));
                Add(commits, $"repository {repository.Name}", CommitOf(repository, status.At, isFresh));
                Add(unknown, $"repository {repository.Name}", WhyUnknown(repository));
                Add(waiting, $"repository {repository.Name}", WhyWaiting(repository.Rollout));
            }

            foreach (var cluster in status.Clusters ?? [])
            {
                if (!ClusterKey.TryParse(cluster.Cluster, out var key))
                {
                    Add(unknown, $"{cluster.Cluster}", "this CLI does not support this kind of cluster");
                    continue;
                }

                var answer = await one.QueryAsync(key, question, cancellationToken);
                if (answer is not null)
                {
                    answers[key] = answer;
                }

                var report = cluster.Read();
                var why = WhyUnknown(report, cluster.Pending == true, answer);
                Add(unknown, $"{key}", why);
                if (question == CommandRoutes.Drift)
                {
                    var refusal = answer is null ? null : WhyRefused(report);
                    Add(waiting, $"{key}", why is null && refusal is null ? WhyWaiting(report) : null);
                    Add(leftOut, $"{key}", refusal);
                    leftOut.AddRange((cluster.LeftOut ?? []).Select(MarkdownText.Printable));
                }
            }
        }

        if (answers.Count + unknown.Count + findings.Count == 0)
        {
            unknown.Add($"The operator {running.Name} manages no clusters, because its repositories do not define any");
        }

        return new([.. answers.Values], [.. findings.Distinct()])
        {
            Commits = [.. commits.Distinct()],
            Unknown = [.. unknown.Distinct()],
            Waiting = [.. waiting.Distinct()],
            LeftOut = [.. leftOut.Distinct()],
        };
    }

    private static async Task<IReadOnlyList<OperatorClient>> FindAsync(OperatorShards running, CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await running.ReadAsync(cancellationToken)).Select(one => one.Operator)];
        }
        catch (CommandException unanswered)
        {
            throw new CommandException($"{unanswered.Message.TrimEnd('.')}. {DirectQueryHint}");
        }
    }

    /// <summary>
    /// Waits until the operator has reconciled every cluster against the newest commit, and then returns the operator's status. On a
    /// timeout, returns the latest status.
    /// </summary>
    private static async Task<OperatorStatusDto> ReadAsync(OperatorClient one, CancellationToken cancellationToken)
    {
        var status = await one.ReadAsync(cancellationToken);
        if (HasObservedAll(status))
        {
            return status;
        }

        await one.WaitAsync(now => HasObservedAll(status = now), ObservationTimeout, cancellationToken);
        return status;

        static bool HasObservedAll(OperatorStatusDto status) => (status.Clusters ?? []).TrueForAll(cluster => cluster.Pending != true);
    }

    private static void Add(List<string> lines, string subject, string? reason)
    {
        if (reason is not null)
        {
            lines.Add($"{MarkdownText.Printable(subject)}: {MarkdownText.Printable(reason)}");
        }
    }

    /// <summary>Describes the commit that the operator has read, and whether a newer commit may exist.</summary>
    private static string? CommitOf(RepositoryStatusDto repository, DateTimeOffset now, bool isFresh)
    {
        if (repository.Revision is not { } revision)
        {
            return null;
        }

        var read = DriftTime.Read(repository.Polled) is { } polled ? $", last polled {AgeText.Format(now - polled)} ago" : "";
        return isFresh && repository.Error is null
            ? $"at {PlanText.ShortCommit(revision)}, the newest commit"
            : $"at {PlanText.ShortCommit(revision)}{read}. Newer commits are not included";
    }

    /// <summary>Returns the reason why the repository's newest commit is unknown, or null if the commit is known.</summary>
    private static string? WhyUnknown(RepositoryStatusDto repository) =>
        repository.Error ?? (repository.Polled is null ? "the operator has not read the repository yet" : null);

    /// <summary>
    /// Describes the progress of an incomplete rollout. Returns null if every cluster has started to apply the newest commit.
    /// </summary>
    private static string? WhyWaiting(RolloutReportDto? rollout)
    {
        var left = (rollout?.Waves ?? []).Sum(wave => wave.Clusters - wave.Begun);
        if (left <= 0)
        {
            return null;
        }

        var stopped = rollout?.Stopped is { } reason ? $". {reason}" : "";
        return $"{left} {(left == 1 ? "cluster has" : "clusters have")} not received commit {rollout?.Revision} yet: "
            + $"{rollout?.Summary}{stopped}";
    }

    /// <summary>
    /// Describes the work that remains before the cluster matches Git. Returns null unless the cluster is progressing or blocked.
    /// </summary>
    private static string? WhyWaiting(ClusterReport? report) =>
        report is { Phase: ClusterPhase.Progressing or ClusterPhase.Blocked }
            ? $"the cluster does not match Git yet: {LiveDiff.DescribeApprovableBlocker(report.Blocker) ?? report.Doing}"
            : null;

    /// <summary>Returns the reason why a cluster needs another commit before it can converge, or null if no such reason is known.</summary>
    private static string? WhyRefused(ClusterReport? report) =>
        report is { Blocker: { } blocker } && (report.Phase == ClusterPhase.Refused || blocker.NeedsApproval())
            ? LiveDiff.DescribeRefusal(blocker)
            : null;

    /// <summary>Returns the reason why a cluster's result is missing or out of date, or null if there is no problem to report.</summary>
    private static string? WhyUnknown(ClusterReport? report, bool isPending, CommandResponse? answer)
    {
        if (report?.Blocker is { } blocker && blocker.Rule == ReconcileBlockers.PassFailed.Id)
        {
            return $"the operator cannot observe the cluster: {blocker.Reason}";
        }

        if (answer is null)
        {
            // An orphaned cluster has no manifest to compare with. A rejected manifest is already reported as a validation error.
            var isRefused = report?.Phase == ClusterPhase.Refused || report?.Blocker?.Rule == ReconcileBlockers.DocumentUnusable.Id;
            return isRefused || report?.Phase == ClusterPhase.Orphaned ? null : "the operator has not reconciled the cluster yet";
        }

        return isPending ? "the operator has not reconciled the cluster since the latest commit" : null;
    }

    /// <summary>
    /// Parses the output of <see cref="Finding.ToString"/>. The name of the manifest field is not extracted and remains at the start of the
    /// message.
    /// </summary>
    private static Finding Parse(string line)
    {
        if (Written().Match(line) is not { Success: true, Groups: var parts })
        {
            return new(FindingSeverity.Warning, default, "", line, "");
        }

        return new(
            parts["severity"].Value == "error" ? FindingSeverity.Error : FindingSeverity.Warning,
            new(parts["path"].Value, Number("line"), Number("column")),
            "",
            parts["message"].Value,
            parts["rule"].Value
        );

        int Number(string part) => int.Parse(parts[part].ValueSpan, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(@"^(?<path>.*):(?<line>\d+):(?<column>\d+): (?<severity>error|warning): (?<message>.*) \[(?<rule>[^\]]*)\]$")]
    private static partial Regex Written();
}
