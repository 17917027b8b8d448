using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>Generates the <c>spec</c> schema in a CRD of the chart from the field table that validates manifests.</summary>
public sealed class CrdSchema(FieldTable table)
{
    private const string BeginMarker = "fields.txt. See CONTRIBUTING.md.\n";
    private const string EndMarker = "\n            status:\n";
    private const string Indent = "              ";

    /// <summary>Without this keyword, the API server prunes a misspelled field before the operator can report it.</summary>
    private const string PreserveUnknown = "x-kubernetes-preserve-unknown-fields: true";

    /// <summary>
    /// Server-side apply rejects a null that is not nullable, and itself produces a null when it empties a mapping. Other requests prune
    /// such a null, so "tls:" would select plaintext instead of causing an error.
    /// </summary>
    private const string Nullable = "nullable: true";

    /// <summary>Server-side apply replaces an atomic mapping as a whole, so a change to {} is stored as {} instead of null.</summary>
    private const string Atomic = "x-kubernetes-map-type: atomic";

    private readonly StringBuilder _text = new();

    /// <summary>Compares a template with its generated content. Set UPDATE_DOCS=1 to update the template.</summary>
    public void AssertMatches(string specType, string template)
    {
        string[] path = ["deploy", "chart", "templates", template];
        var file = File.ReadAllText(Checkout.File(path));
        _text.Clear().Append(file.AsSpan(0, file.IndexOf(BeginMarker, StringComparison.Ordinal) + BeginMarker.Length));
        WriteStructure(specType, Indent);
        _text.Append(file.AsSpan(file.IndexOf(EndMarker, StringComparison.Ordinal) + 1));
        GeneratedPage.Matches(_text.ToString(), path);
    }

    private void WriteStructure(string type, string indent)
    {
        var fields = table.GetFields(type);
        var required = fields.Where(field => field.IsRequired && !field.Details.IsOptionalInSchema).Select(field => field.Name).ToList();
        _text.Append($"{indent}{PreserveUnknown}\n");
        if (required.Count > 0)
        {
            _text.Append($"{indent}required: [{string.Join(", ", required)}]\n");
        }

        _text.Append($"{indent}properties:\n");
        foreach (var field in fields)
        {
            WriteField(field, $"{indent}  ");
        }
    }

    private void WriteField(FieldDefinition field, string indent)
    {
        var about = field.Details.Description ?? throw new InvalidOperationException($"{field.Name} has no line \"about\" in fields.txt");
        var description = $"description: \"{about.Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
        switch (field.Type)
        {
            case FieldType.Structure { Name: var type } when !FieldTable.Kubernetes.HasType(type):
                _text.Append($"{indent}{field.Name}:\n{indent}  type: object\n{indent}  {description}\n");
                _text.Append($"{indent}  {Nullable}\n");
                if (field.Details.RefusesNull && !table.GetFields(type).Any(child => child.IsRequired))
                {
                    _text.Append($"{indent}  {Atomic}\n");
                }

                WriteStructure(type, $"{indent}  ");
                break;
            case FieldType.ListType { Item: FieldType.Structure { Name: var type } } when !FieldTable.Kubernetes.HasType(type):
                _text.Append($"{indent}{field.Name}:\n{indent}  type: array\n{indent}  {description}\n");
                _text.Append($"{indent}  {Nullable}\n{indent}  items:\n{indent}    type: object\n");
                WriteStructure(type, $"{indent}    ");
                break;
            case FieldType.ListType { Item: FieldType.Structure item } when field.Details.Schema is null:
                _text.Append($"{indent}{field.Name}: {{type: array, {Nullable}, {description}, items: {{{Describe(item)}}}}}\n");
                break;
            case FieldType.MapType when !field.Details.IsKubernetes:
                // The keys determine the valid values, which can be strings, numbers or booleans.
                _text.Append($"{indent}{field.Name}: {{type: object, {Nullable}, ");
                _text.Append($"additionalProperties: {{{PreserveUnknown}, {Nullable}}}, {description}}}\n");
                break;
            default:
                var schema = $"{field.Details.Schema ?? Describe(field.Type)}{Bounds(field)}";
                var acceptsNull = field.Details.IsKubernetes || field.Type is FieldType.Structure or FieldType.ListType;
                _text.Append($"{indent}{field.Name}: {{{schema}, {(acceptsNull ? $"{Nullable}, " : "")}{description}}}\n");
                break;
        }
    }

    private string Describe(FieldType type) =>
        type switch
        {
            // Kubernetes documents its own types. Only types that consist of a single name field are expanded.
            FieldType.Structure { Name: var name } when table.GetFields(name) is [{ Name: "name" }] =>
                $"type: object, {PreserveUnknown}, properties: {{name: {{type: string, {Nullable}}}}}",
            FieldType.Structure => $"type: object, {PreserveUnknown}",
            FieldType.MapType map => $"type: object, additionalProperties: {{{Describe(map.Value)}, {Nullable}}}",
            FieldType.ListType list => $"type: array, items: {{{Describe(list.Item)}}}",
            FieldType.Text { Allowed: { IsEmpty: false } allowed } => $"type: string, enum: [{string.Join(", ", allowed)}]",
            FieldType.Simple { Type: SimpleType.Integer } => "type: integer",
            FieldType.Simple { Type: SimpleType.Boolean } => "type: boolean",
            FieldType.Simple { Type: SimpleType.Bytes or SimpleType.Scalar } => "x-kubernetes-int-or-string: true",
            _ => "type: string",
        };

    private static string Bounds(FieldDefinition field) =>
        field is { Type: FieldType.Simple { Type: SimpleType.Integer }, Details.Range: var (min, max) }
            ? $", minimum: {min}, maximum: {max}"
            : "";
}
