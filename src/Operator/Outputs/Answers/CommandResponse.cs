using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Operator.Outputs.Answers;

/// <summary>The output of <c>plan</c> or <c>diff</c> for one cluster, as rendered by the running operator.</summary>
/// <param name="Verdict">
/// The overall result. For <c>diff</c>, <see cref="PlanVerdict.Changes"/> means that the cluster has drifted. Released CLIs report success
/// for values that they do not know, so this field never contains a value after <see cref="PlanVerdict.Waits"/>.
/// </param>
/// <param name="Json">The JSON object that the command prints for the cluster.</param>
internal sealed record CommandResponse(PlanVerdict Verdict, string Text, string Markdown, string Json)
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>The plan's exact verdict, which may be unknown to released CLIs. Null for <c>diff</c> and from older operators.</summary>
    public PlanVerdict? ExactVerdict { get; init; }

    /// <inheritdoc cref="PlanForecast.NeedsCommit"/>
    public bool NeedsCommit { get; init; }

    /// <summary>Always false. The field is part of the response because released CLIs read it.</summary>
    public bool IsUnmanaged { get; init; }

    /// <summary>The text with the details of the fault analysis. Null unless the caller requested the details.</summary>
    public string? VerboseText { get; init; }

    public static CommandResponse FromPlan(PlanForecast plan, bool isVerbose = false) =>
        new(ToCompatibleVerdict(plan), PlanText.Write(plan), PlanMarkdown.Write(plan), WriteJson(plan))
        {
            ExactVerdict = plan.Verdict,
            NeedsCommit = plan.NeedsCommit,
            VerboseText = isVerbose && plan.Faults is not null ? PlanText.Write(plan, verbose: true) : null,
        };

    private static PlanVerdict ToCompatibleVerdict(PlanForecast plan) =>
        plan.Verdict switch
        {
            PlanVerdict.NothingToDo or PlanVerdict.Changes or PlanVerdict.Refused => plan.Verdict,
            PlanVerdict.ReportOnly when !plan.Steps.IsEmpty => PlanVerdict.Changes,
            _ => PlanVerdict.Waits,
        };

    /// <summary>Limits <c>verdict</c> to the values that existing scripts know, and puts any other value in <c>verdictDetail</c>.</summary>
    private static string WriteJson(PlanForecast plan)
    {
        var compatibleVerdict = ToCompatibleVerdict(plan);
        if (compatibleVerdict == plan.Verdict)
        {
            return PlanJson.Write(plan);
        }

        var json = JsonNode.Parse(PlanJson.Write(plan with { Verdict = compatibleVerdict }))!;
        json["verdictDetail"] = JsonNamingPolicy.KebabCaseLower.ConvertName(plan.Verdict.ToString());
        return json.ToJsonString(Indented) + "\n";
    }
}
