using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>
/// Merges manual edits of a live object into a newly rendered object, so that an update preserves the edits. This class has no side
/// effects.
/// </summary>
public static class ManualEditMerger
{
    /// <summary>Returns a copy of the rendered object that includes the manual edits from the live object's spec.</summary>
    /// <param name="made">The rendered object that the operator last applied.</param>
    public static T Keep<T>(T rendered, T made, T live)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        var kept = ObjectDrift.Fields(rendered);
        var there = ObjectDrift.Fields(live);
        foreach (var (difference, fact) in ObjectDrift.Differences(made, live, ObjectDrift.Fields(made), there))
        {
            if (fact.Class != DriftClass.Drift || !IsOfSpec(difference.Path))
            {
                continue;
            }

            var path = difference.Live is null ? Removed(difference.Path, there) : difference.Path;
            if (!LastApplied.TrySet(kept, path, difference.Live))
            {
                return rendered;
            }
        }

        return KubernetesJson.Deserialize<T>(kept.ToJsonString());
    }

    /// <summary>
    /// Returns the shortest prefix of the path that is missing from the live object. A user may have removed a whole parent mapping rather
    /// than a single field.
    /// </summary>
    private static FieldPath Removed(FieldPath path, JsonNode live)
    {
        var node = (JsonNode?)live;
        var list = "";
        foreach (var (index, segment) in path.Segments.Index())
        {
            node = segment.Item is { } item ? ListKeys.Find(list, node!.AsArray(), item) : node![segment.Name];
            if (node is null)
            {
                return new(path.Segments[..(index + 1)]);
            }

            list = segment.Name;
        }

        return path;
    }

    /// <summary>
    /// Returns true if a field is part of the object's <c>spec</c>. Pod template annotations are excluded, because they identify the
    /// version of the rendered template and must change whenever the template changes.
    /// </summary>
    private static bool IsOfSpec(FieldPath path) =>
        path.Segments is [{ Name: "spec" }, ..]
        && path.Segments is not [_, { Name: "template" }, { Name: "metadata" }, { Name: "annotations" }, ..];
}
