namespace GitOpsOperator.Drift.Comparison;

/// <summary>Builds the merge patch for drifted fields that must be reverted without applying the whole object.</summary>
public static class RevertPatch
{
    /// <param name="paths">The paths of the fields to revert (see <see cref="DriftFact.RevertsByPatch"/>).</param>
    public static JsonObject Create<T>(T rendered, T live, IReadOnlySet<string> paths)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var patch = new JsonObject();
        var differences = ObjectDrift.ListDifferences(rendered, live, ObjectDrift.ToJson(rendered), ObjectDrift.ToJson(live));
        foreach (var (difference, fact) in differences)
        {
            if (paths.Contains(fact.Path))
            {
                SetField(patch, difference.Path, difference.Git);
            }
        }

        return patch;
    }

    private static void SetField(JsonObject patch, FieldPath path, JsonNode? value)
    {
        var node = patch;
        foreach (var segment in path.Segments[..^1])
        {
            node[segment.Name] ??= new JsonObject();
            node = node[segment.Name]!.AsObject();
        }

        node[path.Segments[^1].Name] = value?.DeepClone();
    }
}
