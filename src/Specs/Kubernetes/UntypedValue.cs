using System.Buffers;
using System.Text.Json;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>Converts YAML without a schema to JSON. The type of each scalar is inferred according to YAML 1.2.</summary>
public static class UntypedValue
{
    public static string ToJson(YamlNode node)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            Write(json, node);
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    public static void Write(Utf8JsonWriter json, YamlNode node)
    {
        switch (node)
        {
            case YamlMapping mapping:
                json.WriteStartObject();
                foreach (var (key, value) in mapping.Entries)
                {
                    json.WritePropertyName(key.Text);
                    Write(json, value);
                }

                json.WriteEndObject();
                break;
            case YamlSequence sequence:
                json.WriteStartArray();
                foreach (var item in sequence.Items)
                {
                    Write(json, item);
                }

                json.WriteEndArray();
                break;
            case YamlScalar { Type: ScalarType.Boolean } scalar:
                json.WriteBooleanValue(scalar.Text[0] is 't' or 'T');
                break;
            case YamlScalar { Type: ScalarType.Integer } scalar:
                json.WriteRawValue(CoreSchema.ParseInteger(scalar.Text).ToString());
                break;
            case YamlScalar { Type: ScalarType.Number } scalar
                when double.TryParse(scalar.Text, NumberStyles.Float, CultureInfo.InvariantCulture, out var value)
                    && double.IsFinite(value):
                json.WriteNumberValue(value);
                break;
            case YamlScalar { Type: not ScalarType.Null } scalar:
                json.WriteStringValue(scalar.Text);
                break;
            default:
                json.WriteNullValue();
                break;
        }
    }
}
