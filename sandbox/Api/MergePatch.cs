using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>Implements JSON Merge Patch (RFC 7386). Objects are merged, a null value removes a field, and lists are replaced.</summary>
internal static class MergePatch
{
    public static JsonNode Apply(JsonNode? target, JsonNode patch)
    {
        if (patch is not JsonObject changes)
        {
            return patch.DeepClone();
        }

        var result = target is JsonObject existing ? existing.DeepClone().AsObject() : [];
        foreach (var (name, value) in changes)
        {
            if (value is null)
            {
                result.Remove(name);
            }
            else
            {
                result[name] = Apply(result[name], value);
            }
        }

        return result;
    }
}
