using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Outputs.Commands;

/// <summary>The output of <c>plan</c> or <c>diff</c> for one cluster, as rendered by the running operator.</summary>
/// <param name="Verdict">For <c>diff</c>, <see cref="PlanVerdict.Changes"/> means that the cluster has drifted.</param>
/// <param name="Json">The JSON object that the command prints for the cluster.</param>
internal sealed record CommandResponse(PlanVerdict Verdict, string Text, string Markdown, string Json)
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <inheritdoc cref="PlanForecast.NeedsCommit"/>
    public bool NeedsCommit { get; init; }

    /// <summary>The text with the details of the fault analysis. Null unless the caller requested the details.</summary>
    public string? VerboseText { get; init; }

    public static CommandResponse FromForecast(PlanForecast forecast, bool isVerbose = false) =>
        new(GetVerdict(forecast), PlanText.Render(forecast), PlanMarkdown.Render(forecast), WriteJson(forecast))
        {
            NeedsCommit = forecast.NeedsCommit,
            VerboseText = isVerbose && forecast.Faults is not null ? PlanText.Render(forecast, verbose: true) : null,
        };

    /// <summary>Applies the rules of reviews to the plan's ending, which is all that the response tells about the plan.</summary>
    public ReviewVerdict DecideVerdict(ClusterKey cluster)
    {
        var isRefused = NeedsCommit && Verdict != PlanVerdict.Unknown;
        var plan = new PlanForecast(cluster, "", "", [], [], default, [], isRefused ? PlanVerdict.Refused : Verdict, Stop: null)
        {
            Noun = "",
        };
        return new ClusterReview(cluster, ManifestChangeKind.Changed, Fields: [], plan).Verdict;
    }

    /// <summary>A change to a restriction can have an effect without a step.</summary>
    private static PlanVerdict GetVerdict(PlanForecast forecast) =>
        forecast is { Verdict: PlanVerdict.NothingToDo, ChangeEffects.IsEmpty: false } ? PlanVerdict.Changes : forecast.Verdict;

    private static PlanVerdict ToJsonVerdict(PlanForecast forecast) =>
        forecast.Verdict switch
        {
            PlanVerdict.NothingToDo or PlanVerdict.Changes or PlanVerdict.Refused => forecast.Verdict,
            PlanVerdict.ReportOnly when !forecast.Steps.IsEmpty => PlanVerdict.Changes,
            _ => PlanVerdict.Waits,
        };

    /// <summary>Limits <c>verdict</c> to its four documented values, and puts any other value in <c>verdictDetail</c>.</summary>
    private static string WriteJson(PlanForecast forecast)
    {
        var jsonVerdict = ToJsonVerdict(forecast);
        if (jsonVerdict == forecast.Verdict)
        {
            return PlanJson.Render(forecast);
        }

        var json = JsonNode.Parse(PlanJson.Render(forecast with { Verdict = jsonVerdict }))!;
        json["verdictDetail"] = JsonNamingPolicy.KebabCaseLower.ConvertName(forecast.Verdict.ToString());
        return json.ToJsonString(Indented) + "\n";
    }
}
