using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api.Protobuf;

/// <summary>
/// Converts the protobuf bodies that kubectl sends for built-in kinds to the equivalent JSON. A body consists of four magic bytes and an
/// envelope that contains the kind and the object.
/// </summary>
internal static class ProtobufBody
{
    public const string MediaType = "application/vnd.kubernetes.protobuf";

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    /// <exception cref="ApiException">400 if the body is malformed. 415 if it contains an unknown kind or field.</exception>
    public static JsonObject Parse(ReadOnlySpan<byte> body)
    {
        if (!body.StartsWith(Magic))
        {
            throw ApiException.BadRequest("the body is not Kubernetes' protobuf: it does not begin with k8s and a zero byte");
        }

        try
        {
            var envelope = Message(body[Magic.Length..], MessageType.Find("runtime.Unknown")!);
            var apiVersion = envelope.Text("typeMeta", "apiVersion") ?? "";
            var kind = envelope.Text("typeMeta", "kind") ?? "";
            var type = MessageType.OfKind(apiVersion, kind)
                ?? throw ApiException.UnsupportedMediaType($"application/json for {kind} of {apiVersion} (use kubectl apply)");
            var node = Message(Convert.FromBase64String(envelope.Text("raw") ?? ""), type);
            node["apiVersion"] = apiVersion;
            node["kind"] = kind;

            // Round-trip through JSON, because a node that was created in code can be read only as its original .NET type.
            return Json.Parse(Json.Bytes(node)).AsObject();
        }
        catch (Exception error) when (error is FormatException or JsonException or DecoderFallbackException or ArgumentOutOfRangeException)
        {
            throw ApiException.BadRequest($"the body is not Kubernetes' protobuf: {error.Message}");
        }
    }

    private static JsonObject Message(ReadOnlySpan<byte> bytes, MessageType type)
    {
        var node = new JsonObject();
        var reader = new WireReader(bytes);
        while (reader.Next() is > 0 and var number)
        {
            // Reject unknown fields. Skipping them would silently drop part of the request.
            var field = type.Fields.GetValueOrDefault(number)
                ?? throw ApiException.UnsupportedMediaType(
                    $"application/json for a {type.Name} with field {number}, which is not known here"
                );
            Add(node, field, reader.Value);
        }

        return node;
    }

    private static void Add(JsonObject node, MessageField field, WireValue value)
    {
        if (field.IsMap)
        {
            var (key, entry) = Entry(value.Bytes, field);
            node.Object(field.Name)[key] = entry;
        }
        else if (field.IsList)
        {
            var list = node[field.Name] as JsonArray;
            node[field.Name] = list ??= [];
            list.Add(Value(field.Type, value));
        }
        else if (Value(field.Type, value) is { } single && (field.ZeroCounts || !IsZero(single)))
        {
            node[field.Name] = single;
        }
    }

    private static (string Key, JsonNode? Value) Entry(ReadOnlySpan<byte> bytes, MessageField field)
    {
        var key = "";
        var value = (JsonNode?)null;
        var reader = new WireReader(bytes);
        while (reader.Next() is > 0 and var number)
        {
            if (number == 1)
            {
                key = Strict.GetString(reader.Value.Bytes);
            }
            else
            {
                value = Value(field.Type, reader.Value);
            }
        }

        // The encoder omits an empty value.
        return (key, value ?? Value(field.Type, new WireValue([])));
    }

    /// <summary>Converts a protobuf value to JSON. Timestamps and FieldsV1 have special JSON representations.</summary>
    private static JsonNode? Value(string type, WireValue value) =>
        type switch
        {
            "string" => (JsonNode)Strict.GetString(value.Bytes),
            "bytes" => Convert.ToBase64String(value.Bytes),
            "bool" => value.Number != 0,
            "int32" or "int64" => (long)value.Number,
            "meta.Time" => Time(Message(value.Bytes, MessageType.Find(type)!)),
            "meta.FieldsV1" => Raw(Message(value.Bytes, MessageType.Find(type)!)),
            _ => Message(value.Bytes, MessageType.Find(type) ?? throw new FormatException($"{type} is not known")),
        };

    private static JsonValue? Time(JsonObject time)
    {
        if (time.Number("seconds") is not { } seconds)
        {
            return null;
        }

        var at = DateTimeOffset.FromUnixTimeSeconds(seconds);
        return JsonValue.Create(at.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture));
    }

    private static JsonNode? Raw(JsonObject value) =>
        Convert.FromBase64String(value.Text("Raw") ?? "") is { Length: > 0 } json ? Json.Parse(json) : null;

    private static bool IsZero(JsonNode node) =>
        node.GetValueKind() switch
        {
            JsonValueKind.String => node.GetValue<string>().Length == 0,
            JsonValueKind.Number => node.ToJsonString() == "0",
            JsonValueKind.False => true,
            _ => false,
        };
}
