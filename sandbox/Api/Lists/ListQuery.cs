using System.Globalization;
using GitOpsOperator.Sandbox.Api.Http;

namespace GitOpsOperator.Sandbox.Api.Lists;

/// <summary>The parameters of a list request.</summary>
/// <param name="Limit">The maximum number of objects in a page, or null for no limit.</param>
/// <param name="Exact">
/// Whether the list must be read at exactly <paramref name="ResourceVersion"/>. If false, a later revision is allowed.
/// </param>
internal sealed record ListQuery(
    ResourceKind Kind,
    string? Namespace,
    Selection Selection,
    int? Limit,
    ContinueToken? Continue,
    long? ResourceVersion,
    bool Exact
)
{
    /// <exception cref="ApiException">400 or 422 if the parameters are invalid or conflict with each other.</exception>
    public static ListQuery Of(ApiRequest request)
    {
        var limit = ParseLimit(request);
        var token = request.Query("continue");
        var version = request.ResourceVersion;
        var match = ParseMatch(request, version, token);
        if (token is { Length: > 0 } && version > 0)
        {
            throw ApiException.BadRequest("specifying resource version is not allowed when using continue");
        }

        // Resource version 0 means "any version". Kubernetes serves such requests from its cache, which does not support pagination.
        var unpaged = version is 0 && token is not { Length: > 0 };
        return new(
            request.Kind,
            request.Namespace,
            request.Selection,
            unpaged ? null : limit,
            token is { Length: > 0 } ? ContinueToken.Parse(token) : null,
            version,
            match == "Exact" || (match is null && limit is not null && version > 0)
        );
    }

    private static int? ParseLimit(ApiRequest request) =>
        request.Query("limit") switch
        {
            null or "" => null,
            var text when long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var limit) => limit > 0
                ? (int)Math.Min(limit, int.MaxValue)
                : null,
            var text => throw ApiException.BadRequest($"limit=\"{text}\" is not a number"),
        };

    private static string? ParseMatch(ApiRequest request, long? version, string? token) =>
        request.Query("resourceVersionMatch") switch
        {
            null or "" => null,
            _ when token is { Length: > 0 } => throw Forbidden("when continue is provided"),
            _ when version is null => throw Forbidden("unless resourceVersion is provided"),
            "Exact" when version is 0 => throw Forbidden("to be Exact for resourceVersion \"0\""),
            ("Exact" or "NotOlderThan") and var match => match,
            var other => throw ApiException.InvalidOptions(
                $"resourceVersionMatch: Unsupported value: \"{other}\": supported values: \"Exact\", \"NotOlderThan\""
            ),
        };

    private static ApiException Forbidden(string reason) =>
        ApiException.InvalidOptions($"resourceVersionMatch: Forbidden: resourceVersionMatch is forbidden {reason}");
}
