using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Decisions;

/// <summary>The reason why the operator cannot proceed with a change. Planners, plans, statuses and reviews all use this type.</summary>
/// <param name="Reason">The cause, as a sentence without a period.</param>
/// <param name="Remediation">The fix, as one or more sentences without the final period.</param>
[method: JsonConstructor]
public sealed record Blocker(BlockerRule Kind, string Reason, string Remediation)
{
    public Blocker(BlockerRule kind, string reason, Remedy remedy)
        : this(kind, reason, remedy.ToString()) => Fixes = remedy.Fixes;

    /// <summary>
    /// The annotations and commands that <see cref="Remediation"/> mentions, as structured data. Empty if the remediation mentions no
    /// annotation or command.
    /// </summary>
    /// <remarks>
    /// Recordings of reconcile passes omit this property. No decision depends on it, and <see cref="Remediation"/> contains the same text.
    /// </remarks>
    [JsonIgnore]
    public ImmutableArray<BlockerFix> Fixes { get; init; } = [];

    /// <summary>
    /// The digest that the user must add to the manifest to approve the change. Null if an approval would not unblock the change.
    /// </summary>
    public string? Approval { get; init; }

    /// <summary>True if the approval only skips a restart check, instead of accepting a loss of data.</summary>
    [JsonIgnore]
    public bool ApprovalSkipsCheck { get; init; }

    /// <summary>
    /// Returns true if the only way to clear this blocker is to approve the change or edit the manifest. This includes a choice between
    /// several approvals, which has no single digest.
    /// </summary>
    public bool NeedsApproval() => Approval is not null || Kind == ReconcileBlockers.NeedsApproval;

    /// <summary>True if the operator rejected the newest manifest in Git. In that case, only a new commit can clear this blocker.</summary>
    public bool RefusesManifest { get; init; }

    /// <summary>
    /// True if this blocker holds a newer manifest that may withdraw a change in the cluster's current manifest. The cluster then begins no
    /// disruptive change, as if its maintenance window were closed.
    /// </summary>
    [JsonIgnore]
    public bool SupersedesManifest { get; init; }

    /// <summary>
    /// Identifies the only part of the manifest that this blocker holds, such as a volume size. All other changes are applied. Null if the
    /// blocker may hold other changes too. Empty if it holds only refused writes, which the plan identifies.
    /// </summary>
    [JsonIgnore]
    public string? HeldPart { get; init; }

    /// <summary>The stable ID of the rule, in kebab-case.</summary>
    public string Rule => Kind.Id;

    /// <summary>
    /// Compares two blockers by all properties except <c>Fixes</c>. That array would be compared by reference, and the remediation text
    /// already contains the same annotations and commands.
    /// </summary>
    public bool Equals(Blocker? other) =>
        other is not null
        && (Kind, Reason, Remediation, Approval) == (other.Kind, other.Reason, other.Remediation, other.Approval)
        && SupersedesManifest == other.SupersedesManifest;

    public override int GetHashCode() => HashCode.Combine(Kind, Reason, Remediation, Approval);
}
