using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>Helpers that read and write JSON trees by path.</summary>
internal static class Json
{
    /// <summary>The maximum nesting depth of a request body.</summary>
    public const int MaxDepth = 64;

    /// <summary>
    /// The maximum nesting depth of a stored object. It is higher because managedFields repeats the object's structure inside the metadata.
    /// </summary>
    private const int MaxStoredDepth = 4 * MaxDepth;

    private static readonly JsonSerializerOptions Plain = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        MaxDepth = MaxStoredDepth,
    };

    public static byte[] Bytes(JsonNode node) => JsonSerializer.SerializeToUtf8Bytes(node, Plain);

    /// <exception cref="ApiException">400 if the body is null or is not valid JSON.</exception>
    public static JsonNode Parse(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonNode.Parse(bytes, documentOptions: new JsonDocumentOptions { MaxDepth = MaxDepth, AllowDuplicateProperties = false })
                ?? throw ApiException.BadRequest("the body is null; an object is needed");
        }
        catch (JsonException error)
        {
            throw ApiException.BadRequest($"the body is not JSON: {error.Message}");
        }
    }

    /// <summary>Parses a stored object.</summary>
    public static JsonObject Stored(ReadOnlySpan<byte> bytes) =>
        JsonNode.Parse(bytes, documentOptions: new JsonDocumentOptions { MaxDepth = MaxStoredDepth })!.AsObject();

    public static int Depth(JsonNode? node) =>
        node switch
        {
            JsonObject fields => 1 + fields.Select(field => Depth(field.Value)).DefaultIfEmpty().Max(),
            JsonArray items => 1 + items.Select(Depth).DefaultIfEmpty().Max(),
            _ => 0,
        };

    public static JsonNode? At(this JsonNode? node, params ReadOnlySpan<string> path)
    {
        foreach (var field in path)
        {
            node = (node as JsonObject)?[field];
        }

        return node;
    }

    public static string? Text(this JsonNode? node, params ReadOnlySpan<string> path) =>
        At(node, path) is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    /// <summary>
    /// Returns the integer at a path, or null. The value is parsed from its text, because a node that was created from another integer type
    /// cannot be read as a long.
    /// </summary>
    public static long? Number(this JsonNode? node, params ReadOnlySpan<string> path) =>
        At(node, path) is JsonValue value
        && value.GetValueKind() == JsonValueKind.Number
        && long.TryParse(value.ToJsonString(), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    public static bool Flag(this JsonNode? node, params ReadOnlySpan<string> path) =>
        At(node, path) is JsonValue value && value.TryGetValue<bool>(out var flag) && flag;

    public static IEnumerable<JsonObject> Items(this JsonNode? node, params ReadOnlySpan<string> path) =>
        At(node, path) is JsonArray list ? list.OfType<JsonObject>() : [];

    /// <summary>Returns the object in a field, and creates the object if it is missing.</summary>
    public static JsonObject Object(this JsonObject parent, string field)
    {
        if (parent[field] is JsonObject existing)
        {
            return existing;
        }

        var created = new JsonObject();
        parent[field] = created;
        return created;
    }

    public static JsonObject Metadata(this JsonObject node) => node.Object("metadata");

    /// <summary>Copies a field from the source, or removes the field if the source lacks it.</summary>
    public static void Take(this JsonObject target, JsonObject source, string field)
    {
        if (source[field] is { } value)
        {
            target[field] = value.DeepClone();
        }
        else
        {
            target.Remove(field);
        }
    }

    public static void Default(this JsonObject target, string field, JsonNode value)
    {
        if (target[field] is null)
        {
            target[field] = value;
        }
    }
}
