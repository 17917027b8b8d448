using System.Globalization;
using GitOpsOperator.Sandbox.Api.Definitions;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Api.Http;

/// <summary>The parsed path and query of a request: kind, namespace, name, subresource and options.</summary>
internal sealed record ApiRequest(ResourceKind Kind, string? Namespace, string? Name, string Subresource, HttpRequest Http)
{
    public string NamespaceOrNone => Namespace ?? "";

    public bool IsWatch => Query("watch") is "true" or "1";

    public bool IsCollection => Name is null;

    public string? Query(string name) => Http.Query.TryGetValue(name, out var values) ? values.ToString() : null;

    public Selection Selection => new(LabelSelector.Parse(Query("labelSelector")), FieldSelector.Parse(Kind, Query("fieldSelector")));

    /// <summary>The resourceVersion query parameter, or null if it is absent.</summary>
    public long? ResourceVersion
    {
        get
        {
            if (Query("resourceVersion") is { Length: > 0 } text)
            {
                return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var version)
                    ? version
                    : throw ApiException.BadRequest($"Invalid value: \"{text}\": resourceVersion is not a number");
            }

            return null;
        }
    }

    public WriteOptions WriteOptions(string subresource = "") =>
        new(
            Query("fieldManager") is { Length: > 0 } manager ? manager : UserAgentName(),
            subresource,
            IsDryRun(Query("dryRun")),
            Query("force") is "true" or "1",
            Query("fieldValidation") switch
            {
                null or "" or "Warn" => FieldValidation.Warn,
                "Ignore" => FieldValidation.Ignore,
                "Strict" => FieldValidation.Strict,
                var other => throw ApiException.InvalidOptions(
                    $"fieldValidation: Unsupported value: \"{other}\": supported values: \"Ignore\", \"Strict\", \"Warn\""
                ),
            }
        );

    public static bool IsDryRun(string? value) =>
        value switch
        {
            null or "" => false,
            "All" => true,
            _ => throw ApiException.InvalidOptions($"dryRun: Unsupported value: \"{value}\": supported values: \"All\""),
        };

    /// <exception cref="ApiException">404 if the path does not exist. 501 for a Kubernetes kind that the sandbox lacks.</exception>
    public static ApiRequest Parse(HttpRequest http, ServedKinds kinds)
    {
        var parts = (http.Path.Value ?? "").Split('/', StringSplitOptions.RemoveEmptyEntries);
        var (group, version, rest) = parts switch
        {
            ["api", var v, .. var r] => ("", v, r),
            ["apis", var g, var v, .. var r] => (g, v, r),
            _ => throw ApiException.NoSuchPath(),
        };
        if (rest.Length == 0)
        {
            throw ApiException.NoSuchPath();
        }

        // /namespaces/NAME and its subresources refer to the Namespace object. Other paths below it refer to objects in that namespace.
        string? ns = null;
        if (rest is ["namespaces", var inside, var plural, ..] && plural is not ("status" or "finalize"))
        {
            ns = inside;
            rest = rest[2..];
        }

        var kind = kinds.Find(group, version, rest[0]) ?? throw Missing(http.Method, group, version, rest[0]);
        if (rest.Length > 3 || (ns is not null && !kind.Namespaced) || (ns is null && kind.Namespaced && rest.Length > 1))
        {
            throw ApiException.NoSuchPath();
        }

        return new ApiRequest(kind, ns, rest.Length > 1 ? rest[1] : null, rest.Length > 2 ? rest[2] : "", http);
    }

    /// <summary>
    /// Returns the error for an unknown kind: "not implemented" for a Kubernetes API group, or "not found" for a third-party group.
    /// </summary>
    private static ApiException Missing(string method, string group, string version, string plural)
    {
        if (group.Contains('.', StringComparison.Ordinal) && !group.EndsWith(".k8s.io", StringComparison.Ordinal))
        {
            return ApiException.NoSuchPath();
        }

        // "kubectl describe namespace" lists quotas and limit ranges, and skips them if the server returns 404.
        var description = $"kind {plural} of {(group.Length == 0 ? version : $"{group}/{version}")}";
        return method == "GET" && plural is ("resourcequotas" or "limitranges")
            ? ApiException.NotServed(description)
            : ApiException.NotImplemented(description);
    }

    private string UserAgentName()
    {
        var agent = Http.Headers.UserAgent.ToString();
        var end = agent.IndexOfAny(['/', ' ']);
        if (agent.Length == 0)
        {
            return "unknown";
        }

        return end > 0 ? agent[..end] : agent;
    }
}
