using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api.Definitions;

namespace GitOpsOperator.Sandbox.Api.Access;

/// <summary>
/// Implements <c>SelfSubjectAccessReview</c> and <c>SubjectAccessReview</c>, which check a permission without using it. Reviews are not
/// stored.
/// </summary>
internal sealed class AccessReview(Store store, ServedKinds kinds)
{
    private const string Path = "/apis/authorization.k8s.io/v1/";

    public static bool IsOne(string? path) => path is $"{Path}selfsubjectaccessreviews" or $"{Path}subjectaccessreviews";

    /// <param name="requester">The service account that sent the review, or null for the administrator.</param>
    /// <returns>The review with its status filled in.</returns>
    /// <exception cref="ApiException">A service account sent a <c>SubjectAccessReview</c>. It may review only its own access.</exception>
    public JsonObject Evaluate(string path, JsonObject review, ServiceAccountName? requester)
    {
        var spec = review["spec"]?["resourceAttributes"] ?? throw ApiException.BadRequest("spec.resourceAttributes is missing");
        var subject = requester;
        if (path == $"{Path}subjectaccessreviews")
        {
            subject = requester is { } account
                ? throw ApiException.Forbidden(account.ToString(), "create", "authorization.k8s.io", "subjectaccessreviews", "", "")
                : ServiceAccountName.OfUser(review["spec"]!["user"]?.ToString() ?? "")
                    ?? throw ApiException.NotImplemented("access reviews for users other than service accounts");
        }

        var allowing = subject is { } named ? BoundRules.Of(store, named).FirstOrDefault(rule => rule.Allows(Request(spec))) : null;
        review["status"] = new JsonObject
        {
            ["allowed"] = subject is null || allowing is not null,
            ["reason"] = allowing is null ? "" : $"RBAC: allowed by {allowing.Role}",
        };
        return review;
    }

    /// <summary>Builds the request to check. Unknown kinds are accepted, because a role can refer to any resource.</summary>
    private AccessRequest Request(JsonNode spec)
    {
        string Text(string name) => spec[name]?.ToString() ?? "";
        var group = Text("group");
        var plural = Text("resource");
        var kind = kinds.All.FirstOrDefault(candidate => candidate.Group == group && candidate.Plural == plural)
            ?? Kinds.Pod with
            {
                Group = group,
                Plural = plural,
            };
        return new(
            Text("verb"),
            kind,
            Text("subresource") is { Length: > 0 } part ? $"{plural}/{part}" : plural,
            Text("namespace"),
            Text("name")
        );
    }
}
