using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// An untyped value in a manifest's <c>spec</c>. The prometheus-operator kinds have thousands of fields that are mostly passed through, so
/// they are not mapped to records. For an absent field, the indexer returns a node whose <see cref="Exists"/> is false. Callers can
/// therefore chain lookups without null checks.
/// </summary>
public readonly struct SpecNode(JsonElement element) : IEquatable<SpecNode>
{
    private readonly JsonElement _element = element;

    /// <summary>False if the field is absent or null. Kubernetes treats both cases the same.</summary>
    public bool Exists => _element.ValueKind is not (JsonValueKind.Undefined or JsonValueKind.Null);

    public bool IsMapping => _element.ValueKind == JsonValueKind.Object;

    public bool IsList => _element.ValueKind == JsonValueKind.Array;

    public bool IsText => _element.ValueKind == JsonValueKind.String;

    public bool IsNumber => _element.ValueKind == JsonValueKind.Number;

    public SpecNode this[string field] =>
        _element.ValueKind == JsonValueKind.Object && _element.TryGetProperty(field, out var value) ? new(value) : default;

    /// <summary>The string value, or null if the node is not a string.</summary>
    public string? Text => IsText ? _element.GetString() : null;

    /// <summary>The string value, or null if the node is not a string or is empty.</summary>
    public string? NonEmptyText => Text is { Length: > 0 } text ? text : null;

    /// <summary>The text of a scalar of any type. Null for mappings, lists and absent fields.</summary>
    public string? ScalarText =>
        _element.ValueKind switch
        {
            JsonValueKind.String => _element.GetString(),
            JsonValueKind.Number => _element.GetRawText(),
            JsonValueKind.True => "true",
            JsonValueKind.False => "false",
            _ => null,
        };

    /// <summary>The integer value, or null if the node is not a 64-bit integer.</summary>
    public long? WholeNumber => IsNumber && _element.TryGetInt64(out var value) ? value : null;

    /// <summary>The boolean value, or null if the node is not a boolean.</summary>
    public bool? Boolean =>
        _element.ValueKind switch
        {
            JsonValueKind.True => true,
            JsonValueKind.False => false,
            _ => null,
        };

    /// <summary>The numeric value of a quantity (<c>500m</c>, <c>1.5</c>), or null if the node is not a quantity.</summary>
    public double? Quantity
    {
        get
        {
            if (IsNumber)
            {
                return _element.GetDouble();
            }

            return GitOpsOperator.Specs.Values.Quantity.TryParse(Text, out var quantity) ? quantity.Approximate : null;
        }
    }

    public int Count =>
        _element.ValueKind switch
        {
            JsonValueKind.Array => _element.GetArrayLength(),
            JsonValueKind.Object => _element.EnumerateObject().Count(),
            _ => 0,
        };

    /// <summary>The items of a list. Empty if the node is not a list.</summary>
    public IEnumerable<SpecNode> Items => IsList ? _element.EnumerateArray().Select(item => new SpecNode(item)) : [];

    /// <summary>The string items of a list. Items of other types are skipped.</summary>
    public IEnumerable<string> Texts => Items.Select(item => item.Text).OfType<string>();

    /// <summary>The fields of a mapping in their original order. Empty if the node is not a mapping.</summary>
    public IEnumerable<KeyValuePair<string, SpecNode>> Fields =>
        IsMapping ? _element.EnumerateObject().Select(entry => KeyValuePair.Create(entry.Name, new SpecNode(entry.Value))) : [];

    /// <summary>The fields of a mapping, sorted by name, because the order of map keys in a manifest is not significant.</summary>
    public IEnumerable<KeyValuePair<string, SpecNode>> SortedFields => Fields.OrderBy(entry => entry.Key, StringComparer.Ordinal);

    /// <summary>
    /// True if the node is absent, or is a mapping that contains no values except other blank mappings. prometheus-operator treats such a
    /// mapping as absent, because Go cannot distinguish an empty struct from an absent struct in a non-pointer field.
    /// </summary>
    public bool IsBlank => !Exists || (IsMapping && Fields.All(entry => entry.Value.IsBlank));

    public static SpecNode Parse(string json)
    {
        using var document = JsonDocument.Parse(json);
        return new(document.RootElement.Clone());
    }

    public SpecNode WithFields(JsonObject fields)
    {
        var copy = JsonNode.Parse(ToString())!.AsObject();
        foreach (var (field, value) in fields)
        {
            copy[field] = value?.DeepClone();
        }

        return Parse(copy.ToJsonString());
    }

    public bool Equals(SpecNode other) => Exists ? other.Exists && JsonElement.DeepEquals(_element, other._element) : !other.Exists;

    public override bool Equals(object? obj) => obj is SpecNode other && Equals(other);

    public override int GetHashCode() => Exists ? ToString().Length : 0;

    /// <summary>Returns the node as JSON, or an empty string if the node is absent.</summary>
    public override string ToString() => Exists ? _element.GetRawText() : "";

    public static bool operator ==(SpecNode left, SpecNode right) => left.Equals(right);

    public static bool operator !=(SpecNode left, SpecNode right) => !left.Equals(right);
}
