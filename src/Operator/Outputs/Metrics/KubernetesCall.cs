namespace GitOpsOperator.Operator.Outputs.Metrics;

/// <summary>Classifies an API server request by its RBAC verb and resource. Object names are omitted to limit metric cardinality.</summary>
internal static class KubernetesCall
{
    public static (string Verb, string Resource) Classify(string method, Uri? uri)
    {
        var segments = (uri?.AbsolutePath ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries);
        var resourcePath = segments switch
        {
            ["api", _, .. var tail] => tail,
            ["apis", _, _, .. var tail] => tail,
            _ => [],
        };
        if (resourcePath is ["namespaces", _, _, ..])
        {
            resourcePath = resourcePath[2..];
        }

        var hasName = resourcePath.Length > 1;
        var verb = method switch
        {
            "GET" when !hasName => uri!.Query.Contains("watch=true", StringComparison.OrdinalIgnoreCase) ? "watch" : "list",
            "GET" => "get",
            "POST" => "create",
            "PUT" => "update",
            "PATCH" => "patch",
            "DELETE" => "delete",
            _ => "other",
        };
        return resourcePath switch
        {
            [] => (verb, "other"),
            [var resource, _, var subresource, ..] => (verb, $"{resource}/{subresource}"),
            [var resource, ..] => (verb, resource),
        };
    }
}
