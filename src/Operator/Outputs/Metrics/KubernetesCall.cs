namespace GitOpsOperator.Operator.Outputs.Metrics;

/// <summary>Classifies an API server request by its RBAC verb and resource. Object names are omitted to limit metric cardinality.</summary>
internal static class KubernetesCall
{
    public static (string Verb, string Resource) Classify(string method, Uri? uri)
    {
        var parts = (uri?.AbsolutePath ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries);
        var rest = parts switch
        {
            ["api", _, .. var r] => r,
            ["apis", _, _, .. var r] => r,
            _ => [],
        };
        if (rest is ["namespaces", _, _, ..])
        {
            rest = rest[2..];
        }

        var named = rest.Length > 1;
        var verb = method switch
        {
            "GET" when !named => uri!.Query.Contains("watch=true", StringComparison.OrdinalIgnoreCase) ? "watch" : "list",
            "GET" => "get",
            "POST" => "create",
            "PUT" => "update",
            "PATCH" => "patch",
            "DELETE" => "delete",
            _ => "other",
        };
        return rest switch
        {
            [] => (verb, "other"),
            [var resource, _, var subresource, ..] => (verb, $"{resource}/{subresource}"),
            [var resource, ..] => (verb, resource),
        };
    }
}
