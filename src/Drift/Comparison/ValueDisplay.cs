using System.Text.Json.Nodes;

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
            // Lists that differ only in their order have no distinct items.
            var distinct = SerializeDistinctItems(items, otherItems);
            var otherDistinct = SerializeDistinctItems(otherItems, items);
            if (distinct != otherDistinct)
            {
                (text, otherText) = (distinct, otherDistinct);
            }
        }

        var commonLength = text.AsSpan().CommonPrefixLength(otherText);
        if (commonLength > DriftFact.MaxValueLength / 2)
        {
            text = "…" + text[(commonLength - ContextLength)..];
        }

        return text.Length <= DriftFact.MaxValueLength ? text : text[..DriftFact.MaxValueLength] + "…";
    }

    private static string SerializeDistinctItems(JsonArray items, JsonArray otherItems)
    {
        var distinct = items.Where(item => !otherItems.Any(other => JsonNode.DeepEquals(item, other))).ToArray();
        var parts = distinct.Select(item => item?.ToJsonString() ?? "null");
        return $"[{string.Join(',', distinct.Length < items.Count ? parts.Prepend("…") : parts)}]";
    }

    private static string? Serialize(JsonNode? value) => value is JsonValue scalar ? scalar.ToString() : value?.ToJsonString();
}
