using System.Text.Json;
using System.Text.Json.Nodes;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Api.Fields;

/// <summary>
/// Normalizes a request body for storage, with the same effect as decoding into typed objects in Kubernetes. It checks types, converts
/// quantities to canonical form, and drops unknown fields, nulls, empty lists and empty maps.
/// </summary>
internal sealed class BodyNormalizer
{
    private readonly List<string> _unknown = [];
    private bool _defined;

    /// <summary>
    /// The unknown fields that were dropped. The fieldValidation option determines whether they cause a warning or an error.
    /// </summary>
    public IReadOnlyList<string> Unknown => _unknown;

    /// <exception cref="ApiException">400 if a value has the wrong type.</exception>
    public JsonObject Object(JsonNode node, ResourceKind kind)
    {
        _defined = kind.Definition is not null;
        return (Node(node, kind.Schema, "") as JsonObject) ?? throw ApiException.BadRequest($"the body is not a {kind.Kind} object");
    }

    private JsonNode? Node(JsonNode node, Schema schema, string path)
    {
        switch (schema)
        {
            case Schema.Struct or Schema.MapType when node is JsonObject fields:
                var kept = new JsonObject();
                foreach (var (name, value) in fields)
                {
                    if (schema.Field(name) is not { } field)
                    {
                        _unknown.Add($"{path}.{name}".TrimStart('.'));
                    }
                    else if (value is not null && Node(value, field, $"{path}.{name}".TrimStart('.')) is { } conforming)
                    {
                        kept[name] = conforming;
                    }
                }

                return schema is Schema.MapType && kept.Count == 0 && !_defined ? null : kept;
            case Schema.ListType list when node is JsonArray items:
                var conformed = new JsonArray([
                    .. items.Select(
                        (item, index) =>
                            Node(item ?? throw ApiException.BadRequest($"{path}[{index}] is null"), list.Element, $"{path}[{index}]")
                    ),
                ]);
                return conformed.Count == 0 && !_defined ? null : conformed;
            case Schema.Scalar scalar when node is JsonValue value && IsOf(scalar.Type, value):
                return scalar.Type == typeof(ResourceQuantity) ? Canonical(value, path) : value.DeepClone();
            case Schema.Any:
                return node.DeepClone();

            // A custom resource is validated later against its CRD, after any merge. That check reports type errors as 422.
            case not Schema.Scalar when _defined && path.Length > 0 && !path.StartsWith("metadata", StringComparison.Ordinal):
                return node.DeepClone();
            default:
                var expectedType = schema switch
                {
                    Schema.Scalar scalarSchema => scalarSchema.Type.Name,
                    Schema.ListType => "list",
                    _ => "object",
                };
                throw ApiException.BadRequest($"json: cannot unmarshal {node.GetValueKind()} into field {path} of type {expectedType}");
        }
    }

    private static bool IsOf(Type type, JsonValue value)
    {
        var kind = value.GetValueKind();
        return type switch
        {
            _ when type == typeof(bool) => kind is JsonValueKind.True or JsonValueKind.False,
            _ when type == typeof(int) => value.Number() is >= int.MinValue and <= int.MaxValue,
            _ when type == typeof(long) => value.Number() is not null,
            _ when type == typeof(double) => kind == JsonValueKind.Number,
            _ when type == typeof(IntOrString) || type == typeof(ResourceQuantity) => kind is JsonValueKind.String or JsonValueKind.Number,
            _ when type == typeof(byte[]) => kind == JsonValueKind.String && IsBase64(value.GetValue<string>()),
            _ => kind == JsonValueKind.String,
        };
    }

    private static bool IsBase64(string text) => Convert.TryFromBase64String(text, new byte[text.Length], out _);

    private static JsonValue Canonical(JsonValue value, string path)
    {
        try
        {
            return JsonValue.Create(new ResourceQuantity(value.ToString()).CanonicalizeString());
        }
        catch (Exception error) when (error is FormatException or ArgumentException or OverflowException)
        {
            throw ApiException.BadRequest(
                $"quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$': {path}: \"{value}\""
            );
        }
    }
}
