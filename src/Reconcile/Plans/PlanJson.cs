using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Plans;

public static class PlanJson
{
    private static readonly JsonSerializerOptions Options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower) },
        WriteIndented = true,
        NewLine = "\n",
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Renders the result for a cluster that has no plan because its manifest was removed.</summary>
    public static string WriteUnmanaged(ClusterKey cluster) =>
        JsonSerializer.Serialize(
            new
            {
                cluster = new
                {
                    cluster.Domain,
                    cluster.Namespace,
                    cluster.Name,
                },
                verdict = "unmanaged",
            },
            Options
        ) + "\n";

    public static string Write(PlanForecast plan) =>
        JsonSerializer.Serialize(
            new
            {
                cluster = new
                {
                    plan.Cluster.Domain,
                    plan.Cluster.Namespace,
                    plan.Cluster.Name,
                },
                plan.Source,
                plan.Commit,
                plan.Verdict,
                plan.Change,
                plan.Summary,
                steps = plan.Steps.Select(step => new
                {
                    step.Kind,
                    step.Subject,
                    step.Sentence,
                    symbol = step.Symbol.ToString(),
                    figures = step.Figures.ToDictionary(figure => figure.Name, figure => new { figure.Before, figure.After }),
                    step.ClientImpact,
                    step.Risk,
                    step.Reversible,
                    WayBack = step.Rollback,
                    step.Minor,
                }),
                plan.Warnings,
                plan.Diffs,
                plan.Outline,
                plan.Assumptions,
                plan.Faults,
                stop = plan.Stop is { } stop
                    ? new
                    {
                        stop.Rule,
                        stop.Reason,
                        stop.Remediation,
                        wayOut = stop.Remediation,
                    }
                    : null,
            },
            Options
        ) + "\n";
}
