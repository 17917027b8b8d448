using System.Collections.Immutable;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>The fields that manifests of one kind can have, read from a field table or a JSON schema.</summary>
/// <param name="structures">The fields of each structure, keyed by the structure's name.</param>
/// <param name="spec">The name of the structure that describes <c>spec</c>.</param>
public sealed class ManifestFields(IReadOnlyDictionary<string, ImmutableArray<FieldDefinition>> structures, string spec)
{
    private static readonly FieldType Text = new FieldType.Text([]);

    public string Spec => spec;

    public ImmutableArray<FieldDefinition> Flatten(string structure) => structures[structure];

    /// <param name="spec">The name of the table's type for <c>spec</c>.</param>
    public static ManifestFields FromTable(FieldTable table, string spec) => new(Structures(table), spec);

    /// <summary>Reads the fields from the JSON schema of a complete manifest.</summary>
    /// <param name="typesOfKubernetes">
    /// Maps paths such as <c>spec.affinity</c> to types in <see cref="FieldTable.Kubernetes"/>. The schema does not describe these fields,
    /// because Kubernetes defines them.
    /// </param>
    public static ManifestFields FromSchema(JsonNode schema, IReadOnlyDictionary<string, string> typesOfKubernetes)
    {
        var structures = Structures(FieldTable.Kubernetes);
        _ = GetFieldType(schema["properties"]!["spec"]!, "spec");
        return new(structures, "spec");

        FieldType GetFieldType(JsonNode described, string path) =>
            $"{described["type"]}" switch
            {
                "array" => new FieldType.ListType(GetFieldType(described["items"]!, path)),
                _ when typesOfKubernetes.TryGetValue(path, out var known) => new FieldType.Structure(known),
                "object" when described["properties"] is JsonObject fields => Structure(fields, described["required"], path),
                "object" => new FieldType.MapType(Text),
                "boolean" => new FieldType.Simple(SimpleType.Boolean),
                "integer" => new FieldType.Simple(SimpleType.Integer),
                _ when described["enum"] is JsonArray allowed => new FieldType.Text([.. allowed.Select(text => (string)text!)]),
                _ => Text,
            };

        FieldType.Structure Structure(JsonObject fields, JsonNode? required, string path)
        {
            var needed = (required as JsonArray)?.Select(name => (string?)name).ToHashSet() ?? [];
            structures[path] =
            [
                .. fields.Select(field => new FieldDefinition(
                    field.Key,
                    GetFieldType(field.Value!, $"{path}.{field.Key}"),
                    needed.Contains(field.Key),
                    Default: null
                )),
            ];
            return new(path);
        }
    }

    /// <summary>
    /// Lists the paths of the fields that describe the desired state. A field with a Kubernetes type, such as an affinity, counts as one.
    /// </summary>
    public static IEnumerable<string> ListPaths(FieldTable table, string type, string prefix = "") =>
        table
            .GetFields(type)
            .Where(field => $"{prefix}{field.Name}" != "approve")
            .SelectMany(field =>
                (field.Type is FieldType.ListType list ? list.Item : field.Type) is FieldType.Structure inner
                && !FieldTable.Kubernetes.HasType(inner.Name)
                    ? ListPaths(table, inner.Name, $"{prefix}{field.Name}.")
                    : [$"{prefix}{field.Name}"]
            );

    private static Dictionary<string, ImmutableArray<FieldDefinition>> Structures(FieldTable table) =>
        table.Names.ToDictionary(name => name, table.GetFields, StringComparer.Ordinal);
}
