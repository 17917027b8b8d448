namespace GitOpsOperator.Drift.Comparison;

/// <summary>Shortens one side of a difference for a report, and keeps the part that differs from the other side.</summary>
public static class ValueDisplay
{
    private const int ContextLength = 20;

    public static string? Format(JsonNode? value, JsonNode? other)
    {
        var text = Serialize(value);
        var otherText = Serialize(other) ?? "";
        if (text is null || Math.Max(text.Length, otherText.Length) <= DriftFact.MaxValueLength)
        {
            return text;
        }

        if (value is JsonArray items && other is JsonArray otherItems)
        {
            // Lists that differ only in their order share all items.
            var unsharedItemsText = SerializeUnsharedItems(items, otherItems);
            var otherUnsharedItemsText = SerializeUnsharedItems(otherItems, items);
            if (unsharedItemsText != otherUnsharedItemsText)
            {
                return TruncateAroundFirstDifference(unsharedItemsText, otherUnsharedItemsText);
            }
        }

        return TruncateAroundFirstDifference(text, otherText);
    }

    private static string TruncateAroundFirstDifference(string text, string otherText)
    {
        var commonLength = text.AsSpan().CommonPrefixLength(otherText);
        var hasLongCommonPrefix = commonLength > DriftFact.MaxValueLength / 2;
        var excerpt = hasLongCommonPrefix ? "…" + text[(commonLength - ContextLength)..] : text;
        return excerpt.Length <= DriftFact.MaxValueLength ? excerpt : excerpt[..DriftFact.MaxValueLength] + "…";
    }

    private static string SerializeUnsharedItems(JsonArray items, JsonArray otherItems)
    {
        var itemTexts = new List<string>();
        foreach (var item in items)
        {
            var isInBothLists = otherItems.Any(otherItem => JsonNode.DeepEquals(item, otherItem));
            if (!isInBothLists)
            {
                itemTexts.Add(item?.ToJsonString() ?? "null");
            }
        }

        var hasOmittedItems = itemTexts.Count < items.Count;
        if (hasOmittedItems)
        {
            itemTexts.Insert(0, "…");
        }

        return $"[{string.Join(',', itemTexts)}]";
    }

    private static string? Serialize(JsonNode? value) => value is JsonValue scalar ? scalar.ToString() : value?.ToJsonString();
}
