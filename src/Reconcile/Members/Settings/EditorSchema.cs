using System.Text.Json.Nodes;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Members.Settings;

/// <summary>Derives the JSON Schema for editors from the field table of a kind.</summary>
public static class EditorSchema
{
    public static string RenderJsonSchema(ManifestKind kind, FieldTable table, string specType) =>
        new JsonObject
        {
            ["$schema"] = "http://json-schema.org/draft-07/schema#",
            ["type"] = "object",
            ["required"] = new JsonArray("apiVersion", "kind", "metadata", "spec"),
            ["properties"] = new JsonObject
            {
                ["apiVersion"] = new JsonObject { ["const"] = kind.ApiVersion },
                ["kind"] = new JsonObject { ["const"] = kind.Name },
                ["metadata"] = new JsonObject { ["type"] = "object" },
                ["spec"] = BuildObjectSchema(table, specType),
            },
        } + "\n";

    private static JsonObject BuildObjectSchema(FieldTable table, string type)
    {
        var properties = new JsonObject();
        foreach (var field in table.GetFields(type))
        {
            var fieldSchema = BuildTypeSchema(table, field.Type);
            fieldSchema["description"] = field.Details.Description;
            properties[field.Name] = fieldSchema;
        }

        return new()
        {
            ["type"] = "object",
            ["required"] = ToJsonArray(table.GetFields(type).Where(field => field.IsRequired).Select(field => field.Name)),
            ["properties"] = properties,
            ["additionalProperties"] = false,
        };
    }

    private static JsonObject BuildTypeSchema(FieldTable table, FieldType type) =>
        type switch
        {
            FieldType.Structure { Name: var name } when !FieldTable.Kubernetes.HasType(name) => BuildObjectSchema(table, name),
            FieldType.Structure or FieldType.MapType => new() { ["type"] = "object" },
            FieldType.ListType => new() { ["type"] = "array" },
            FieldType.Text { Allowed: [_, ..] allowedValues } => new() { ["enum"] = ToJsonArray(allowedValues) },
            FieldType.Simple { Type: SimpleType.Integer } => new() { ["type"] = "integer" },
            FieldType.Simple { Type: SimpleType.Boolean } => new() { ["type"] = "boolean" },
            _ => new() { ["type"] = ToJsonArray(["string", "number"]) },
        };

    private static JsonArray ToJsonArray(IEnumerable<string> texts) => [.. texts.Select(text => (JsonNode)text)];
}
