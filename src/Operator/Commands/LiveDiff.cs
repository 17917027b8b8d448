using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands;

/// <summary><c>diff --config</c>: compares the configured repositories with the live clusters from where the command runs.</summary>
internal static class LiveDiff
{
    public static async Task<ClusterAnswers> CompareAsync(OperatorConfiguration configuration, CancellationToken cancellationToken)
    {
        using var loggers = OperatorLogging.ForReading();
        await using var look = await LiveClusterSession.BeginAsync(configuration, loggers, cancellationToken);
        var (documents, findings) = await look.ReadRepositoriesAsync(cancellationToken);
        var answers = new List<CommandAnswer>();
        var unknown = new List<string>();
        var waiting = new List<string>();
        var leftOut = new List<string>();
        foreach (var (document, source) in documents.OrderBy(found => found.Cluster))
        {
            try
            {
                // Drift is measured against what was accepted. Only the plan tells whether the newest document is.
                var domain = look.Domains[document.Key.Domain];
                var plan = (await domain.PlanAsync(document, source, cancellationToken)).Forecast;
                var drifts = await domain.DriftsAsync(document, source, cancellationToken);
                var isFollowed = IsFollowed(plan, domain.IsChange(document), hasDrift: drifts.Any(DriftFiles.IsOpen));
                answers.Add(AnswerRoutes.DriftOf(document.Key, drifts, isFollowed));
                leftOut.AddRange(plan.LeftOut);
                if (isFollowed || document.IsSwitchedOff)
                {
                    continue;
                }

                if (plan.Stop is { } stop && (plan.Verdict == PlanVerdict.Refused || stop.NeedsApproval()))
                {
                    leftOut.Add($"{document.Key}: {DescribeRefusal(stop)}");
                    continue;
                }

                var left = DescribeWaysOut(plan.Stop) ?? plan.Stop?.Reason ?? "gitops-operator plan shows the steps";
                waiting.Add($"{document.Key}: it is not as git says yet: {left}");
            }
            catch (SecretsDeniedException denied)
            {
                unknown.Add(denied.Message);
            }
        }

        return new(answers, findings)
        {
            Commits = look.Commits,
            Unknown = documents.IsEmpty && findings.IsEmpty ? [LiveClusterSession.NothingDefined] : [.. unknown],
            Waiting = [.. waiting.Select(MarkdownText.Printable)],
            LeftOut = [.. leftOut.Distinct().Select(MarkdownText.Printable)],
        };
    }

    public static string DescribeRefusal(Blocker refusal) =>
        $"what git says is refused [{refusal.Rule}]: {refusal.Reason}. {refusal.Remediation}";

    /// <summary>Returns whether git's document is carried out. A plan also has steps for drift, or for a member that is down.</summary>
    internal static bool IsFollowed(PlanForecast plan, bool isSpecChanged, bool hasDrift)
    {
        if (plan.Verdict == PlanVerdict.NothingToDo)
        {
            return true;
        }

        if (isSpecChanged || !plan.Change.IsEmpty || plan.NeedsCommit)
        {
            return false;
        }

        // A document is accepted before its restarts, which may wait for a window or be stuck.
        return hasDrift || (plan.Summary.Restart == 0 && plan.Stop is null);
    }

    /// <summary>Returns the reason with its remediation where a person may decide by an approval. Null for other blockers.</summary>
    public static string? DescribeWaysOut(Blocker? stop) => stop?.OffersApproval() == true ? $"{stop.Reason}. {stop.Remediation}" : null;
}
