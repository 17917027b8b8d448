using GitOpsOperator.Sandbox.Api.Http;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Api.Access;

/// <summary>The attributes of a request that RBAC rules are matched against.</summary>
/// <param name="Resource">The resource, including any subresource, such as <c>pods/eviction</c>.</param>
/// <param name="Namespace">The namespace, or empty if the request spans all namespaces or the resource is cluster-scoped.</param>
/// <param name="Name">
/// The object's name. It is empty for a create request, and for a list or watch that does not select an object by name.
/// </param>
internal sealed record AccessRequest(string Verb, ResourceKind Kind, string Resource, string Namespace, string Name)
{
    public string Group => Kind.Group;

    public static AccessRequest Of(ApiRequest request)
    {
        var resource = request.Subresource.Length > 0 ? $"{request.Kind.Plural}/{request.Subresource}" : request.Kind.Plural;
        var verb = request.Http.Method switch
        {
            "GET" when request.IsWatch => "watch",
            "GET" => request.IsCollection ? "list" : "get",
            "POST" => "create",
            "PUT" => "update",
            "PATCH" => "patch",
            "DELETE" => request.IsCollection ? "deletecollection" : "delete",
            var method => HttpMethods.IsHead(method) ? "get" : "unknown",
        };
        return new(
            verb,
            request.Kind,
            resource,
            request.NamespaceOrNone,
            request.Name ?? (verb is "list" or "watch" ? request.Selection.Fields.Name : null) ?? ""
        );
    }
}
