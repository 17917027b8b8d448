using System.Security.Cryptography;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.TestKit.GitHub;

/// <summary>Builds HTTP responses with GitHub's pagination links and ETags.</summary>
internal static class GitHubResponses
{
    public static FakeGitHubResponse NotFound { get; } =
        new(404, """{"message":"Not Found","documentation_url":"https://docs.github.com/rest","status":"404"}""", []);

    public static FakeGitHubResponse Page(Uri api, HttpRequest request, List<JsonObject> all)
    {
        var size = int.TryParse(request.Query["per_page"], out var specified) ? specified : 30;
        var page = int.TryParse(request.Query["page"], out var at) ? at : 1;
        var last = Math.Max(1, (all.Count + size - 1) / size);
        var response = Json(200, new JsonArray([.. all.Skip((page - 1) * size).Take(size).Select(item => item.DeepClone())]));
        var links = new List<string>();
        if (page < last)
        {
            links.Add(
                $"<{api}repositories/1"
                    + $"{request.Path.Value![request.Path.Value!.IndexOf("clusters", StringComparison.Ordinal)..]["clusters".Length..]}"
                    + $"?per_page={size}&page={page + 1}>; rel=\"next\""
            );
            links.Add($"<{api}repositories/1/x?per_page={size}&page={last}>; rel=\"last\"");
        }

        return links.Count == 0 ? response : response with { Headers = new() { ["Link"] = string.Join(", ", links) } };
    }

    public static FakeGitHubResponse Json(int status, JsonNode body) => new(status, body.ToJsonString(), []);

    public static FakeGitHubResponse Tagged(HttpRequest request, FakeGitHubResponse response)
    {
        if (request.Method != "GET" || response.Status != 200)
        {
            return response;
        }

        var tag = $"W/\"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(response.Body)))[..32]}\"";
        return request.Headers.IfNoneMatch == tag
            ? new(304, "", new() { ["ETag"] = tag })
            : response with
            {
                Headers = new(response.Headers) { ["ETag"] = tag },
            };
    }
}
