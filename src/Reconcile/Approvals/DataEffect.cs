using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Approvals;

/// <summary>An irreversible effect of a change on data.</summary>
/// <param name="Name">The effect, such as <c>retention 5d</c>. It does not change while the change is under way.</param>
/// <param name="Before">The current state.</param>
/// <param name="Loss">
/// What is lost, as a sentence without a full stop. It may contain times and amounts that change; it is not part of the digest.
/// </param>
public sealed record DataEffect(string Name, string Before, string Loss);

/// <summary>
/// The digest that a person approves: these effects on this cluster. It does not depend on health, leaders or the time, so it is still
/// valid after the merge.
/// </summary>
public static class ApprovalDigest
{
    /// <param name="incarnation">Unique ids of the objects that hold the data.</param>
    /// <param name="used">How many approvals were used before.</param>
    public static string Compute(ClusterKey cluster, IEnumerable<string> incarnation, IEnumerable<DataEffect> effects, int used) =>
        ContentDigest.Compute([
            cluster.ToString(),
            .. incarnation.Order(StringComparer.Ordinal),
            .. effects.OrderBy(effect => effect.Name, StringComparer.Ordinal).SelectMany(effect => new[] { effect.Before, effect.Name }),
            used.ToString(System.Globalization.CultureInfo.InvariantCulture),
        ]);
}

/// <summary>Blocks changes that need an approval.</summary>
public static class ApprovalRules
{
    /// <summary>Returns the blocker that says what is lost and how to approve it.</summary>
    public static Blocker Needed(ClusterDocument document, ImmutableArray<DataEffect> effects, string digest)
    {
        var losses = string.Join("; ", effects.Select(effect => effect.Loss));
        var stale = document.Approvals.IsEmpty
            ? ""
            : $". The document approves {string.Join(", ", document.Approvals)}, which is for something else, or was carried out before";
        return new(
            ReconcileBlockers.NeedsApproval,
            $"this cannot be taken back: {losses}{stale}",
            $"If that is meant, put the annotation {ClusterDocument.ApprovalAnnotation}: \"{digest}\" on the document in "
                + $"{document.Location.Path}"
        )
        {
            Approval = digest,
        };
    }
}
