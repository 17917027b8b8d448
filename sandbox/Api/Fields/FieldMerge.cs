using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api.Fields;

/// <summary>Merges an applied configuration into a live object, and removes fields from objects.</summary>
internal static class FieldMerge
{
    public static JsonNode Merge(JsonNode? live, JsonNode applied, Schema schema)
    {
        switch (schema, live, applied)
        {
            case (Schema.Struct { Atomic: false } or Schema.MapType, JsonObject existing, JsonObject desired):
                var merged = existing.DeepClone().AsObject();
                foreach (var (name, value) in desired)
                {
                    if (value is not null)
                    {
                        merged[name] = Merge(existing[name], value, schema.Field(name) ?? new Schema.Any());
                    }
                }

                return merged;
            case (Schema.ListType { Merge.Kind: not ListMergeKind.Atomic } list, JsonArray existing, JsonArray desired):
                // Existing items keep their order, and new items are appended.
                var items = ListItems.ByName(desired, list.Merge);
                var result = new JsonArray();
                foreach (var item in existing)
                {
                    result.Add(
                        items.Remove(ListItems.GetName(item, list.Merge), out var over)
                            ? Merge(item, over, list.Element)
                            : item?.DeepClone()
                    );
                }

                foreach (var item in items.Values)
                {
                    result.Add(item.DeepClone());
                }

                return result;
            default:
                return applied.DeepClone();
        }
    }

    /// <summary>
    /// Removes the fields in <paramref name="remove"/>, except for the fields in <paramref name="kept"/> and their parents. Returns null if
    /// the whole node is removed.
    /// </summary>
    public static JsonNode? Remove(JsonNode node, Schema schema, FieldSet remove, FieldSet? kept)
    {
        var goes = remove.IsMember && kept is not { IsEmpty: false };
        if (goes)
        {
            return null;
        }

        switch (schema, node)
        {
            case (Schema.Struct or Schema.MapType, JsonObject fields):
                foreach (var (element, below) in remove.Children)
                {
                    var name = element[2..];
                    if (fields[name] is { } value && schema.Field(name) is { } field)
                    {
                        Put(fields, name, Remove(value.DeepClone(), field, below, kept?.Child(element)));
                    }
                }

                return fields.Count == 0 && !remove.IsEmpty ? null : fields;
            case (Schema.ListType list, JsonArray items):
                for (var i = items.Count - 1; i >= 0; i--)
                {
                    var element = ListItems.GetName(items[i], list.Merge);
                    if (items[i] is { } item && remove.Child(element) is { } below)
                    {
                        var left = Remove(item.DeepClone(), list.Element, below, kept?.Child(element));
                        if (left is null)
                        {
                            items.RemoveAt(i);
                        }
                        else
                        {
                            items[i] = left;
                        }
                    }
                }

                return items.Count == 0 ? null : items;
            default:
                return node;
        }
    }

    private static void Put(JsonObject fields, string name, JsonNode? value)
    {
        if (value is null)
        {
            fields.Remove(name);
        }
        else
        {
            fields[name] = value;
        }
    }
}
