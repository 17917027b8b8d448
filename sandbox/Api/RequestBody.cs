using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GitOpsOperator.Sandbox.Api.Fields;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>Performs the initial checks on a request body.</summary>
internal static partial class RequestBody
{
    /// <summary>Returns the normalized body and any warnings for the client.</summary>
    /// <exception cref="ApiException">
    /// 400 if the kind or namespace differs from the path, or if strict validation finds an unknown field.
    /// </exception>
    public static (JsonObject Node, IReadOnlyList<string> Warnings) Read(ResourceKind kind, string ns, JsonNode body, WriteOptions options)
    {
        if (
            body.Text("apiVersion") is { } apiVersion && apiVersion != kind.ApiVersion
            || body.Text("kind") is { } named && named != kind.Kind
        )
        {
            throw ApiException.BadRequest(
                $"the API version in the data ({body.Text("apiVersion")}, Kind={body.Text("kind")}) does not match the expected "
                    + $"API version ({kind.ApiVersion}, Kind={kind.Kind})"
            );
        }

        var conform = new BodyNormalizer();
        var node = conform.Object(body, kind);
        if (conform.Unknown.Count > 0 && options.Validation == FieldValidation.Strict)
        {
            throw ApiException.BadRequest(
                $"{kind.Kind} in version \"{kind.Version}\" cannot be handled as a {kind.Kind}: strict decoding error: "
                    + $"{string.Join(", ", conform.Unknown.Select(field => $"unknown field \"{field}\""))}"
            );
        }

        if (kind.Namespaced && node.Text("metadata", "namespace") is { Length: > 0 } specified && specified != ns)
        {
            throw ApiException.BadRequest("the namespace of the provided object does not match the namespace sent on the request");
        }

        return (node, options.Validation == FieldValidation.Warn ? [.. conform.Unknown.Select(field => $"unknown field \"{field}\"")] : []);
    }

    /// <exception cref="ApiException">400 if the object's name differs from the name in the path.</exception>
    public static void CheckName(JsonObject node, string name)
    {
        if (node.Text("metadata", "name") is { Length: > 0 } specified && specified != name)
        {
            throw ApiException.BadRequest($"the name of the object ({specified}) does not match the name on the URL ({name})");
        }
    }

    /// <summary>
    /// Rejects escaped surrogate pairs. Kubernetes parses an apply patch as YAML, which does not allow these JSON escapes.
    /// </summary>
    /// <exception cref="ApiException">400 if the body contains an escaped surrogate.</exception>
    public static void CheckYaml(byte[] body)
    {
        if (EscapedSurrogate().IsMatch(Encoding.UTF8.GetString(body)))
        {
            throw ApiException.BadRequest(
                "error decoding YAML: error converting YAML to JSON: yaml: found invalid Unicode character escape code"
            );
        }
    }

    [GeneratedRegex(@"(?<!\\)(?:\\\\)*\\u[dD][89a-fA-F]")]
    private static partial Regex EscapedSurrogate();
}
