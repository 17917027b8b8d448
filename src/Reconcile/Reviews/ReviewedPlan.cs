using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>
/// A summary of a reviewed plan, for comparison with later plans. The operator stores the summary in Kubernetes while a change is waiting,
/// so that it survives an operator restart or a leader change.
/// </summary>
/// <param name="ReviewedIn">Where the plan was shown, such as <c>pull request 7</c>.</param>
/// <param name="Completes">Whether the plan reached the desired state.</param>
/// <param name="ToleratedFailureCount">
/// The lowest number of additional member failures that the cluster could tolerate during any step. Null if the plan did not include this
/// figure.
/// </param>
/// <param name="LosesData">Whether any step permanently lost data.</param>
/// <param name="IrreversibleStepCount">The number of steps that could not be undone.</param>
public sealed record ReviewedPlan(
    [property: JsonPropertyName("ReviewedIn")] string ReviewedIn,
    [property: JsonPropertyName("Completes")] bool Completes,
    [property: JsonPropertyName("Tolerates")] int? ToleratedFailureCount,
    [property: JsonPropertyName("LosesData")] bool LosesData,
    [property: JsonPropertyName("Irreversible")] int IrreversibleStepCount,
    [property: JsonPropertyName("Remove")] int RemovalCount,
    [property: JsonPropertyName("Replace")] int ReplacementCount,
    [property: JsonPropertyName("Restart")] int RestartCount
)
{
    /// <summary>Whether any step stopped serving clients. Null in the reviews of earlier releases.</summary>
    [JsonPropertyName("HasOutage")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HasOutage { get; init; }

    /// <summary>The alerts that the review named in an <c>Outage</c> or <c>At risk</c> result, or null if it named none.</summary>
    [JsonPropertyName("LostAlerts")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ValueList<string>? LostAlerts { get; init; }
}
