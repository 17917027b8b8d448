namespace GitOpsOperator.TestKit.Manifests;

/// <summary>Shrinks a failing manifest so that the cause of the failure is easier to find.</summary>
internal static class SmallerManifests
{
    /// <summary>
    /// Returns smaller copies of a manifest. The first copies each omit one entry, in breadth-first order. The remaining copies each cut
    /// one string to half its length.
    /// </summary>
    public static IEnumerable<JsonObject> Of(JsonObject root)
    {
        var count = Entries(root).Count();
        foreach (var change in new Func<Entry, bool>[] { Remove, Halve })
        {
            for (var at = 0; at < count; at++)
            {
                var smaller = root.DeepClone().AsObject();
                if (change(Entries(smaller).ElementAt(at)))
                {
                    yield return smaller;
                }
            }
        }
    }

    private static IEnumerable<Entry> Entries(JsonObject root)
    {
        var containers = new Queue<JsonNode>([root]);
        while (containers.TryDequeue(out var container))
        {
            Entry[] entries = container is JsonArray list
                ? [.. list.Select((value, index) => new Entry(container, "", index, value))]
                : [.. container.AsObject().Select(entry => new Entry(container, entry.Key, 0, entry.Value))];
            foreach (var entry in entries)
            {
                yield return entry;
                if (entry.Value is JsonObject or JsonArray)
                {
                    containers.Enqueue(entry.Value);
                }
            }
        }
    }

    private static bool Remove(Entry entry)
    {
        if (entry.Container is JsonArray list)
        {
            list.RemoveAt(entry.Index);
        }
        else
        {
            entry.Container.AsObject().Remove(entry.Key);
        }

        return true;
    }

    private static bool Halve(Entry entry)
    {
        if (entry.Value is not JsonValue value || !value.TryGetValue<string>(out var text) || text.Length < 2)
        {
            return false;
        }

        value.ReplaceWith(text[..(text.Length / 2)]);
        return true;
    }

    private sealed record Entry(JsonNode Container, string Key, int Index, JsonNode? Value);
}
