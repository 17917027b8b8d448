using System.Text.Json.Nodes;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>Recognizes the manual edits of an object that a pending manifest declares. A revert would write the old value.</summary>
internal sealed class AdoptedEdits(JsonObject proposed, JsonObject live, FieldOwners owners)
{
    private readonly List<FieldDifference> _remainingDifferences =
    [
        .. ObjectComparison.Compare(proposed, live, owners.IsOwnedAsWholeByOthers),
        .. owners.ListForeignFields(proposed, live).Select(field => new FieldDifference(field.Path, Git: null, field.Live)),
    ];

    /// <param name="edit">A difference between the live object and the manifest that it was rendered from.</param>
    public bool Includes(FieldDifference edit) =>
        _remainingDifferences.Where(remaining => Overlap(edit.Path, remaining.Path)).All(remaining => IsExtendedBy(edit, remaining.Git));

    public string? FindNewValue(FieldDifference edit) =>
        _remainingDifferences
            .Where(remaining => Overlap(edit.Path, remaining.Path))
            .Select(remaining => ValueDisplay.Format(remaining.Git, remaining.Live))
            .FirstOrDefault();

    private static bool Overlap(FieldPath first, FieldPath second) =>
        first.Segments.Zip(second.Segments).All(pair => pair.First.Name == pair.Second.Name);

    /// <summary>A commit can contain the edit and go further, with another flag or an even higher limit.</summary>
    private static bool IsExtendedBy(FieldDifference edit, JsonNode? proposedValue)
    {
        if (edit.Path.Field == "args")
        {
            var (oldFlags, liveFlags, newFlags) = (
                ServerFlags.List(edit.Git),
                ServerFlags.List(edit.Live),
                ServerFlags.List(proposedValue)
            );
            return liveFlags.Except(oldFlags).All(newFlags.Contains) && !oldFlags.Except(liveFlags).Any(newFlags.Contains);
        }

        return edit.Path.Parent is "limits" or "requests"
            && ParseAmount(edit.Git) < ParseAmount(edit.Live)
            && ParseAmount(edit.Live) < ParseAmount(proposedValue);
    }

    private static Quantity? ParseAmount(JsonNode? value) => Quantity.TryParse(value?.ToString(), out var amount) ? amount : null;
}
