using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>Prepares an update to an object that preserves manual edits. This class has no side effects.</summary>
public static class KeptChanges
{
    /// <summary>Returns the rendered object with the manual edits to the live spec merged in.</summary>
    /// <param name="made">The rendered object that was last applied.</param>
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
    /// Returns the path of the outermost missing field, because a user may have removed a whole parent rather than a single field.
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
    /// Returns whether a field is part of the spec. Pod template annotations are excluded, because they identify the rendering and must
    /// change with it.
    /// </summary>
    private static bool IsOfSpec(FieldPath path) =>
        path.Segments is [{ Name: "spec" }, ..]
        && path.Segments is not [_, { Name: "template" }, { Name: "metadata" }, { Name: "annotations" }, ..];
}
