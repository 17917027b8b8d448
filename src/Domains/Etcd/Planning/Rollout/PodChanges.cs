using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Etcd.Planning.Rollout;

/// <summary>Describes the pod settings that a commit changes, for display in a plan.</summary>
internal static class PodChanges
{
    /// <summary>
    /// The maximum combined length of a field's old and new values in a plan. If the values are longer, the plan shows only the field name.
    /// The values are still visible in the Git diff.
    /// </summary>
    private const int MaxDisplayLength = 120;

    public static IEnumerable<string> DescribeChangedSettings(PodSettings previous, PodSettings desired)
    {
        var previousFields = JsonNode.Parse(previous.Spec)!.AsObject();
        var desiredFields = JsonNode.Parse(desired.Spec)!.AsObject();
        foreach (var fieldName in previousFields.Concat(desiredFields).Select(property => property.Key).Distinct())
        {
            var oldValue = previousFields[fieldName]?.ToJsonString() ?? "unset";
            var newValue = desiredFields[fieldName]?.ToJsonString() ?? "unset";
            if (oldValue != newValue)
            {
                yield return oldValue.Length + newValue.Length <= MaxDisplayLength
                    ? $"{fieldName} {oldValue} -> {newValue}"
                    : $"{fieldName} changes";
            }
        }

        var differsOutsideSpec = previous with { Spec = desired.Spec } != desired;
        if (differsOutsideSpec)
        {
            yield return "changes to the pod labels, annotations or template";
        }
    }
}
