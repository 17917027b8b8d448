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

    /// <summary>Always false. The field is part of the response because released CLIs read it.</summary>
    public bool IsUnmanaged { get; init; }

    /// <summary>The text with the details of the fault analysis. Null unless the caller requested the details.</summary>
    public string? VerboseText { get; init; }

    public static CommandResponse FromPlan(PlanView plan, bool isVerbose = false) =>
        new(plan.Verdict, plan.Text, plan.Markdown, plan.Json)
        {
            NeedsCommit = plan.Forecast.NeedsCommit,
            VerboseText = isVerbose && plan.Forecast.Faults is not null ? PlanText.Write(plan.Forecast, verbose: true) : null,
        };
}
