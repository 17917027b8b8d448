using System.Buffers;
using System.Text.Json;
using GitOpsOperator.Specs.Reading;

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

    /// <summary>The unknown fields that are errors unless they are false or empty.</summary>
    public ImmutableArray<string> RejectedFields { get; init; } = [];

    /// <summary>Returns the fix for a string field that has another type. Null if quoting the value is the fix.</summary>
    public Func<string, string?>? FindTextHint { get; init; }

    /// <summary>The project and release that define the fields, for kinds of other projects.</summary>
    public string? Schema { get; init; }

    public SpecNode Read(YamlMapping spec, string type) => BuildNode(json => ValidateAndWriteStructure(json, spec, type, "spec"));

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

    private void ValidateAndWriteStructure(Utf8JsonWriter json, YamlMapping mapping, string type, string path)
    {
        var fields = table.GetFields(type);
        foreach (var field in fields.Where(field => field.Type is FieldType.Simple))
        {
            mapping.ConvertFromYaml11(field.Name, GetScalarType(field.Type));
        }

        json.WriteStartObject();
        foreach (var (key, value) in mapping.Entries)
        {
            var fieldPath = FindingList.JoinPath(path, key.Text);
            var field = fields.FirstOrDefault(knownField => knownField.Name == key.Text);
            if (field is null)
            {
                var hint = FindFieldHint?.Invoke(fieldPath) ?? SuggestField(key.Text, fields);
                var severity = RejectedFields.Contains(fieldPath) && !IsFalseOrEmpty(value) ? FindingSeverity.Error : unknownSeverity;
                findings.ReportUnknownField(severity, new(key, value), fieldPath, hint);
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

        WriteDefaultsAndReportMissingFields(json, mapping, fields, path);
        ReportStructureErrors(mapping, type, path);
        json.WriteEndObject();
    }

    private void WriteDefaultsAndReportMissingFields(
        Utf8JsonWriter json,
        YamlMapping mapping,
        ImmutableArray<FieldDefinition> fields,
        string path
    )
    {
        foreach (var field in fields.Where(field => IsAbsent(mapping[field.Name])))
        {
            if (field.Default is { } defaultJson && !isPatch)
            {
                json.WritePropertyName(field.Name);
                json.WriteRawValue(defaultJson);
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
            var parentPath = error.Parent is null ? path : $"{path}.{error.Parent}";
            var errorPath = FindingList.JoinPath(parentPath, error.Field);
            var severity = ClaimValidator.GetSeverity(errorPath);
            var apiServerRejection = new Finding(severity, error.Node.Location, errorPath, error.Message, error.Rule.Id);
            findings.AddRejection(apiServerRejection);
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
                ValidateAndWriteStructure(json, mapping, structure.Name, path);
                break;
            case (FieldType.MapType map, YamlMapping mapping):
                WriteMap(json, mapping, map, path);
                break;
            case (FieldType.ListType list, YamlSequence sequence):
                WriteListAndReportDuplicates(json, sequence, list, path);
                break;
            case (FieldType.Simple { Type: SimpleType.Any }, _):
                UntypedValue.Write(json, node);
                break;
            case (FieldType.Text or FieldType.Formatted or FieldType.Simple, YamlScalar scalar):
                var isValid = ValidateScalar(scalar, type, path);
                WriteScalar(json, isValid ? scalar : null, type);
                break;
            default:
                var typeAdvice = type switch
                {
                    FieldType.Structure or FieldType.MapType => "specify a mapping",
                    FieldType.ListType => "specify a list",
                    _ => "specify a single value",
                };
                findings.ReportWrongType(node, path, typeAdvice);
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

    private void WriteListAndReportDuplicates(Utf8JsonWriter json, YamlSequence sequence, FieldType.ListType list, string path)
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
        foreach (var (index, entry, keyFieldNames) in KeyedLists.FindDuplicates(list, path))
        {
            var message = $"an earlier entry has the same {keyFieldNames}. Remove one of the two entries";
            findings.AddError(entry.Location, $"{path}[{index}]", message, ManifestRules.FieldValue);
        }
    }

    private static void WriteScalar(Utf8JsonWriter json, YamlScalar? scalar, FieldType type)
    {
        if (scalar is null)
        {
            json.WriteNullValue();
            return;
        }

        // A quantity such as 0.5 remains a string, so that it keeps its exact digits.
        var shouldWriteAsString = scalar.Type == ScalarType.Number && type is not FieldType.Simple { Type: SimpleType.Number };
        if (shouldWriteAsString)
        {
            json.WriteStringValue(scalar.Text);
        }
        else
        {
            UntypedValue.Write(json, scalar);
        }
    }

    /// <summary>Returns whether a scalar has the given type, and reports an error if it does not.</summary>
    private bool ValidateScalar(YamlScalar scalar, FieldType type, string path) =>
        type switch
        {
            FieldType.Formatted formatted => ValidateFormattedText(scalar, formatted.Format, path),
            FieldType.Text text => ValidateChoice(scalar, text.Allowed, path),
            FieldType.Simple { Type: SimpleType.Boolean } => findings.ReadBoolean(scalar, path) is not null,
            FieldType.Simple { Type: SimpleType.Integer } => findings.ExpectType(IsInteger(scalar), scalar, path, "specify an integer"),
            FieldType.Simple { Type: SimpleType.Count } => findings.ExpectType(
                IsNonNegativeInteger(scalar),
                scalar,
                path,
                "specify a non-negative integer"
            ),
            FieldType.Simple { Type: SimpleType.Number } => findings.ExpectType(IsNumber(scalar), scalar, path, "specify a number"),
            FieldType.Simple { Type: SimpleType.Quantity } => ValidateQuantity(scalar, path),
            _ => ValidateTextOrNumber(scalar, path),
        };

    private bool ValidateFormattedText(YamlScalar scalar, TextFormat format, string path)
    {
        bool IsAllowedEmpty(string text) => text.Length == 0 && format.AllowsEmpty;
        return ExpectAllowedText(scalar, path, text => IsAllowedEmpty(text) || format.IsValid(text), format.Advice);
    }

    private bool ValidateChoice(YamlScalar scalar, ImmutableArray<string> choices, string path)
    {
        var advice = $"use one of {string.Join(", ", choices.Where(choice => choice.Length > 0))}";
        return ExpectAllowedText(scalar, path, text => choices.IsEmpty || choices.Contains(text), advice);
    }

    private bool ValidateQuantity(YamlScalar scalar, string path)
    {
        var isTextOrNumber = scalar.Type == ScalarType.Text || IsNumber(scalar);
        if (isTextOrNumber && QuantityValidator.FindError(scalar.Text, IsByteQuantity(path), zeroAllowed: true, out _) is { } error)
        {
            findings.AddValueError(scalar, scalar.Location, path, error.Message, error.Rule);
            return false;
        }

        return ValidateTextOrNumber(scalar, path);
    }

    private bool ValidateTextOrNumber(YamlScalar scalar, string path)
    {
        var isTextOrNumber = IsInteger(scalar) || scalar.Type is ScalarType.Text or ScalarType.Number;
        return findings.ExpectType(isTextOrNumber, scalar, path, "specify a string or an integer");
    }

    private bool ExpectAllowedText(YamlScalar scalar, string path, Func<string, bool> isAllowed, string advice)
    {
        var wrongTypeAdvice = FindTextHint?.Invoke(path) ?? "to specify a string, put the value in quotes";
        var text = findings.ReadText(scalar, path, wrongTypeAdvice);
        if (text is null)
        {
            return false;
        }

        if (isAllowed(text))
        {
            return true;
        }

        var message = $"invalid value {DisplayText.Quote(text)}. {DisplayText.AsSentence(advice)}";
        findings.AddValueError(scalar, scalar.Location, path, message, ManifestRules.FieldValue);
        return false;
    }

    private static ScalarType GetScalarType(FieldType type) =>
        type switch
        {
            FieldType.Simple { Type: SimpleType.Boolean } => ScalarType.Boolean,
            FieldType.Simple { Type: SimpleType.Integer or SimpleType.Count } => ScalarType.Integer,
            _ => ScalarType.Text,
        };

    private static bool IsFalseOrEmpty(YamlNode value) =>
        value
            is YamlScalar { Type: ScalarType.Boolean, Text: "false" }
                or YamlMapping { Entries.Count: 0 }
                or YamlSequence { Items.Count: 0 };

    private static bool IsByteQuantity(string path) => ByteSuffixes.Any(name => path.EndsWith(name, StringComparison.Ordinal));

    private static bool IsAbsent(YamlNode? node) => node is null or YamlScalar { Type: ScalarType.Null };

    /// <summary>Returns true for a 64-bit integer. The Kubernetes and prometheus-operator types have no wider integers.</summary>
    private static bool IsInteger(YamlScalar scalar)
    {
        if (scalar.Type != ScalarType.Integer || CoreSchema.IsAmbiguous(scalar.Text))
        {
            return false;
        }

        var number = CoreSchema.ParseInteger(scalar.Text);
        return number >= long.MinValue && number <= long.MaxValue;
    }

    private static bool IsNonNegativeInteger(YamlScalar scalar) => IsInteger(scalar) && CoreSchema.ParseInteger(scalar.Text) >= 0;

    private static bool IsNumber(YamlScalar scalar) => scalar.Type is ScalarType.Integer or ScalarType.Number;

    /// <summary>A server's spec has too many fields to list them.</summary>
    private string SuggestField(string unknownName, ImmutableArray<FieldDefinition> knownFields)
    {
        const int MaxListedFields = 30;
        string[] knownNames = [.. knownFields.Select(field => field.Name)];
        var shouldReferToSchema =
            Schema is not null && knownNames.Length > MaxListedFields && NearestName.Find(unknownName, knownNames) is null;
        return shouldReferToSchema ? $"the operator knows the fields of {Schema}" : NearestName.FormatHint(unknownName, knownNames);
    }
}
