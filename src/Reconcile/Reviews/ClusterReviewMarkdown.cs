using System.Text;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;
using static GitOpsOperator.Specs.MarkdownText;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Renders one table row and one collapsible section for a group of clusters that have identical changes.</summary>
internal static class ClusterReviewMarkdown
{
    private const int MaxFields = 40;
    private const int MaxValueLength = 120;
    private const int MaxWarningLength = 600;
    private const int MaxNamed = 3;
    private const int MaxListed = 200;

    public static string RenderRow(IdenticalChangeGroup clusters, ReviewLinks links) =>
        $"| {RenderNames(clusters, links)} | {DescribeChange(clusters.First)} | {RiskMessages.Describe(clusters.First)} |\n";

    /// <param name="overall">The verdict on the whole pull request.</param>
    public static string RenderDetails(IdenticalChangeGroup clusters, ReviewVerdict overall)
    {
        var review = clusters.First;
        var othersSuffix = clusters.Others.Length == 0 ? "" : $" and {Plural.Format(clusters.Others.Length, "other")}";
        var text = new StringBuilder(
            $"\n<details><summary>{EscapeHtml($"{review.Cluster}{othersSuffix}: {Summarize(review)}")}</summary>\n"
        );
        if (clusters.Others.Length > 0)
        {
            var names = string.Join(", ", clusters.Others.Take(MaxListed).Select(other => other.Cluster.ToString()));
            var omittedNote = clusters.Others.Length > MaxListed ? $" and {clusters.Others.Length - MaxListed} more" : "";
            text.Append($"\nThe same plan applies to {Escape(names)}{omittedNote}.\n");
        }

        WriteFields(text, review);
        if (review.Plan is { } plan)
        {
            WriteWarnings(text, plan);
            WriteResultingChanges(text, plan);
            WriteSteps(text, plan);
            if (plan.Faults is { } faults)
            {
                text.Append($"\n**Fault analysis:** {Escape(faults.Verdict)}.\n");
            }

            WriteBlockers(text, plan);
            WriteApprovedPlan(text, review);
            WriteIrreversibleSteps(text, plan);
            WriteDrift(text, review.Drift);
        }

        return text.Append($"\n**Next steps**\n\n{AdviceMessages.Describe(review, overall)}\n\n</details>\n").ToString();
    }

    private static string RenderNames(IdenticalChangeGroup clusters, ReviewLinks links)
    {
        if (clusters.Others.IsEmpty)
        {
            var name = Escape(clusters.First.Cluster.ToString());
            return clusters.First.Location is { } location && links.File(location) is { } address ? $"[{name}]({address})" : name;
        }

        ClusterReview[] reviews = [clusters.First, .. clusters.Others];
        var names = string.Join(", ", reviews.Take(MaxNamed).Select(review => review.Cluster.ToString()));
        return $"**{reviews.Length} clusters**: {Escape(names)}" + (reviews.Length > MaxNamed ? " …" : "");
    }

    private static string DescribeChange(ClusterReview review) =>
        review switch
        {
            { Change: ManifestChangeKind.Added } => "new cluster",
            { Change: ManifestChangeKind.Removed } => "removed from Git",
            { Fields.Length: > 0 and <= MaxNamed } => string.Join(
                ", ",
                review.Fields.Select(field =>
                    $"{Escape(field.Path, 60)} {Escape(field.OldValue ?? "(none)", 40)} → {Escape(field.NewValue ?? "(none)", 40)}"
                )
            ),
            _ => $"{review.Fields.Length} fields",
        };

    private static string Summarize(ClusterReview review) =>
        review switch
        {
            { Change: ManifestChangeKind.Removed } => "removed from Git",
            { Skipped.IsEmpty: false } => ReviewMessages.DescribeSkipped(review.Skipped.Length),
            { Error: not null } => "cannot compute the plan",
            { Plan: { } plan } => PlanText.FormatSummary(plan),
            _ => "not planned",
        };

    private static void WriteFields(StringBuilder text, ClusterReview review)
    {
        if (review.Fields.IsEmpty || FitsInRow(review))
        {
            return;
        }

        text.Append("\n**Changed fields**\n\n| field | current value | after the merge |\n|---|---|---|\n");
        foreach (var field in review.Fields.Take(MaxFields))
        {
            text.Append(
                $"| {Escape(field.Path, MaxValueLength)} | {Escape(field.OldValue ?? "", MaxValueLength)} | "
                    + $"{Escape(field.NewValue ?? "", MaxValueLength)} |\n"
            );
        }

        if (review.Fields.Length > MaxFields)
        {
            text.Append($"| and {review.Fields.Length - MaxFields} more | | |\n");
        }
    }

    private static bool FitsInRow(ClusterReview review) =>
        review.Change == ManifestChangeKind.Changed
        && review.Fields.Length <= MaxNamed
        && review.Fields.All(field => (field.OldValue ?? "").Length <= 40 && (field.NewValue ?? "").Length <= 40);

