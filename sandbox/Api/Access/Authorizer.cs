using System.Collections.Concurrent;
using GitOpsOperator.Sandbox.Api.Definitions;
using GitOpsOperator.Sandbox.Api.Http;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Api.Access;

/// <summary>
/// Checks a service account's requests against its roles, and records which rules were used. Requests with the administrator's token skip
/// these checks.
/// </summary>
internal sealed class Authorizer(Store store, ServedKinds kinds)
{
    private readonly ConcurrentDictionary<AccessRule, bool> _used = [];

    /// <returns>The authorized request, or null for a discovery request.</returns>
    /// <exception cref="ApiException">403 if no rule allows the request. 404 or 501 if the resource is unknown.</exception>
    public AccessRequest? Demand(ServiceAccountName account, HttpRequest http)
    {
        if (http.Path.Value?.Split('/') is not (["", "api", _, _, ..] or ["", "apis", _, _, _, ..]))
        {
            // Every authenticated client may use the discovery and version endpoints.
            return null;
        }

        var request = ApiRequest.Parse(http, kinds);
        var access = AccessRequest.Of(request);
        Demand(account, access);
        if (
            access.Verb == "patch"
            && Bodies.MediaType(http) == "application/apply-patch+yaml"
            && store.Get(request.Kind, request.NamespaceOrNone, access.Name) is null
        )
        {
            // As in Kubernetes, a server-side apply that creates an object also requires the create permission.
            Demand(account, access with { Verb = "create" });
        }
        else if (access is { Verb: "get", Resource: "pods/exec" or "pods/portforward" })
        {
            // A WebSocket starts with a GET request. Since Kubernetes 1.35, these subresources require both get and create.
            Demand(account, access with { Verb = "create" });
        }

        return access;
    }

    /// <summary>Returns the account's permissions that no request has used.</summary>
    public IReadOnlyList<string> Unused(ServiceAccountName account) =>
        [
            .. BoundRules
                .Of(store, account)
                .Distinct()
                .Where(rule => !_used.ContainsKey(rule))
                .Select(rule => rule.ToString())
                .Order(StringComparer.Ordinal),
        ];

    /// <exception cref="ApiException">403 if no rule allows the request.</exception>
    public void Demand(ServiceAccountName account, AccessRequest request)
    {
        var allowing = BoundRules.Of(store, account).FirstOrDefault(rule => rule.Allows(request))
            ?? throw ApiException.Forbidden(
                account.ToString(),
                request.Verb,
                request.Group,
                request.Resource,
                request.Namespace,
                request.Name
            );
        _used[allowing] = true;
    }
}
