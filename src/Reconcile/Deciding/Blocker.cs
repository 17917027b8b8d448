using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Deciding;

/// <summary>The reason why something is not done. Planners, plans, statuses and reviews all use it.</summary>
/// <param name="Kind">The kind of reason.</param>
/// <param name="Reason">The finding as a sentence without a full stop.</param>
/// <param name="Remediation">What a person can do about it, as sentences without the last full stop.</param>
[method: JsonConstructor]
public sealed record Blocker(BlockerRule Kind, string Reason, string Remediation)
{
    public Blocker(BlockerRule kind, string reason, Remedy remedy)
        : this(kind, reason, remedy.ToString()) => Cures = remedy.Cures;

    /// <summary>What <see cref="Remediation"/> asks a person to do, as data. Empty if it asks for nothing that can be copied.</summary>
    /// <remarks>Recordings omit the cures. No decision depends on them, and <see cref="Remediation"/> contains their text.</remarks>
    [JsonIgnore]
    public ImmutableArray<Cure> Cures { get; init; } = [];

    /// <summary>The digest that the document has to approve. Null if no approval would help.</summary>
    public string? Approval { get; init; }

    /// <summary>Returns whether only an approval or another document ends it. Reports of older operators lack the digest.</summary>
    public bool NeedsApproval() => Approval is not null || Kind == ReconcileBlockers.NeedsApproval;

    /// <summary>Returns whether an approval is one of the ways out. A report that was read back has the others only as text.</summary>
    public bool OffersApproval() => NeedsApproval() || Remediation.Contains(ClusterDocument.ApprovalAnnotation, StringComparison.Ordinal);

    /// <summary>Whether it is the newest document in git itself that is refused, so that only another commit helps.</summary>
    public bool RefusesDocument { get; init; }

    /// <summary>The stable id of its kind in kebab-case.</summary>
    public string Rule => Kind.Id;

    /// <summary>The cures are part of the text, and lists compare by reference.</summary>
    public bool Equals(Blocker? other) =>
        other is not null && (Kind, Reason, Remediation, Approval) == (other.Kind, other.Reason, other.Remediation, other.Approval);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Kind, Reason, Remediation, Approval);
}