    private static void WriteWarnings(StringBuilder text, PlanForecast plan)
    {
        if (plan.Warnings.IsEmpty)
        {
            return;
        }

        text.Append("\n**Warnings**\n\n");
        foreach (var warning in plan.Warnings.Take(MaxFields))
        {
            text.Append($"- {Escape(warning, MaxWarningLength)}\n");
        }

        if (plan.Warnings.Length > MaxFields)
        {
            text.Append($"- and {plan.Warnings.Length - MaxFields} more\n");
        }
    }

    private static void WriteResultingChanges(StringBuilder text, PlanForecast plan)
    {
        if (plan.Diffs.IsEmpty)
        {
            return;
        }

        text.Append("\n**Resulting changes**\n\n");
        foreach (var change in plan.Change.Take(MaxFields))
        {
            text.Append($"- {Escape(change, MaxValueLength)}\n");
        }

        if (plan.Change.Length > MaxFields)
        {
            text.Append($"- and {plan.Change.Length - MaxFields} more\n");
        }

        DiffText.WriteMarkdown(text, plan.Diffs);
    }

    private static void WriteSteps(StringBuilder text, PlanForecast plan)
    {
        if (plan.Steps.Length == 0)
        {
            return;
        }

        ImmutableArray<PlannedStep> steps = [.. plan.MajorSteps];
        var minorCount = plan.Steps.Length - steps.Length;
        text.Append("\n**Steps**\n\n");
        if (steps.IsEmpty)
        {
            text.Append($"{Plural.Format(minorCount, "bookkeeping step")}.\n");
            return;
        }

        var outline = plan.Outline.IsEmpty ? [.. steps.Select(step => step.Sentence)] : plan.Outline;
        foreach (var line in outline)
        {
            text.Append($"- {Escape(line)}\n");
        }

        foreach (var impact in steps.Where(step => step.ImpactLevel != ImpactLevel.None).Select(step => step.ClientImpact).Distinct())
        {
            text.Append($"- client impact: {Escape(impact)}\n");
        }

        if (ApproximateDuration.Describe(steps) is { } duration)
        {
            text.Append($"- estimated duration: {duration}, based on similar recent steps\n");
        }

        var title = steps.Length == 1 ? "Step details" : $"Details of all {steps.Length} steps";
        text.Append($"\n<details><summary>{title}, including how to roll back</summary>\n");
        StepTable.Write(text, steps);
        text.Append(minorCount > 0 ? $"\nPlus {Plural.Format(minorCount, "bookkeeping step")}.\n\n</details>\n" : "\n</details>\n");
    }

    private static void WriteBlockers(StringBuilder text, PlanForecast plan)
    {
        var hasAssumptions = !plan.Assumptions.IsEmpty && !plan.Steps.IsEmpty;
        if (plan.Stop is null && !hasAssumptions)
        {
            return;
        }

        text.Append(plan.Stop is null ? "\n**Assumptions**\n\n" : "\n**Blockers and assumptions**\n\n");
        if (plan.Stop is { } stop)
        {
            var (state, fix) = PlanText.GetStopLabels(plan);
            text.Append($"- **{state}** [{stop.Rule}]: {Escape(stop.Reason)}. {fix}: {Escape(stop.Remediation)}.\n");
        }

        if (hasAssumptions)
        {
            foreach (var assumption in plan.Assumptions)
            {
                text.Append($"- The plan assumes that {Escape(assumption)}.\n");
            }
        }
    }

    private static void WriteApprovedPlan(StringBuilder text, ClusterReview review)
    {
        if (review.Approved is not { } approvedPlan)
        {
            return;
        }

        text.Append($"\n**After approval**\n\n{Escape(PlanText.FormatSummary(approvedPlan))}\n");
        WriteSteps(text, approvedPlan);
        WriteIrreversibleSteps(text, approvedPlan);
    }

    private static void WriteIrreversibleSteps(StringBuilder text, PlanForecast plan)
    {
        var permanentSteps = plan.Steps.Where(step => step.IsPermanent).ToArray();
        if (permanentSteps.Length == 0)
        {
            return;
        }

        text.Append("\n**Irreversible steps**\n\n");
        foreach (var step in permanentSteps)
        {
            text.Append($"- {Escape(step.Sentence)}\n");
        }
    }

    private static void WriteDrift(StringBuilder text, ImmutableArray<DriftFact> drift)
    {
        if (drift.IsEmpty)
        {
            return;
        }

        text.Append("\n**Drift found**\n\n| field | Git | live | changed by | action |\n|---|---|---|---|---|\n");
        foreach (var fact in drift.Take(MaxFields))
        {
            string[] values = [$"{fact.Target} {fact.Path}".TrimEnd(), fact.Git ?? "absent", fact.Live ?? "absent", fact.ChangedBy];
            var cells = string.Join(" | ", values.Select(value => Escape(value, MaxValueLength)));
            text.Append($"| {cells} | {Escape(fact.Action, MaxWarningLength)} |\n");
        }

        if (drift.Length > MaxFields)
        {
            text.Append($"| and {drift.Length - MaxFields} more | | | | |\n");
        }
    }
}
