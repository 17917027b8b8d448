namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Merges manual edits of a live object into a newly rendered object, so that an update preserves the edits. This class has no side
/// effects.
/// </summary>
public static class ManualEditMerger
{
    /// <summary>Returns a copy of the rendered object that includes the manual edits from the live object's spec.</summary>
    public static T MergeEdits<T>(T rendered, T lastApplied, T live)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var mergedJson = ObjectDrift.ToJson(rendered);
        var liveJson = ObjectDrift.ToJson(live);
        var manualEdits = ObjectDrift
            .ListDifferences(lastApplied, live, ObjectDrift.ToJson(lastApplied), liveJson)
            .Where(classified => classified.Fact.Class == DriftClass.Drift)
            .Select(classified => classified.Difference)
            .Where(difference => IsSpecField(difference.Path));
        foreach (var edit in manualEdits)
        {
            var editedPath = edit.Live is null ? FindRemovedPrefix(edit.Path, liveJson) : edit.Path;
            var wasSet = LastApplied.TrySetAtPath(mergedJson, editedPath, edit.Live);
            if (!wasSet)
            {
                return rendered;
            }
        }

        return KubernetesJson.Deserialize<T>(mergedJson.ToJsonString());
    }

    /// <summary>
    /// Returns the shortest prefix of the path that is missing from the live object. A user may have removed a whole parent mapping rather
    /// than a single field.
    /// </summary>
    private static FieldPath FindRemovedPrefix(FieldPath path, JsonNode live)
    {
        var parent = live;
        var parentField = "";
        foreach (var (index, segment) in path.Segments.Index())
        {
            var child = segment.Item is { } item ? ListKeys.FindMatchingItem(parentField, parent.AsArray(), item) : parent[segment.Name];
            if (child is null)
            {
                return new(path.Segments[..(index + 1)]);
            }

            parent = child;
            parentField = segment.Name;
        }

        return path;
    }

    /// <summary>
    /// Returns true if a field is part of the object's <c>spec</c>. Pod template annotations are excluded, because they identify the
    /// version of the rendered template and must change whenever the template changes.
    /// </summary>
    private static bool IsSpecField(FieldPath path) =>
        path.Segments is [{ Name: "spec" }, ..]
        && path.Segments is not [_, { Name: "template" }, { Name: "metadata" }, { Name: "annotations" }, ..];
}
