using System.Buffers;
using System.Text;
using System.Text.Json;

namespace GitOpsOperator.Reconcile.Writing;

/// <summary>Writes JSON with sorted keys, so that equal objects produce identical text.</summary>
public static class CanonicalJson
{
    /// <param name="skip">A key to leave out at every level.</param>
    public static string Serialize(JsonElement element, string? skip = null) => Encoding.UTF8.GetString(BytesOf(element, skip));

    /// <inheritdoc cref="Serialize"/>
    public static ReadOnlySpan<byte> BytesOf(JsonElement element, string? skip = null)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            Write(writer, element, skip);
        }

        return buffer.WrittenSpan;
    }

    private static void Write(Utf8JsonWriter writer, JsonElement element, string? skip)
    {
        switch (element.ValueKind)
        {
            case JsonValueKind.Object:
                writer.WriteStartObject();
                foreach (var (name, value) in Sorted(element))
                {
                    if (name != skip)
                    {
                        writer.WritePropertyName(name);
                        Write(writer, value, skip);
                    }
                }

                writer.WriteEndObject();
                break;
            case JsonValueKind.Array:
                writer.WriteStartArray();
                foreach (var item in element.EnumerateArray())
                {
                    Write(writer, item, skip);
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
    private static (string Name, JsonElement Value)[] Sorted(JsonElement element)
    {
        var fields = new (string Name, JsonElement Value)[element.GetPropertyCount()];
        var next = 0;
        foreach (var property in element.EnumerateObject())
        {
            fields[next++] = (property.Name, property.Value);
        }

        Array.Sort(fields, static (one, other) => string.CompareOrdinal(one.Name, other.Name));
        return fields;
    }
}
