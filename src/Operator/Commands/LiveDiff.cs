using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Answers;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// Implements <c>diff --config</c>, which compares the configured repositories with the live clusters without using the operator's results.
/// </summary>
internal static class LiveDiff
{
    public static async Task<ClusterResults> CompareAsync(OperatorConfiguration configuration, CancellationToken cancellationToken)
    {
        using var loggers = OperatorLogging.ForReading();
        await using var look = await LiveClusterSession.BeginAsync(configuration, loggers, cancellationToken);
        var (documents, findings) = await look.ReadRepositoriesAsync(cancellationToken);
        var answers = new List<CommandResponse>();
        var unknown = new List<string>();
        var waiting = new List<string>();
        var leftOut = new List<string>();
        foreach (var (document, source) in documents.OrderBy(found => found.Cluster))
        {
            try
            {
                // Drift is measured against the last manifest that the operator accepted. Only the plan shows whether that manifest is the
                // newest one in Git.
                var domain = look.Domains[document.Key.Domain];
                var plan = (await domain.PlanAsync(document, source, cancellationToken)).Forecast;
                if (plan is { Verdict: PlanVerdict.Unknown, Stop: { } failure })
                {
                    unknown.Add($"{document.Key}: cannot compute the plan: {failure.Reason}");
                    continue;
                }

                var drifts = await domain.DriftsAsync(document, source, cancellationToken);
                var isFollowed = IsFollowed(plan, domain.IsChange(document), hasDrift: drifts.Any(DriftFiles.IsOpen));
                answers.Add(CommandRoutes.DriftOf(document.Key, drifts, isFollowed));
                leftOut.AddRange(plan.LeftOut.Select(resource => resource.Message));
                if (isFollowed || document.IsSwitchedOff || plan.Verdict == PlanVerdict.Suspended)
                {
                    continue;
                }

                if (plan.Stop is { } stop && (plan.Verdict == PlanVerdict.Refused || stop.NeedsApproval()))
                {
                    leftOut.Add($"{document.Key}: {DescribeRefusal(stop)}");
                    continue;
                }

                var left =
                    DescribeApprovableBlocker(plan.Stop) ?? plan.Stop?.Reason ?? "run gitops-operator plan to see the remaining steps";
                waiting.Add($"{document.Key}: not yet in sync with Git: {left}");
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
        $"the change in Git was refused [{refusal.Rule}]: {refusal.Reason}. {refusal.Remediation}";

    /// <summary>
    /// Returns true if the manifest in Git has been fully applied. The result can be true even if the plan has steps, because steps also
    /// correct drift and repair failed members.
    /// </summary>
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

        // The operator accepts a manifest before it restarts the pods. The restarts may still be stuck or waiting for a maintenance window.
        return hasDrift || (plan.Summary.Restart == 0 && plan.Stop is null);
    }

    /// <summary>If an approval can unblock the cluster, returns the blocker's reason and fix. Otherwise, returns null.</summary>
    public static string? DescribeApprovableBlocker(Blocker? stop) =>
        stop?.OffersApproval() == true ? $"{stop.Reason}. {stop.Remediation}" : null;
}
