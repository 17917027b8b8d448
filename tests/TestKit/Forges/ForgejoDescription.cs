using GitOpsOperator.TestKit.GitHub;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>
/// Forgejo's API specification (Swagger 2.0). Every Forgejo and Gitea server publishes its specification at <c>/swagger.v1.json</c>.
/// </summary>
public sealed class ForgejoDescription(JsonElement root)
{
    public const string Skipped =
        "Forgejo's description of its API is not here: save the swagger.v1.json of any server as .cache/forgejo-api/swagger.v1.json, or "
        + "name a copy in GITOPS_FORGEJO_SWAGGER";

    private static readonly Lazy<ForgejoDescription?> Loaded = new(() =>
        File.Exists(Path) ? new(JsonDocument.Parse(File.ReadAllBytes(Path)).RootElement) : null
    );

    private readonly SchemaCheck _schemas = new(root);

    /// <summary>The specification, or null if the file is not available.</summary>
    public static ForgejoDescription? Value => Loaded.Value;

    private static string Path
    {
        get
        {
            if (Environment.GetEnvironmentVariable("GITOPS_FORGEJO_SWAGGER") is { Length: > 0 } named)
            {
                return named;
            }

            return
                CaseFolder.Find("forges", "FORGES_DIR") is { } folder
                && System.IO.Path.Combine(folder, "forgejo-v1.swagger.json") is var beside
                && File.Exists(beside)
                ? beside
                : System.IO.Path.Combine(Checkout.Root, ".cache", "forgejo-api", "swagger.v1.json");
        }
    }

    /// <summary>Returns the ways in which a request or its response violates the specification.</summary>
    public List<string> Faults(HttpRequest request, string path, JsonObject body, FakeGitHubResponse actual)
    {
        var faults = new List<string>();
        if (Operation.Find(root, request.Method, path) is not { } operation)
        {
            return ["is not described"];
        }

        var parameters = operation.Description.TryGetProperty("parameters", out var described) ? described.EnumerateArray().ToArray() : [];
        foreach (var provided in request.Query)
        {
            var parameter = Array.Find(parameters, parameter => In(parameter) == "query" && GetName(parameter) == provided.Key);
            if (parameter.ValueKind == JsonValueKind.Undefined)
            {
                faults.Add($"takes no query parameter '{provided.Key}'");
            }
            else if (
                parameter.TryGetProperty("enum", out var allowed)
                && !allowed.EnumerateArray().Any(value => value.GetString() == provided.Value)
            )
            {
                faults.Add($"{provided.Key} is '{provided.Value}', which is none of {allowed}");
            }
        }

        if (body.Count > 0)
        {
            var schema = _schemas.Resolve(Array.Find(parameters, parameter => In(parameter) == "body").GetProperty("schema"));
            Check(schema, body, "request", faults);
            faults.AddRange(
                body.Where(field => !schema.GetProperty("properties").TryGetProperty(field.Key, out _))
                    .Select(field => $"takes no '{field.Key}' in its body")
            );
        }

        if (!operation.Description.GetProperty("responses").TryGetProperty($"{actual.Status}", out var response))
        {
            faults.Add($"never answers {actual.Status}");
        }
        else if (_schemas.Resolve(response).TryGetProperty("schema", out var schema))
        {
            Check(schema, JsonNode.Parse(actual.Body)!, "response", faults);
        }

        return faults;
    }

    private static string? In(JsonElement parameter) => parameter.GetProperty("in").GetString();

    private static string? GetName(JsonElement parameter) => parameter.GetProperty("name").GetString();

    /// <summary>
    /// Validates a value without its null fields. Go servers write null for unset fields, but Swagger 2.0 cannot declare a field as
    /// nullable.
    /// </summary>
    private void Check(JsonElement schema, JsonNode value, string where, List<string> faults)
    {
        using var document = JsonDocument.Parse(WithoutNulls(value.DeepClone())!.ToJsonString());
        _schemas.Check(schema, document.RootElement, where, faults);
    }

    private static JsonNode? WithoutNulls(JsonNode? node)
    {
        if (node is JsonObject fields)
        {
            foreach (var (name, value) in fields.ToArray())
            {
                if (WithoutNulls(value) is null)
                {
                    fields.Remove(name);
                }
            }
        }
        else if (node is JsonArray items)
        {
            foreach (var item in items)
            {
                WithoutNulls(item);
            }
        }

        return node;
    }
}
