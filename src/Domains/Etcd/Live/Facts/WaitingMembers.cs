using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Live.Facts;

/// <summary>
/// The members that still run the previous manifest during a rollout. Each member switches to the accepted manifest when the rollout
/// restarts that member. If a member's StatefulSet must be recreated before that restart, the operator renders the StatefulSet from
/// <paramref name="Previous"/>. Recreating a StatefulSet therefore cannot bypass the snapshot and the test run that precede a restart.
/// </summary>
/// <param name="Previous">The previous manifest, which the waiting members still run.</param>
/// <remarks>
/// The operator detects drift in a waiting member by comparing the member with the previous manifest. Kubernetes may reject a StatefulSet
/// that is recreated from the previous manifest. In that case, the operator uses the accepted manifest but keeps the member's previous etcd
/// version. A member therefore never runs a new version before the operator has taken a snapshot and tested that version.
/// </remarks>
public sealed record WaitingMembers(
    [property: JsonPropertyName("Run")] AcceptedSpec Previous,
    [property: JsonPropertyName("Indexes")] ValueList<int> Indexes
)
{
    /// <summary>
    /// The other manifests that waiting members run, as a result of an interrupted rollout or a repair. A further repair adds its cure to
    /// the member's own manifest. The operator uses such a manifest only if the member's StatefulSet or pod has the manifest's hash,
    /// because any user who can edit ConfigMaps can change this list. Other members inherit at most the quota. Null if there are no such
    /// manifests, or if they are too large to store.
    /// </summary>
    [JsonPropertyName("Intermediate")]
    public ValueList<AcceptedSpec>? Intermediate { get; init; }
}
