using System.Text.Json;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Validates the scalar values of the fields that this operator defines.</summary>
internal static class ScalarValidator
{
    /// <summary>
    /// Writes the field's value as JSON, or writes null if the value is absent or unusable. An invalid string is reported as an error but
    /// is still written. Cross-field validation rules can therefore detect that the field is set.
    /// </summary>
    public static void ValidateAndWriteField(Utf8JsonWriter json, Fields fields, FieldDefinition field, Rule rule)
    {
        switch (field.Type)
        {
            case FieldType.Simple { Type: SimpleType.Boolean }:
                var booleanJson = fields.ReadBoolean(field.Name) switch
                {
                    true => "true",
                    false => "false",
                    null => "null",
                };
                json.WriteRawValue(booleanJson);
                break;
            case FieldType.Simple { Type: SimpleType.Integer }:
                json.WriteRawValue(ReadInteger(fields, field, rule) ?? "null");
                break;
            case FieldType.Simple { Type: SimpleType.Duration }:
                json.WriteStringValue(ReadDuration(fields, field, rule));
                break;
            case FieldType.Simple { Type: SimpleType.Bytes }:
                var quantity = ResourcesReader.ReadQuantity(fields, field.Name, isBytes: true, zeroAllowed: false);
                json.WriteStringValue(quantity is null ? null : fields.Mapping[field.Name].GetText());
                break;
            default:
                json.WriteStringValue(ReadAndValidateText(fields, field, rule));
                break;
        }
    }

    private static string? ReadInteger(Fields fields, FieldDefinition field, Rule rule)
    {
        if (fields.ReadInteger(field.Name, field.Advice) is not { } number)
        {
            return null;
        }

        var text = number.ToString(CultureInfo.InvariantCulture);
        var (min, max) = GetRange(field);
        if (number >= long.Parse(min, CultureInfo.InvariantCulture) && number <= long.Parse(max, CultureInfo.InvariantCulture))
        {
            return text;
        }

        var advice = field.Details.ShowsRange ? $"{field.Advice}, from {min} to {max}" : field.Advice;
        var message = FindRefusedValueError(field, text)
            ?? $"{DisplayText.EscapeAndShorten(text)} is out of range. {DisplayText.AsSentence(advice)}";
        fields.AddError(field.Name, message, rule);
        return null;
    }

    private static string? ReadDuration(Fields fields, FieldDefinition field, Rule rule)
    {
        if (fields.ReadText(field.Name, field.Advice) is not { } text)
        {
            return null;
        }

        var (min, max) = GetRange(field);
        if (Duration.TryParse(text, out var duration) && duration >= ParseBound(min) && duration <= ParseBound(max))
        {
            return text;
        }

        fields.AddError(field.Name, $"invalid duration {DisplayText.Quote(text)}. {DisplayText.AsSentence(field.Advice)}", rule);
        return null;
    }

    private static string? ReadAndValidateText(Fields fields, FieldDefinition field, Rule rule)
    {
        var allowsNumbers =
            field.Type is FieldType.Simple { Type: SimpleType.Scalar } or FieldType.Formatted { Format.AllowsNumbers: true };
        var text = allowsNumbers ? fields.ReadNumberOrText(field.Name, field.Advice) : fields.ReadText(field.Name, field.Advice);
        if (text is null)
        {
            return null;
        }

        var message = FindRefusedValueError(field, text) ?? FindTextError(field, text);
        if (message is not null)
        {
            fields.AddError(field.Name, message, rule);
        }

        return text;
    }

    private static string? FindRefusedValueError(FieldDefinition field, string text) =>
        field.Details.Refused is var (value, message) && value == text ? message : null;

    private static string? FindTextError(FieldDefinition field, string text)
    {
        if (field.Type is FieldType.Formatted { Format: var format } && !format.IsValid(text))
        {
            return format.Explain?.Invoke(text, field.Advice) ?? FormatInvalidTextError(field, text);
        }

        var isUnlistedChoice = field.Type is FieldType.Text choice && !choice.Allowed.Contains(text);
        var rejectsUnlistedChoices = field.Details.ErrorText is not null;
        return isUnlistedChoice && rejectsUnlistedChoices ? FormatInvalidTextError(field, text) : null;
    }

    private static string FormatInvalidTextError(FieldDefinition field, string text) =>
        $"{DisplayText.Quote(text)} {field.Details.ErrorText}. {DisplayText.AsSentence(field.Advice)}";

    private static (string Min, string Max) GetRange(FieldDefinition field) =>
        field.Details.Range ?? throw new InvalidOperationException($"missing range for {field.Name} in the field table");

    private static TimeSpan ParseBound(string text) =>
        Duration.TryParse(text, out var bound) ? bound : throw new FormatException($"invalid duration {text} in the field table");
}
