namespace GitOpsOperator.Operator.Outputs.Metrics;

/// <summary>Classifies an API server request by its RBAC verb and resource. Object names are omitted to limit metric cardinality.</summary>
internal static class KubernetesCall
{
    public static (string Verb, string Resource) Classify(string method, Uri? uri)
    {
        var resourcePath = GetResourcePath(uri);
        var isCollection = resourcePath.Length <= 1;
        var verb = method switch
        {
            "GET" when isCollection && IsWatch(uri!) => "watch",
            "GET" when isCollection => "list",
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

    /// <summary>Returns the segments after the API version and the namespace: resource, object name and subresource.</summary>
    private static string[] GetResourcePath(Uri? uri)
    {
        var segments = (uri?.AbsolutePath ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries);
        var segmentsAfterVersion = segments switch
        {
            ["api", _, .. var tail] => tail,
            ["apis", _, _, .. var tail] => tail,
            _ => [],
        };
        var isNamespaced = segmentsAfterVersion is ["namespaces", _, _, ..];
        return isNamespaced ? segmentsAfterVersion[2..] : segmentsAfterVersion;
    }

    private static bool IsWatch(Uri uri) => uri.Query.Contains("watch=true", StringComparison.OrdinalIgnoreCase);
}
