using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Domains.Etcd.Live.Record;

/// <summary>A change from Git that is on hold, together with the plan that reviewers saw.</summary>
public sealed record HeldChange(
    [property: JsonPropertyName("Spec")] EtcdSpec Spec,
    [property: JsonPropertyName("Reviewed")] ReviewedPlan Reviewed
)
{
    /// <summary>
    /// The latest commit that had changed the manifest when the change was put on hold. Null if an older operator release wrote the cluster
    /// record.
    /// </summary>
    [AlwaysStored]
    [JsonPropertyName("Commit")]
    public string? Commit { get; init; }
}

/// <summary>
/// A spec that the operator has accepted for rollout, with its location in Git. <paramref name="Commit"/> is the last commit that changed
/// the manifest.
/// </summary>
public sealed record AcceptedSpec(
    [property: JsonPropertyName("Commit")] string Commit,
    [property: JsonPropertyName("Path")] string Path,
    [property: JsonPropertyName("Line")] int Line,
    [property: JsonPropertyName("BlobId")] string BlobId,
    [property: JsonPropertyName("Spec")] EtcdSpec Spec
)
{
    /// <summary>
    /// Returns a copy that contains only the accepted portion of the manifest. A partially accepted spec does not match any Git blob, so
    /// its blob ID is empty.
    /// </summary>
    public AcceptedSpec WithPartialSpec(EtcdSpec spec) => spec == Spec ? this : this with { BlobId = "", Spec = spec };
}
