using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Answers;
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
        await using var look = await LiveLook.BeginAsync(configuration, loggers, cancellationToken);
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
                var isFollowed = plan.Verdict == PlanVerdict.NothingToDo || !IsNewer(plan, domain.IsChange(document));
                answers.Add(AnswerRoutes.DriftOf(document.Key, await domain.DriftsAsync(document, source, cancellationToken), isFollowed));
                leftOut.AddRange(plan.LeftOut);
                if (isFollowed || document.IsSwitchedOff)
                {
                    continue;
                }

                if (plan.Stop is { } stop && (plan.Verdict == PlanVerdict.Refused || NeedsApproval(stop)))
                {
                    leftOut.Add($"{document.Key}: {DescribeRefusal(stop)}");
                    continue;
                }

                waiting.Add($"{document.Key}: it is not as git says yet: {plan.Stop?.Reason ?? "gitops-operator plan shows the steps"}");
            }
            catch (SecretsDeniedException denied)
            {
                unknown.Add(denied.Message);
            }
        }

        return new(answers, findings)
        {
            Commits = look.Commits,
            Unknown = documents.IsEmpty && findings.IsEmpty ? [LiveLook.NothingDefined] : [.. unknown],
            Waiting = [.. waiting.Select(MarkdownText.Printable)],
            LeftOut = [.. leftOut.Distinct().Select(MarkdownText.Printable)],
        };
    }

    public static string DescribeRefusal(Blocker refusal) =>
        $"what git says is refused [{refusal.Rule}]: {refusal.Reason}. {refusal.Remediation}";

    public static bool NeedsApproval(Blocker blocker) => blocker.Rule == ReconcileBlockers.NeedsApproval.Id;

    /// <summary>Returns whether git says something new. A plan also has steps or waits if only a member is down.</summary>
    private static bool IsNewer(PlanForecast plan, bool isSpecChanged) =>
        isSpecChanged || !plan.Change.IsEmpty || plan.Stop is { RefusesDocument: true };
}
