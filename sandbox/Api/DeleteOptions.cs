using System.Globalization;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api.Fields;
using k8s.Models;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>Specifies how deleting an object affects its dependents.</summary>
internal enum Propagation
{
    Background,
    Foreground,
    Orphan,
}

internal sealed record DeleteOptions(
    long? Grace = null,
    string? Uid = null,
    string? ResourceVersion = null,
    Propagation Propagation = Propagation.Background,
    bool DryRun = false
)
{
    /// <summary>A pseudo-kind for parsing the request body. Delete options have the format of an object but are never stored.</summary>
    private static readonly ResourceKind Written = new("", "v1", "DeleteOptions", "deleteoptions", Schema.Of<V1DeleteOptions>(), []);

    /// <summary>Parses the options from the request body, and falls back to the query parameters.</summary>
    /// <exception cref="ApiException">400 or 422 if the options are invalid.</exception>
    public static DeleteOptions From(JsonNode? requestBody, Func<string, string?> query)
    {
        var body = requestBody is null ? null : new BodyNormalizer().Object(requestBody, Written);
        var grace = body.Number("gracePeriodSeconds")
            ?? (
                long.TryParse(query("gracePeriodSeconds"), NumberStyles.Integer, CultureInfo.InvariantCulture, out var seconds)
                    ? seconds
                    : null
            );
        if (grace < 0)
        {
            throw ApiException.InvalidOptions($"gracePeriodSeconds is {grace}; it must be 0 or more");
        }

        var policy = body.Text("propagationPolicy") ?? query("propagationPolicy");
        var orphan = body.Flag("orphanDependents") || query("orphanDependents") == "true";
        return new DeleteOptions(
            grace,
            body.Text("preconditions", "uid"),
            body.Text("preconditions", "resourceVersion"),
            policy switch
            {
                "Foreground" => Propagation.Foreground,
                "Orphan" => Propagation.Orphan,
                "Background" => Propagation.Background,
                null => orphan ? Propagation.Orphan : Propagation.Background,
                _ => throw ApiException.InvalidOptions(
                    $"DeleteOptions.propagationPolicy: Unsupported value: \"{policy}\": supported values: \"Foreground\", "
                        + "\"Background\", \"Orphan\""
                ),
            },
            Http.ApiRequest.IsDryRun((body.At("dryRun") as JsonArray)?.FirstOrDefault()?.ToString() ?? query("dryRun"))
        );
    }
}
