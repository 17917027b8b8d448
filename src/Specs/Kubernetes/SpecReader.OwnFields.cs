using System.Text.Json;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Specs.Kubernetes;

// Reads the fields that this operator defines. When a field is invalid, its FieldDetails provide the suggested fix and the rule ID.
public sealed partial class SpecReader
{
    /// <summary>The rules that the field table refers to by ID.</summary>
    public ImmutableArray<Rule> Rules { get; init; } = [];

    /// <summary>Receives the enclosing type and the name of an unknown field. Returns null if it has no hint.</summary>
    public Func<string, string, string?>? FindOwnFieldHint { get; init; }

    /// <summary>
    /// Starts reading the spec of a kind that this operator defines. Each field and its children are validated on first access. A
    /// validation rule can therefore check whether the fields that were already accessed have errors. Call
    /// <see cref="ValidateRemainingFields"/> for the other fields.
    /// </summary>
    public SpecSection OpenSection(Fields spec, string type)
    {
        var cachedValuesByName = new Dictionary<string, SpecNode>(StringComparer.Ordinal);
        return new(spec, table, type, field => GetOrReadField(spec, field, cachedValuesByName));
    }

    private SpecNode GetOrReadField(Fields spec, FieldDefinition field, Dictionary<string, SpecNode> cachedValuesByName)
    {
        if (spec.Mapping[field.Name] is null && !field.IsRequired)
        {
            return default;
        }

        if (cachedValuesByName.TryGetValue(field.Name, out var cachedValue))
        {
            return cachedValue;
        }

        var fieldValue = BuildNode(json => ValidateAndWriteOwnField(json, spec, field, ManifestRules.FieldValue));
        cachedValuesByName.Add(field.Name, fieldValue);
        return fieldValue;
    }

    /// <summary>Reads the fields that were not accessed, and reports unknown fields.</summary>
    public void ValidateRemainingFields(SpecSection spec)
    {
        void ValidateOnFirstAccess(string fieldName) => _ = spec[fieldName];

        foreach (var field in table.GetFields(spec.Type))
        {
            ValidateOnFirstAccess(field.Name);
        }

        ReportUnknownFields(spec, spec.Type);
    }

    private void ReportUnknownFields(Fields fields, string type)
    {
        fields.Ignore(table.GetFields(type).Select(field => field.Name));
        fields.ReportUnknownFields(name => FindOwnFieldHint?.Invoke(type, name));
    }

    private void WriteOwnStructure(Utf8JsonWriter json, Fields fields, string type, Rule rule)
    {
        json.WriteStartObject();
        foreach (var field in table.GetFields(type).Where(field => !IsDisabledByOtherField(fields, field)))
        {
            json.WritePropertyName(field.Name);
            ValidateAndWriteOwnField(json, fields, field, rule);
        }

        json.WriteEndObject();
        ReportUnknownFields(fields, type);
    }

    /// <summary>Writes exactly one JSON value for the field. Writes null if the field is absent or unusable.</summary>
    private void ValidateAndWriteOwnField(Utf8JsonWriter json, Fields fields, FieldDefinition field, Rule parentRule)
    {
        var rule = field.Details.RuleId is { } id ? Rules.Single(candidate => candidate.Id == id) : parentRule;
        if (!field.Details.IsKubernetes)
        {
            WriteOwnValue(json, fields, field, rule);
        }
        else if (fields.Has(field.Name))
        {
            WriteValue(json, fields.Mapping[field.Name]!, field.Type, fields.GetPath(field.Name));
        }
        else
        {
            json.WriteNullValue();
        }

        if (field.IsRequired && IsMissing(fields, field))
        {
            fields.ReportMissing(field.Name, field.Advice);
        }
    }

    private void WriteOwnValue(Utf8JsonWriter json, Fields fields, FieldDefinition field, Rule rule)
    {
        switch (field.Type)
        {
            case FieldType.Simple { Type: SimpleType.Any }:
                json.WriteNullValue();
                break;
            case FieldType.Structure or FieldType.MapType:
                WriteOwnMapping(json, fields, field, rule);
                break;
            case FieldType.ListType { Item: FieldType.Simple { Type: SimpleType.Any } }:
                var untypedList = fields.ReadList(field.Name, field.Advice);
                json.WriteRawValue(untypedList is null ? "null" : "[]");
                break;
            case FieldType.ListType list:
                WriteOwnList(json, fields, field, list.Item, rule);
                break;
            default:
                ScalarValidator.ValidateAndWriteField(json, fields, field, rule);
                break;
        }
    }

