using System.Buffers;
using System.Text.Json;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// Validates a structure against a field table and applies the API server's defaults. Reports wrong types, unknown fields and fields that
/// have no effect.
/// </summary>
/// <param name="advise">Returns the finding to report for a field path, or null if the field needs no finding.</param>
/// <param name="unknownSeverity">The severity for unknown fields. These fields are skipped regardless of the severity.</param>
/// <param name="isPatch">True if the structure is a patch. In a patch, null removes a field, and defaults are not applied.</param>
public sealed partial class SpecReader(
    FindingList findings,
    FieldTable table,
    Func<string, FieldAdvice?>? advise = null,
    FindingSeverity unknownSeverity = FindingSeverity.Error,
    bool isPatch = false
)
{
    private static readonly string[] ByteSuffixes = [".memory", ".storage", ".ephemeral-storage", ".sizeLimit"];

    /// <summary>Returns a hint for an unknown field that belongs to another kind, or null.</summary>
    public Func<string, string?>? FindFieldHint { get; init; }

    /// <summary>Returns the fix for a string field that has another type. Null if quoting the value is the fix.</summary>
    public Func<string, string?>? FindTextHint { get; init; }

    /// <summary>The project and release that define the fields, for kinds of other projects.</summary>
    public string? Schema { get; init; }

    public SpecNode Read(YamlMapping spec, string type) => BuildNode(json => WriteStructure(json, spec, type, "spec"));

    private static SpecNode BuildNode(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            write(json);
        }

        using var document = JsonDocument.Parse(buffer.WrittenMemory);
        return new(document.RootElement.Clone());
    }

    private void WriteStructure(Utf8JsonWriter json, YamlMapping mapping, string type, string path)
    {
        var fields = table.GetFields(type);
        json.WriteStartObject();
        foreach (var (key, value) in mapping.Entries)
        {
            var fieldPath = FindingList.JoinPath(path, key.Text);
            if (fields.FirstOrDefault(field => field.Name == key.Text) is not { } field)
            {
                var hint = FindFieldHint?.Invoke(fieldPath) ?? SuggestField(key.Text, [.. fields.Select(other => other.Name)]);
                findings.ReportUnknown(unknownSeverity, new(key, value), fieldPath, hint);
            }
            else if (isPatch && value is YamlScalar { Type: ScalarType.Null })
            {
                json.WriteNull(key.Text);
            }
            else if (!IsAbsent(value))
            {
                if (!IsFalseOrEmpty(value) && advise?.Invoke(fieldPath) is { } advice)
                {
                    findings.Add(advice.Severity, key.Location, fieldPath, advice.Message, advice.Rule);
                }

                json.WritePropertyName(key.Text);
                WriteValue(json, value, field.Type, fieldPath);
            }
        }

        CompleteAbsentFields(json, mapping, fields, path);
        ReportStructureErrors(mapping, type, path);
        json.WriteEndObject();
    }

    private void CompleteAbsentFields(Utf8JsonWriter json, YamlMapping mapping, ImmutableArray<FieldDefinition> fields, string path)
    {
        foreach (var field in fields.Where(field => IsAbsent(mapping[field.Name])))
        {
            if (field.Default is { } value && !isPatch)
            {
                json.WritePropertyName(field.Name);
                json.WriteRawValue(value);
            }
            else if (field is { IsRequired: true, Default: null } && mapping[field.Name] is not YamlRefused)
            {
                var fieldPath = FindingList.JoinPath(path, field.Name);
                findings.AddError(mapping.Location, fieldPath, "missing required field", ManifestRules.MissingField);
            }
        }
    }

    private void ReportStructureErrors(YamlMapping mapping, string type, string path)
    {
        foreach (var error in StructureValidator.Validate(type, mapping, path))
        {
            var parent = error.Parent is null ? path : $"{path}.{error.Parent}";
            var errorPath = FindingList.JoinPath(parent, error.Field);
            findings.AddRejection(new(ClaimValidator.GetSeverity(errorPath), error.Node.Location, errorPath, error.Message, error.Rule.Id));
        }
    }

    /// <summary>
    /// Writes exactly one JSON value. For invalid input, writes a placeholder so that validation can continue with the remaining fields.
    /// The placeholder is never applied, because a manifest with an error is rejected.
    /// </summary>
    private void WriteValue(Utf8JsonWriter json, YamlNode node, FieldType type, string path)
    {
        switch (type, node)
        {
            case (FieldType.Structure structure, YamlMapping mapping):
                WriteStructure(json, mapping, structure.Name, path);
                break;
            case (FieldType.MapType map, YamlMapping mapping):
                WriteMap(json, mapping, map, path);
                break;
            case (FieldType.ListType list, YamlSequence sequence):
                WriteList(json, sequence, list, path);
                break;
            case (FieldType.Simple { Type: SimpleType.Any }, _):
                UntypedValue.Write(json, node);
                break;
            case (FieldType.Text or FieldType.Formatted or FieldType.Simple, YamlScalar scalar):
                WriteScalar(json, ValidateScalar(scalar, type, path) ? scalar : null, type);
                break;
            default:
                var expected = type switch
                {
                    FieldType.Structure or FieldType.MapType => "specify a mapping",
                    FieldType.ListType => "specify a list",
                    _ => "specify a single value",
                };
                findings.ReportWrongType(node, path, expected);
                json.WriteNullValue();
                break;
        }
    }

    private void WriteMap(Utf8JsonWriter json, YamlMapping mapping, FieldType.MapType map, string path)
    {
        json.WriteStartObject();
        foreach (var (key, value) in mapping.Entries)
        {
            if (!IsAbsent(value))
            {
                json.WritePropertyName(key.Text);
                WriteValue(json, value, map.Value, FindingList.JoinPath(path, key.Text));
            }
            else if (isPatch)
            {
                json.WriteNull(key.Text);
            }
        }

        json.WriteEndObject();
        ReportInvalidNodeLabels(mapping, path);
    }

    private void WriteList(Utf8JsonWriter json, YamlSequence sequence, FieldType.ListType list, string path)
    {
        json.WriteStartArray();
        foreach (var (index, item) in sequence.Items.Index())
        {
            WriteValue(json, item, list.Item, $"{path}[{index}]");
        }

        json.WriteEndArray();
        if (!isPatch)
        {
            ReportDuplicates(sequence, path);
        }
    }

    private void ReportInvalidNodeLabels(YamlMapping map, string path)
    {
        if (!path.EndsWith(".nodeSelector", StringComparison.Ordinal))
        {
            return;
        }

        foreach (var error in SchedulingValidator.ValidateLabels("nodeSelector", map))
        {
            findings.AddError(error.Node.Location, path, error.Message, error.Rule);
        }
    }

    private void ReportDuplicates(YamlSequence list, string path)
    {
        foreach (var (index, entry, key) in KeyedLists.FindDuplicates(list, path))
        {
            var message = $"an earlier entry has the same {key}. Remove one of the two entries";
            findings.AddError(entry.Location, $"{path}[{index}]", message, ManifestRules.FieldValue);
        }
    }

    private static void WriteScalar(Utf8JsonWriter json, YamlScalar? scalar, FieldType type)
    {
        // A quantity such as 0.5 remains a string, so that it keeps its exact digits.
        var keepsDigits = scalar?.Type == ScalarType.Number && type is not FieldType.Simple { Type: SimpleType.Number };
        if (scalar is null || keepsDigits)
        {
            json.WriteStringValue(scalar?.Text);
        }
        else
        {
            UntypedValue.Write(json, scalar);
        }
    }

    /// <summary>Returns whether a scalar has the given type, and reports an error if it does not.</summary>
    private bool ValidateScalar(YamlScalar scalar, FieldType type, string path)
    {
        switch (type)
        {
            case FieldType.Formatted { Format: var format }:
                return ValidateText(scalar, path, text => (text.Length == 0 && format.AllowsEmpty) || format.IsValid(text), format.Advice);
            case FieldType.Text { Allowed: var allowed }:
                var choices = $"use one of {string.Join(", ", allowed.Where(choice => choice.Length > 0))}";
                return ValidateText(scalar, path, text => allowed.IsEmpty || allowed.Contains(text), choices);
            case FieldType.Simple { Type: SimpleType.Boolean }:
                return findings.ReadBoolean(scalar, path) is not null;
            case FieldType.Simple { Type: SimpleType.Integer }:
                return findings.ExpectType(IsInteger(scalar), scalar, path, "specify an integer");
            case FieldType.Simple { Type: SimpleType.Count }:
                var isCount = IsInteger(scalar) && CoreSchema.ParseInteger(scalar.Text) >= 0;
                return findings.ExpectType(isCount, scalar, path, "specify a non-negative integer");
            case FieldType.Simple { Type: SimpleType.Number }:
                return findings.ExpectType(scalar.Type is ScalarType.Integer or ScalarType.Number, scalar, path, "specify a number");
            case FieldType.Simple { Type: SimpleType.Quantity }
                when scalar.Type is ScalarType.Text or ScalarType.Integer or ScalarType.Number
                    && QuantityValidator.FindError(scalar.Text, IsByteQuantity(path), zeroAllowed: true, out _) is var (message, rule):
                findings.AddValueError(scalar, scalar.Location, path, message, rule);
                return false;
            default:
                var isTextOrNumber = IsInteger(scalar) || scalar.Type is ScalarType.Text or ScalarType.Number;
                return findings.ExpectType(isTextOrNumber, scalar, path, "specify a string or an integer");
        }
    }

    private bool ValidateText(YamlScalar scalar, string path, Func<string, bool> isAllowed, string advice)
    {
        var text = findings.ReadText(scalar, path, FindTextHint?.Invoke(path) ?? "to specify a string, put the value in quotes");
        if (text is null || isAllowed(text))
        {
            return text is not null;
        }

        var message = $"invalid value {DisplayText.Quote(text)}. {DisplayText.AsSentence(advice)}";
        findings.AddValueError(scalar, scalar.Location, path, message, ManifestRules.FieldValue);
        return false;
    }

    private static bool IsFalseOrEmpty(YamlNode value) =>
        value
            is YamlScalar { Type: ScalarType.Boolean, Text: "false" }
                or YamlMapping { Entries.Count: 0 }
                or YamlSequence { Items.Count: 0 };

    private static bool IsByteQuantity(string path) => ByteSuffixes.Any(name => path.EndsWith(name, StringComparison.Ordinal));

    private static bool IsAbsent(YamlNode? node) => node is null or YamlScalar { Type: ScalarType.Null };

    /// <summary>Returns true for a 64-bit integer. The Kubernetes and prometheus-operator types have no wider integers.</summary>
    private static bool IsInteger(YamlScalar scalar) =>
        scalar.Type == ScalarType.Integer
        && !CoreSchema.IsAmbiguous(scalar.Text)
        && CoreSchema.ParseInteger(scalar.Text) is var value
        && value >= long.MinValue
        && value <= long.MaxValue;

    /// <summary>A server's spec has too many fields to list them.</summary>
    private string SuggestField(string name, string[] fieldNames) =>
        Schema is not null && fieldNames.Length > 30 && NearestName.Find(name, fieldNames) is null
            ? $"the operator knows the fields of {Schema}"
            : NearestName.FormatHint(name, fieldNames);
}
