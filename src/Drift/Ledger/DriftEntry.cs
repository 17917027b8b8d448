using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Drift.Ledger;

/// <param name="ResolvedAt">
/// The time when the operator observed that the difference was resolved, or null if the difference still exists.
/// </param>
/// <param name="When">A description of when the operator will act, or null if no action is planned.</param>
public sealed record DriftEntry(DriftFact Fact, DateTimeOffset FirstSeen, DateTimeOffset? ResolvedAt, string Action, string? When)
{
    /// <summary>True if the entry is drift that still exists. Every output that counts drift uses this property.</summary>
    public bool IsOpen => ResolvedAt is null && Fact.IsDrift;

    /// <summary>
    /// Describes the field manager that changed the field. If the manager is unknown, the text includes the time when the difference was
    /// first observed.
    /// </summary>
    public string ChangedBy => Fact.Actor is null ? $"{Fact.ChangedBy}, first seen {DriftTime.ToText(FirstSeen)}" : Fact.ChangedBy;

    /// <summary>Returns the YAML to commit in order to keep the edits that still exist, or null if there is none.</summary>
    public static string? RenderLinesToKeep(IEnumerable<DriftEntry> drifts) =>
        ManifestLine.RenderYaml(drifts.Where(drift => drift.ResolvedAt is null).SelectMany(drift => drift.Fact.LinesToKeep ?? []));
}
