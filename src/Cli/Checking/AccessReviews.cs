using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Cli.Checking;

/// <summary>Queries the API server for the permissions that an account lacks.</summary>
/// <param name="account">The service account as <c>NAMESPACE/NAME</c>, or null for the current user.</param>
/// <param name="isImpersonated">
/// True to send the review while impersonating the account. Impersonation avoids the need for permission to review other users.
/// </param>
internal sealed class AccessReviews(IKubernetes client, string? account, bool isImpersonated = false)
{
    private const int BatchSize = 8;

    public string Subject => account is null ? "the current user" : $"the service account {account}";

    /// <summary>
    /// Returns true if the API server rejected the access review itself with 403 or 404. The permission under review was not evaluated in
    /// that case.
    /// </summary>
    public static bool IsReviewRejected(HttpOperationException error) =>
        error.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound;

    public CheckResult DescribeRejection(string check, HttpOperationException error) =>
        CheckResult.Warning(
            check,
            $"cannot check the permissions of {Subject}: the API server returned HTTP {(int)error.Response.StatusCode}",
            "Run the command as a user who can create access reviews, or compare the account's roles with deploy/rbac.yaml"
        );

    /// <returns>The denied permissions, in their original order.</returns>
    /// <exception cref="HttpOperationException">The API server rejected an access review.</exception>
    public async Task<List<RbacPermission>> FindDeniedAsync(IEnumerable<RbacPermission> permissions, CancellationToken cancellationToken)
    {
        var denied = new List<RbacPermission>();
        foreach (var batch in permissions.Distinct().Chunk(BatchSize))
        {
            var isAllowed = await Task.WhenAll(batch.Select(permission => IsAllowedAsync(permission, cancellationToken)));
            denied.AddRange(batch.Where((_, index) => !isAllowed[index]));
        }

        return denied;
    }

    /// <returns>
    /// The reason why the user is not allowed to list Secrets. Null if the user can list Secrets in all watched namespaces, or if the API
    /// server rejects the access review.
    /// </returns>
    public async Task<string?> FindDeniedSecretsAsync(IEnumerable<string> namespaces, CancellationToken cancellationToken)
    {
        var listSecrets = new RbacPermission("", "secrets", "list", Name: null);
        var permissions = namespaces.DefaultIfEmpty().Select(name => listSecrets with { Namespace = name });
        try
        {
            if (await FindDeniedAsync(permissions, cancellationToken) is not [var denied, ..])
            {
                return null;
            }

            var deniedScope = denied.Namespace is null ? "all namespaces" : $"namespace {denied.Namespace}";
            return $"the current user cannot list Secrets in {deniedScope}. "
                + "Grant the permissions listed in deploy/plan/secrets.yaml, or run the command inside the Kubernetes cluster";
        }
        catch (HttpOperationException exception) when (IsReviewRejected(exception))
        {
            return null;
        }
    }

    /// <summary>Formats the permissions for one resource, such as <c>create, get secrets</c>.</summary>
    public static string Format(IEnumerable<RbacPermission> permissions, string resource) =>
        $"{string.Join(", ", permissions.Select(permission => permission.Verb).Distinct().Order(StringComparer.Ordinal))} {resource}";

    private async Task<bool> IsAllowedAsync(RbacPermission permission, CancellationToken cancellationToken)
    {
        var attributes = new V1ResourceAttributes
        {
            Group = permission.Group,
            Resource = permission.Resource.Split('/')[0],
            Subresource = permission.Resource.Split('/') is [_, var subresource] ? subresource : null,
            Verb = permission.Verb,
            Name = permission.Name,
            NamespaceProperty = permission.Namespace,
        };
        var user = $"system:serviceaccount:{account?.Replace('/', ':')}";
        if (account is null || isImpersonated)
        {
            using var response = await client.AuthorizationV1.CreateSelfSubjectAccessReviewWithHttpMessagesAsync(
                new V1SelfSubjectAccessReview { Spec = new() { ResourceAttributes = attributes } },
                customHeaders: account is null ? null : new Dictionary<string, IReadOnlyList<string>> { ["Impersonate-User"] = [user] },
                cancellationToken: cancellationToken
            );
            return response.Body.Status.Allowed;
        }

        var review = new V1SubjectAccessReview
        {
            Spec = new()
            {
                ResourceAttributes = attributes,
                User = user,
                Groups = ["system:serviceaccounts", $"system:serviceaccounts:{account.Split('/')[0]}", "system:authenticated"],
            },
        };
        return (await client.AuthorizationV1.CreateSubjectAccessReviewAsync(review, cancellationToken: cancellationToken)).Status.Allowed;
    }
}
