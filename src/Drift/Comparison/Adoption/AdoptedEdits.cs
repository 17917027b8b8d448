namespace GitOpsOperator.Drift.Comparison.Adoption;

/// <summary>
/// Finds the manual edits of an object that a pending manifest has adopted. They are not reverted, because that would write the old value.
/// </summary>
internal sealed class AdoptedEdits(JsonObject proposed, JsonObject live, FieldOwners owners)
{
    /// <summary>The fields in which the live object also differs from the pending manifest.</summary>
    private readonly List<FieldDifference> _remainingDifferences =
    [
        .. ObjectComparison.Compare(proposed, live, owners.IsOwnedAsWholeByOthers),
        .. owners.ListForeignFields(proposed, live).Select(field => new FieldDifference(field.Path, Git: null, field.Live)),
    ];

    /// <summary>Returns true if the pending manifest has the edited value, or goes further in the same direction.</summary>
    /// <param name="edit">A difference between the live object and the manifest that it was rendered from.</param>
    public bool Includes(FieldDifference edit) => ListRemainingDifferences(edit).All(remaining => IsExtendedBy(edit, remaining.Git));

    /// <summary>Returns the pending manifest's value for the edited field, or null if the live object already has it.</summary>
    public string? FindNewValue(FieldDifference edit) =>
        ListRemainingDifferences(edit).Select(remaining => ValueDisplay.Format(remaining.Git, remaining.Live)).FirstOrDefault();

    private IEnumerable<FieldDifference> ListRemainingDifferences(FieldDifference edit) =>
        _remainingDifferences.Where(remaining => Overlap(edit.Path, remaining.Path));

    /// <summary>Returns true if the paths are equal, or if one contains the other.</summary>
    private static bool Overlap(FieldPath first, FieldPath second) =>
        first.Segments.Zip(second.Segments).All(pair => pair.First.Name == pair.Second.Name);

    /// <summary>A commit can contain the edit and go further, with another flag or an even higher limit.</summary>
    private static bool IsExtendedBy(FieldDifference edit, JsonNode? proposedValue) =>
        edit.Path.Field == "args" ? KeepsFlagEdits(edit, proposedValue) : RaisesAmountFurther(edit, proposedValue);

    private static bool KeepsFlagEdits(FieldDifference edit, JsonNode? proposedArgs)
    {
        var oldFlags = ServerFlags.List(edit.Git);
        var liveFlags = ServerFlags.List(edit.Live);
        var proposedFlags = ServerFlags.List(proposedArgs);
        var addedFlags = liveFlags.Except(oldFlags);
        var removedFlags = oldFlags.Except(liveFlags);
        return addedFlags.All(proposedFlags.Contains) && !removedFlags.Any(proposedFlags.Contains);
    }

    private static bool RaisesAmountFurther(FieldDifference edit, JsonNode? proposedAmount) =>
        edit.Path.Parent is "limits" or "requests"
        && ParseAmount(edit.Git) < ParseAmount(edit.Live)
        && ParseAmount(edit.Live) < ParseAmount(proposedAmount);

    private static Quantity? ParseAmount(JsonNode? value) => Quantity.TryParse(value?.ToString(), out var amount) ? amount : null;
}
