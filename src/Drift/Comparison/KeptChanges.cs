using System.Text.Json.Nodes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Comparison;

/// <summary>Applies a change to an object without reverting what somebody has changed of it. Pure.</summary>
public static class KeptChanges
{
    /// <summary>Returns the rendered object with the fields of its spec that somebody has changed since it was made.</summary>
    /// <param name="made">What the live object was made from.</param>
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

    /// <summary>Returns the outermost field on the way to a removed one that is missing: somebody has removed all of it.</summary>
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

    /// <summary>Annotations say what the object was made from, so that they change with it.</summary>
    private static bool IsOfSpec(FieldPath path) =>
        path.Segments is [{ Name: "spec" }, ..]
        && path.Segments is not [_, { Name: "template" }, { Name: "metadata" }, { Name: "annotations" }, ..];
}
