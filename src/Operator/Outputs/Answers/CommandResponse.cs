using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Outputs.Answers;

/// <summary>The output of <c>plan</c> or <c>diff</c> for one cluster, as rendered by the running operator.</summary>
/// <param name="Verdict">The overall result. For <c>diff</c>, <see cref="PlanVerdict.Changes"/> means that the cluster has drifted.</param>
/// <param name="Json">The JSON object that the command prints for the cluster.</param>
internal sealed record CommandResponse(PlanVerdict Verdict, string Text, string Markdown, string Json)
{
    /// <inheritdoc cref="PlanForecast.NeedsCommit"/>
    public bool NeedsCommit { get; init; }

    /// <summary>True if the operator no longer manages the cluster because the cluster's manifest was removed.</summary>
    public bool IsUnmanaged { get; init; }

    /// <summary>The text with the details of the fault analysis. Null if the plan has no fault analysis.</summary>
    public string? VerboseText { get; init; }

    public static CommandResponse FromPlan(PlanView plan) =>
        new(plan.Verdict, plan.Text, plan.Markdown, plan.Json)
        {
            NeedsCommit = plan.Forecast.NeedsCommit,
            VerboseText = plan.Forecast.Faults is null ? null : PlanText.Write(plan.Forecast, verbose: true),
        };
}
