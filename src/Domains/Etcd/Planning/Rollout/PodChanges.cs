using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Describes the pod settings that a commit changes, for display in a plan.</summary>
internal static class PodChanges
{
    /// <summary>
    /// The maximum combined length of a field's old and new values in a plan. If the values are longer, the plan shows only the field name.
    /// The values are still visible in the Git diff.
    /// </summary>
    private const int MaxDisplayLength = 120;

    public static IEnumerable<string> Describe(PodSettings previous, PodSettings desired)
    {
        var before = JsonNode.Parse(previous.Spec)!.AsObject();
        var after = JsonNode.Parse(desired.Spec)!.AsObject();
        foreach (var field in before.Concat(after).Select(entry => entry.Key).Distinct())
        {
            var oldValue = before[field]?.ToJsonString() ?? "unset";
            var newValue = after[field]?.ToJsonString() ?? "unset";
            if (oldValue != newValue)
            {
                yield return oldValue.Length + newValue.Length <= MaxDisplayLength
                    ? $"{field} {oldValue} -> {newValue}"
                    : $"{field} changes";
            }
        }

        if (previous with { Spec = desired.Spec } != desired)
        {
            yield return "changes to the pod labels, annotations or template";
        }
    }
}
