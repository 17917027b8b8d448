using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.TestKit.GitHub;

/// <summary>Validates requests and responses against the matching operation in an OpenAPI description.</summary>
public sealed class OpenApiDescription(JsonElement root)
{
    private readonly SchemaCheck _schemas = new(root);

    public JsonElement Example(string name) =>
        root.GetProperty("components").GetProperty("examples").GetProperty(name).GetProperty("value");

    /// <summary>Returns the operation that matches a request, or null if no operation matches.</summary>
    public Operation? Find(string method, string path) => Operation.Find(root, method, path);

    public List<string> RequestFaults(Operation operation, IQueryCollection query, string body)
    {
        var faults = new List<string>();
        var parameters = operation.Description.TryGetProperty("parameters", out var described)
            ? described.EnumerateArray().Select(_schemas.Resolve).ToArray()
            : [];
        foreach (var provided in query)
        {
            var parameter = parameters.FirstOrDefault(parameter =>
                parameter.GetProperty("in").GetString() == "query" && parameter.GetProperty("name").GetString() == provided.Key
            );
            if (parameter.ValueKind == JsonValueKind.Undefined)
            {
                faults.Add($"{operation.Path} takes no query parameter '{provided.Key}'");
            }
            else
            {
                CheckText(parameter, provided.Value.ToString(), faults);
            }
        }

        foreach (var (name, value) in operation.PathValues)
        {
            var parameter = parameters.First(parameter =>
                parameter.GetProperty("in").GetString() == "path" && parameter.GetProperty("name").GetString() == name
            );
            CheckText(parameter, value, faults);
        }

        if (
            operation.Description.TryGetProperty("requestBody", out var desired)
            && (body.Length > 0 || (desired.TryGetProperty("required", out var required) && required.GetBoolean()))
        )
        {
            using var document = JsonDocument.Parse(body.Length > 0 ? body : "null");
            var schema = _schemas.Resolve(desired).GetProperty("content").GetProperty("application/json").GetProperty("schema");
            _schemas.Check(schema, document.RootElement, "request", faults);
            foreach (
                var property in document
                    .RootElement.EnumerateObject()
                    .Where(property => !schema.GetProperty("properties").TryGetProperty(property.Name, out _))
            )
            {
                faults.Add($"{operation.Path} takes no '{property.Name}' in its body");
            }
        }
        else if (body.Length > 0)
        {
            faults.Add($"{operation.Path} takes no body");
        }

        return faults;
    }

    /// <summary>
    /// Validates a response. If the operation does not list an error status, the body is validated against the shared <c>basic-error</c>
    /// schema.
    /// </summary>
    public List<string> ResponseFaults(Operation operation, int status, string body)
    {
        var faults = new List<string>();
        if (operation.Description.GetProperty("responses").TryGetProperty(status.ToString(CultureInfo.InvariantCulture), out var response))
        {
            if (_schemas.Resolve(response).TryGetProperty("content", out var content))
            {
                Check(content.GetProperty("application/json").GetProperty("schema"));
            }
            else if (body.Length > 0)
            {
                faults.Add($"{operation.Path} answers {status} without a body");
            }
        }
        else if (status >= 400)
        {
            Check(root.GetProperty("components").GetProperty("schemas").GetProperty("basic-error"));
        }
        else if (status is not (>= 300 and < 400))
        {
            faults.Add($"{operation.Path} never answers {status}");
        }

        return faults;

        void Check(JsonElement schema)
        {
            using var document = JsonDocument.Parse(body);
            _schemas.Check(schema, document.RootElement, "response", faults);
        }
    }

    private void CheckText(JsonElement parameter, string value, List<string> faults)
    {
        var schema = _schemas.Resolve(parameter.GetProperty("schema"));
        var isText = !schema.TryGetProperty("type", out var type) || type.GetString() == "string";
        using var document = JsonDocument.Parse(isText ? JsonSerializer.Serialize(value) : value);
        _schemas.Check(schema, document.RootElement, parameter.GetProperty("name").GetString()!, faults);
    }
}

/// <param name="PathValues">The values of the path parameters, keyed by name.</param>
public sealed record Operation(string Path, JsonElement Description, IReadOnlyDictionary<string, string> PathValues)
{
    /// <summary>Returns the operation that matches a request, or null if no operation matches.</summary>
    public static Operation? Find(JsonElement root, string method, string path)
    {
        var provided = path.Trim('/').Split('/');
        var templates = root.GetProperty("paths")
            .EnumerateObject()
            .Select(entry => (Entry: entry, Parts: entry.Name.Trim('/').Split('/')))
            .OrderByDescending(entry => entry.Parts.Length == provided.Length);
        foreach (var (entry, template) in templates)
        {
            // Only a trailing {ref} parameter can contain slashes. Templates with an exact segment count take precedence.
            var segments =
                template[^1] == "{ref}" && provided.Length > template.Length
                    ? [.. provided[..(template.Length - 1)], string.Join('/', provided[(template.Length - 1)..])]
                    : provided;
            if (
                template.Length == segments.Length
                && template.Zip(segments).All(pair => pair.First == pair.Second || pair.First.StartsWith('{'))
                && entry.Value.TryGetProperty(method.ToLowerInvariant(), out var operation)
            )
            {
                var values = template
                    .Zip(segments)
                    .Where(pair => pair.First.StartsWith('{'))
                    .ToDictionary(pair => pair.First.Trim('{', '}'), pair => Uri.UnescapeDataString(pair.Second));
                return new(entry.Name, operation, values);
            }
        }

        return null;
    }
}
