using System.Buffers;
using System.Text;
using System.Text.Json;

namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>Writes JSON with sorted keys, so that equal objects produce identical text.</summary>
public static class CanonicalJson
{
    /// <param name="skippedKey">A key to leave out at every level.</param>
    public static string Serialize(JsonElement element, string? skippedKey = null) => Encoding.UTF8.GetString(ToBytes(element, skippedKey));

    /// <inheritdoc cref="Serialize"/>
    public static ReadOnlySpan<byte> ToBytes(JsonElement element, string? skippedKey = null)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            WriteSorted(writer, element, skippedKey);
        }

        return buffer.WrittenSpan;
    }

    private static void WriteSorted(Utf8JsonWriter writer, JsonElement element, string? skippedKey)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteStartObject();
                foreach (var (name, value) in SortProperties(element))
                {
                    if (name != skippedKey)
                    {
                        writer.WritePropertyName(name);
                        WriteSorted(writer, value, skippedKey);
                    }
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                foreach (var item in element.EnumerateArray())
                {
                    WriteSorted(writer, item, skippedKey);
                }

                writer.WriteEndArray();
                break;
            default:
                element.WriteTo(writer);
                break;
        }
    }

    /// <summary>
    /// Returns the properties sorted by name. Reads each name only once, because <c>JsonProperty.Name</c> allocates a string on every call.
    /// </summary>
    private static (string Name, JsonElement Value)[] SortProperties(JsonElement element)
    {
        var properties = new (string Name, JsonElement Value)[element.GetPropertyCount()];
        var index = 0;
        foreach (var property in element.EnumerateObject())
        {
            properties[index++] = (property.Name, property.Value);
        }

        Array.Sort(properties, static (first, second) => string.CompareOrdinal(first.Name, second.Name));
        return properties;
    }
}