    private void WriteOwnMapping(Utf8JsonWriter json, Fields fields, FieldDefinition field, Rule rule)
    {
        if (ReadOwnMapping(fields, field, rule) is not { } nestedFields)
        {
            json.WriteNullValue();
        }
        else if (field.Details.IsPatch)
        {
            new SpecReader(findings, table, isPatch: true).WriteValue(json, nestedFields.Mapping, field.Type, nestedFields.Path);
        }
        else if (field.Type is FieldType.Structure structure)
        {
            WriteOwnStructure(json, nestedFields, structure.Name, rule);
        }
        else
        {
            // The valid values in a map depend on its keys, so the caller validates the entries.
            json.WriteRawValue("{}");
        }
    }

    private static Fields? ReadOwnMapping(Fields fields, FieldDefinition field, Rule rule)
    {
        var node = fields.Mapping[field.Name];
        if (field.Details.IsSensitive && node is YamlScalar { Type: not ScalarType.Null })
        {
            // The usual message quotes the value, which would copy a password into logs and the status.
            var advice = DisplayText.AsSentence(field.Advice);
            fields.AddError(field.Name, $"wrong type: a secret value must not be stored in a manifest. {advice}", ManifestRules.WrongType);
            return null;
        }

        if (field.Details.RefusesNull && node is YamlScalar { Type: ScalarType.Null })
        {
            fields.AddError(field.Name, $"missing value. {DisplayText.AsSentence(field.Advice)}", rule);
        }

        return fields.ReadMapping(field.Name, field.Advice);
    }

    private void WriteOwnList(Utf8JsonWriter json, Fields fields, FieldDefinition field, FieldType itemType, Rule rule)
    {
        var path = fields.GetPath(field.Name);
        json.WriteStartArray();
        var items = ReadListItems(fields, field, expectsMappings: itemType is FieldType.Structure, rule);
        foreach (var (index, item) in items.Index())
        {
            if (itemType is FieldType.Structure structure && item is YamlMapping mapping)
            {
                WriteOwnStructure(json, new(mapping, $"{path}[{index}]", findings), structure.Name, rule);
            }
            else
            {
                json.WriteStringValue(fields.ReadNodeText(item, path, field.Advice));
            }
        }

        json.WriteEndArray();
    }

    /// <summary>Returns the items of a list. The result is empty if the list is absent, is too long or has the wrong type.</summary>
    private static List<YamlNode> ReadListItems(Fields fields, FieldDefinition field, bool expectsMappings, Rule rule)
    {
        var node = fields.Mapping[field.Name];
        var isAllowedNull = field.Details.AllowsNull && IsAbsent(node);
        if (node is null || isAllowedNull)
        {
            return [];
        }

        var maxItems = field.Details.MaxItems;
        bool HasExpectedType(YamlNode item) => !expectsMappings || item is YamlMapping or YamlRefused;
        if (node is YamlSequence { Items: var items } && items.Count <= maxItems && items.TrueForAll(HasExpectedType))
        {
            return items;
        }

        var noun = expectsMappings ? "mappings" : "names";
        fields.AddError(field.Name, $"must be a list of at most {maxItems} {noun}. {DisplayText.AsSentence(field.Advice)}", rule);
        return [];
    }

    private static bool IsDisabledByOtherField(Fields fields, FieldDefinition field)
    {
        if (field.Details.Unless is not { } condition)
        {
            return false;
        }

        if (fields.Mapping[condition.Field] is not YamlScalar { Type: ScalarType.Text } otherValue)
        {
            return false;
        }

        var isAmbiguous = otherValue.Plain && CoreSchema.IsAmbiguous(otherValue.Text);
        var keepsFieldEnabled = isAmbiguous || condition.Excepted.Contains(otherValue.Text);
        return !keepsFieldEnabled;
    }

    /// <summary>
    /// Returns true if a required field must be reported as missing. A string or mapping that is set to null counts as missing. A numeric
    /// field that is set to null does not count as missing, because it is already reported as invalid.
    /// </summary>
    private static bool IsMissing(Fields fields, FieldDefinition field)
    {
        var isNullReportedAsInvalid = field.Type is FieldType.Simple or FieldType.Formatted { Format.AllowsNumbers: true };
        return isNullReportedAsInvalid ? fields.Mapping[field.Name] is null : !fields.Has(field.Name);
    }
}
