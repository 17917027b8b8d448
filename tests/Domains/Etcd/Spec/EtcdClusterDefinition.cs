using System.Text;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>Writes the fields below <c>spec</c> in deploy/definitions.yaml from the table that documents are read by.</summary>
internal static class EtcdClusterDefinition
{
    private const string Begin = "              # From src/Domains/Etcd/Spec/fields.txt, written by a test; see CONTRIBUTING.md.\n";
    private const string End = "            status:\n";
    private const string Indent = "              ";

    /// <summary>Returns the file with its generated part written anew.</summary>
    public static string Write()
    {
        var file = File.ReadAllText(Checkout.File("deploy", "definitions.yaml"));
        var text = new StringBuilder(file[..(file.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length)]);
        WriteStructure(text, EtcdFieldTable.Spec, Indent);
        return text.Append(file.AsSpan(file.IndexOf($"\n{End}", StringComparison.Ordinal) + 1)).ToString();
    }

    private static void WriteStructure(StringBuilder text, string type, string indent)
    {
        var fields = EtcdFieldTable.Table.GetFields(type);
        var required = fields.Where(field => field.IsRequired && !field.Details.IsOptionalInSchema).Select(field => field.Name).ToList();
        if (required.Count > 0)
        {
            text.Append($"{indent}required: [{string.Join(", ", required)}]\n");
        }

        text.Append($"{indent}properties:\n");
        foreach (var field in fields)
        {
            WriteField(text, field, $"{indent}  ");
        }
    }

    private static void WriteField(StringBuilder text, FieldDefinition field, string indent)
    {
        var about = field.Details.About ?? throw new InvalidOperationException($"{field.Name} has no line \"about\" in fields.txt");
        var description = $"description: \"{about.Replace("\"", "\\\"", StringComparison.Ordinal)}\"";
        switch (field.Type)
        {
            case FieldType.Structure { Name: var type } when !FieldTable.Kubernetes.Has(type):
                text.Append($"{indent}{field.Name}:\n{indent}  type: object\n{indent}  {description}\n");
                WriteStructure(text, type, $"{indent}  ");
                break;
            case FieldType.ListOf { Item: FieldType.Structure { Name: var type } } when !FieldTable.Kubernetes.Has(type):
                text.Append($"{indent}{field.Name}:\n{indent}  type: array\n{indent}  {description}\n");
                text.Append($"{indent}  items:\n{indent}    type: object\n");
                WriteStructure(text, type, $"{indent}    ");
                break;
            case FieldType.ListOf { Item: FieldType.Structure item } when field.Details.Schema is null:
                text.Append($"{indent}{field.Name}: {{type: array, {description}, items: {{{Describe(item)}}}}}\n");
                break;
            default:
                text.Append($"{indent}{field.Name}: {{{field.Details.Schema ?? Describe(field.Type)}{Bounds(field)}, {description}}}\n");
                break;
        }
    }

    private static string Describe(FieldType type) =>
        type switch
        {
            // Kubernetes describes its own types; only one that is a mere name is spelt out.
            FieldType.Structure { Name: var name } when EtcdFieldTable.Table.GetFields(name) is [{ Name: "name" }] =>
                "type: object, properties: {name: {type: string}}",
            FieldType.Structure => "type: object, x-kubernetes-preserve-unknown-fields: true",
            FieldType.MapOf map => $"type: object, additionalProperties: {{{Describe(map.Value)}}}",
            FieldType.ListOf list => $"type: array, items: {{{Describe(list.Item)}}}",
            FieldType.Text { Allowed: { IsEmpty: false } allowed } => $"type: string, enum: [{string.Join(", ", allowed)}]",
            FieldType.Simple { Type: SimpleType.Integer } => "type: integer",
            FieldType.Simple { Type: SimpleType.Boolean } => "type: boolean",
            _ => "type: string",
        };

    private static string Bounds(FieldDefinition field) =>
        field is { Type: FieldType.Simple { Type: SimpleType.Integer }, Details.Range: var (least, most) }
            ? $", minimum: {least}, maximum: {most}"
            : "";
}
