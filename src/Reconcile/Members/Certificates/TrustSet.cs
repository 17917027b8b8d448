using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>The key IDs of CAs, in the order of their trust bundle. Annotations and recordings store them separated by commas.</summary>
[JsonConverter(typeof(TrustSetConverter))]
public sealed record TrustSet(ValueList<string> Keys)
{
    public static readonly TrustSet Empty = new([]);

    public bool IsEmpty => Keys.Count == 0;

    /// <returns>Null if the text is null.</returns>
    public static TrustSet? Parse(string? text) => text is null ? null : new([.. text.Split(',', StringSplitOptions.RemoveEmptyEntries)]);

    public bool Contains(string key) => Keys.Contains(key);

    public override string ToString() => string.Join(',', Keys);
}

internal sealed class TrustSetConverter : JsonConverter<TrustSet>
{
    public override TrustSet? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        TrustSet.Parse(reader.GetString());

    public override void Write(Utf8JsonWriter writer, TrustSet value, JsonSerializerOptions options) =>
        writer.WriteStringValue(value.ToString());
}
