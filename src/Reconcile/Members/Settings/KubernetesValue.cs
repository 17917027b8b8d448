using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Reconcile.Members.Settings;

/// <summary>
/// Validates the Kubernetes fields in a manifest by deserializing them. The target types are the same Kubernetes client types that the
/// operator uses to render objects.
/// </summary>
internal static class KubernetesValue
{
    /// <summary>Reports each field that cannot be deserialized, because rendering would fail on that field.</summary>
    /// <param name="json">The fields as JSON. They are not checked if the manifest already has validation errors.</param>
    public static void ValidateFieldsAs<T>(Fields fields, string json)
    {
        if (fields.Findings.HasErrors)
        {
            return;
        }

        // Deserialize each field separately, because some errors do not identify the field.
        foreach (var (name, value) in JsonNode.Parse(json)!.AsObject())
        {
            var fieldJson = new JsonObject { [name] = value?.DeepClone() }.ToJsonString();
            if (KubernetesFieldError.Find(() => KubernetesJson.Deserialize<T>(fieldJson)) is { } error)
            {
                var fieldPrefix = $".{name}";
                var subPath = error.Path.StartsWith(fieldPrefix, StringComparison.Ordinal) ? error.Path[fieldPrefix.Length..] : "";
                fields.Findings.AddError(fields.GetLocation(name), fields.GetPath(name) + subPath, error.Message, ManifestRules.FieldValue);
            }
        }
    }
}
