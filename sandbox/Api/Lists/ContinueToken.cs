using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api.Lists;

/// <summary>The position of the next page in a list, encoded as in Kubernetes. Clients treat the token as opaque.</summary>
/// <param name="Revision">
/// The revision that all pages are read at. <see cref="Latest"/> selects the current revision, and is used after the original revision has
/// been compacted.
/// </param>
/// <param name="After">The key of the last object on the previous page.</param>
internal readonly record struct ContinueToken(long Revision, (string Namespace, string Name) After)
{
    public const long Latest = -1;
    private const string Version = "meta.k8s.io/v1";

    public override string ToString() =>
        Base64Url.EncodeToString(
            Json.Bytes(
                new JsonObject
                {
                    ["v"] = Version,
                    ["rv"] = Revision,
                    ["start"] = $"{After.Namespace}/{After.Name}",
                }
            )
        );

    /// <exception cref="ApiException">400 if the token is malformed.</exception>
    public static ContinueToken Parse(string text)
    {
        if (
            TryRead(text, out var node)
            && node.Text("v") == Version
            && node.Number("rv") is >= Latest and var revision
            && node.Text("start")?.Split('/') is [var @namespace, var name]
        )
        {
            return new(revision, (@namespace, name));
        }

        throw ApiException.BadRequest("continue key is not valid: it was not given by this server");
    }

    private static bool TryRead(string text, [NotNullWhen(true)] out JsonNode? node)
    {
        try
        {
            node = JsonNode.Parse(Base64Url.DecodeFromChars(text));
        }
        catch (Exception error) when (error is FormatException or JsonException)
        {
            node = null;
        }

        return node is not null;
    }
}
