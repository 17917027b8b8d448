using System.Text.Json.Serialization;
using CommunityToolkit.HighPerformance.Buffers;

namespace GitOpsOperator.Drift.Cache;

/// <summary>Deduplicates strings across cached objects, such as label names, arguments and images.</summary>
public sealed class StringDeduplicator : JsonConverter<string>
{
    /// <summary>
    /// The maximum length of a string to deduplicate. Longer strings, such as certificates, configuration files and the content of a
    /// cluster's record ConfigMap, are usually unique.
    /// </summary>
    private const int MaxLength = 128;

    /// <summary>
    /// The string pool. It evicts strings that have not been used recently, so that unique names and versions do not fill it.
    /// </summary>
    private readonly StringPool _pool = new();

    /// <summary>
    /// Enables deduplication for all objects that this process reads from Kubernetes. This method has no effect unless it is called before
    /// the first read.
    /// </summary>
    public static void Enable() =>
        KubernetesJson.AddJsonOptions(options =>
        {
            if (!options.IsReadOnly)
            {
                options.Converters.Insert(0, new StringDeduplicator());
            }
        });

    public override string? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ReadPooledString(ref reader);

    public override string ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        ReadPooledString(ref reader);

    public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(value);

    public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
        writer.WritePropertyName(value);

    private string ReadPooledString(ref Utf8JsonReader reader)
    {
        var byteCount = reader.HasValueSequence ? reader.ValueSequence.Length : reader.ValueSpan.Length;
        if (byteCount > MaxLength)
        {
            return reader.GetString()!;
        }

        Span<char> buffer = stackalloc char[MaxLength];
        var charCount = reader.CopyString(buffer);
        return _pool.GetOrAdd(buffer[..charCount]);
    }
}
