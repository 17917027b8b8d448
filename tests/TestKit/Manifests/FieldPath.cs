using System.Collections.Immutable;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>A field, together with its path from <c>spec</c>.</summary>
internal sealed record FieldPath(FieldTable Table, ImmutableArray<FieldDefinition> Steps)
{
    /// <summary>
    /// The field of a label selector requirement that lists the values to compare. The requirement is invalid without this field.
    /// </summary>
    private const string Compared = "values";

    public static IEnumerable<FieldPath> Of(FieldTable table, string type) => Below(table, [], type);

    private static IEnumerable<FieldPath> Below(FieldTable table, ImmutableArray<FieldDefinition> above, string type) =>
        table
            .GetFields(type)
            .SelectMany(field =>
            {
                var path = above.Add(field);
                return Inner(field.Type) is { } structure && !path.SkipLast(1).Any(step => Inner(step.Type) == structure)
                    ? Below(table, path, structure)
                    : [new FieldPath(table, path)];
            });

    private static string? Inner(FieldType type) =>
        type switch
        {
            FieldType.Structure structure => structure.Name,
            FieldType.ListType list => Inner(list.Item),
            FieldType.MapType map => Inner(map.Value),
            _ => null,
        };

    private FieldDefinition Last => Steps[^1];

    /// <summary>
    /// Returns whether the field belongs to a Kubernetes type and was rejected because it needs other fields of that type.
    /// </summary>
    public bool IsRefusedAlone(IEnumerable<Finding> findings) =>
        Steps.Any(step => Inner(step.Type) is { } structure && FieldTable.Kubernetes.HasType(structure))
        && findings.Any(finding =>
            finding.Severity == FindingSeverity.Error
            && (finding.Rule == ManifestRules.FieldValue.Id || finding.Rule == ManifestRules.MissingField.Id)
        );

    /// <summary>Returns distinct sample values for the field. Null means that the field is omitted.</summary>
    public IEnumerable<JsonNode?> Values() => Last.IsRequired || Last.Name == Compared ? Several(Last) : Several(Last).Prepend(null);

    /// <summary>
    /// Returns sample values. Selector operators and namespaces need special values that the field table does not describe. The operator
    /// must accept a list, and the namespace must match the test manifests.
    /// </summary>
    private IEnumerable<JsonNode?> Several(FieldDefinition field) =>
        field switch
        {
            { Name: "operator", Type: FieldType.Text { Allowed: var allowed } } when allowed.IsEmpty || allowed.Contains("In") =>
            [
                JsonValue.Create("In"),
                JsonValue.Create("NotIn"),
            ],
            { Name: "namespace", Type: FieldType.Text } => [JsonValue.Create("monitoring"), JsonValue.Create("another")],
            _ => Several(field.Type),
        };

    private IEnumerable<JsonNode?> Several(FieldType type) =>
        type switch
        {
            FieldType.Text { Allowed: { IsEmpty: false } allowed } => allowed.Select(text => JsonValue.Create(text)),
            FieldType.Text => [JsonValue.Create("one"), JsonValue.Create("another")],
            FieldType.Simple { Type: SimpleType.Boolean } => [JsonValue.Create(true), JsonValue.Create(false)],
            FieldType.Simple { Type: SimpleType.Integer or SimpleType.Count or SimpleType.Number or SimpleType.Scalar } =>
            [
                JsonValue.Create(7),
                JsonValue.Create(8),
            ],
            FieldType.Simple { Type: SimpleType.Quantity } => [JsonValue.Create("7Gi"), JsonValue.Create("8Gi")],
            FieldType.Formatted { Format.Name: "duration" or "span" } => [JsonValue.Create("7s"), JsonValue.Create("8s")],
            FieldType.Formatted { Format.Name: "size" } => [JsonValue.Create("7MB"), JsonValue.Create("8MB")],
            FieldType.Formatted { Format.Name: "address" } => [JsonValue.Create("10.0.0.7"), JsonValue.Create("10.0.0.8")],
            FieldType.Formatted { Format.Name: "range" } => [JsonValue.Create("10.0.0.0/7"), JsonValue.Create("10.0.0.0/8")],
            FieldType.Formatted => [JsonValue.Create("one"), JsonValue.Create("another")],
            FieldType.Simple => [new JsonObject { ["one"] = 1 }, new JsonObject { ["another"] = 2 }],
            FieldType.ListType list => Several(list.Item).Select(item => new JsonArray(item?.DeepClone())),
            FieldType.MapType map => Several(map.Value).Select(item => new JsonObject { ["key"] = item?.DeepClone() }),
            FieldType.Structure structure => [Minimal(structure.Name)],
            _ => throw new InvalidOperationException(type.ToString()),
        };

    private JsonObject Minimal(string type) =>
        new(
            Table
                .GetFields(type)
                .Where(field => field.IsRequired || field.Name == Compared)
                .Select(field => KeyValuePair.Create(field.Name, Several(field).First()?.DeepClone()))
        );

    public void Put(JsonObject spec, JsonNode? value)
    {
        var at = spec;
        foreach (var step in Steps.SkipLast(1))
        {
            at = Enter(at, step.Name, step.Type);
        }

        if (value is null)
        {
            at.Remove(Last.Name);
        }
        else
        {
            at[Last.Name] = value.DeepClone();
        }
    }

    /// <summary>
    /// Adds the fields that Kubernetes requires in a pod: an image for each container, and the volumes that the containers mount.
    /// </summary>
    public static void CompletePod(JsonObject spec)
    {
        foreach (var list in (string[])["containers", "initContainers"])
        {
            foreach (var container in (spec[list] as JsonArray ?? []).OfType<JsonObject>())
            {
                container["image"] ??= "registry.example/one";
            }
        }

        spec["volumes"] ??= new JsonArray(Volume("one"), Volume("another"));
    }

    private static JsonObject Volume(string name) => new() { ["name"] = name, ["emptyDir"] = new JsonObject() };

    private JsonObject Enter(JsonObject at, string name, FieldType type)
    {
        at[name] ??= type switch
        {
            FieldType.Structure structure => Minimal(structure.Name),
            FieldType.ListType => new JsonArray(),
            _ => new JsonObject(),
        };
        return Enter(at[name]!, type);
    }

    private JsonObject Enter(JsonNode node, FieldType type)
    {
        switch (type)
        {
            case FieldType.ListType list:
                var array = node.AsArray();
                if (array.Count == 0)
                {
                    array.Add(Empty(list.Item));
                }

                return Enter(array[0]!, list.Item);
            case FieldType.MapType map:
                var entries = node.AsObject();
                if (entries.Count == 0)
                {
                    entries["key"] = Empty(map.Value);
                }

                return Enter(entries.First().Value!, map.Value);
            default:
                return node.AsObject();
        }
    }

    private JsonNode Empty(FieldType type) =>
        type switch
        {
            FieldType.Structure structure => Minimal(structure.Name),
            FieldType.ListType => new JsonArray(),
            _ => new JsonObject(),
        };

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{string.Join('.', Steps.Select(step => step.Name))}");
}
