using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>
/// A change that the operator has put on hold because its current plan is worse than the reviewed plan. The operator stores this
/// information in Kubernetes.
/// </summary>
/// <param name="Change">The hash of the Prometheus or Alertmanager manifest.</param>
public sealed record HeldChange(
    [property: JsonPropertyName("Change")] string Change,
    [property: JsonPropertyName("Reviewed")] ReviewedPlan Reviewed
)
{
    public const string Annotation = "gitops-operator.dev/held-change";

    /// <summary>The last commit that changed the manifest, or null if an older operator release wrote this record.</summary>
    [JsonPropertyName("Commit")]
    public string? Commit { get; init; }

    /// <summary>
    /// Returns true if the manifest in Git is still the version that was put on hold. A new commit to the manifest releases the hold,
    /// because the operator assumes that the commit's author has read why the change was on hold.
    /// </summary>
    public bool MatchesManifest(string desiredHash, string commit) => Change == desiredHash && (Commit is null || Commit == commit);

    /// <summary>
    /// Parses the annotation, in which the hash may be followed by a slash and a digest. Returns null if the value is missing or invalid.
    /// </summary>
    public static HeldChange? Parse(string? text) =>
        StoredJson.TryDeserialize<HeldChange>(text) is { Change: not null, Reviewed: not null } held
            ? held with
            {
                Change = held.Change.Split('/')[0],
            }
            : null;

    public string Serialize() => JsonSerializer.Serialize(this);
}
