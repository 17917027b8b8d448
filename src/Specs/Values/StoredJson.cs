using System.Text.Json;

namespace GitOpsOperator.Specs.Values;

/// <summary>Reads JSON from Kubernetes objects. Users can edit those objects, so missing or malformed JSON yields null.</summary>
public static class StoredJson
{
    public static T? TryDeserialize<T>(string? json, JsonSerializerOptions? options = null)
        where T : class => TryDeserialize<T>(Encoding.UTF8.GetBytes(json ?? ""), options);

    public static T? TryDeserialize<T>(ReadOnlySpan<byte> json, JsonSerializerOptions? options = null)
        where T : class
    {
        try
        {
            return json.IsEmpty ? null : JsonSerializer.Deserialize<T>(json, options);
        }
        catch (Exception error) when (IsContentError(error))
        {
            return null;
        }
    }

    /// <summary>Constructors, and the converters for quantities, times and numbers, reject malformed content with many types.</summary>
    public static bool IsContentError(Exception error) =>
        error
            is JsonException
                or FormatException
                or ArgumentException
                or ArithmeticException
                or InvalidOperationException
                or NotSupportedException
                or NullReferenceException;
}
