using System.Net;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace GitOpsOperator.Operator.Commands.Checking;

/// <summary>Queries the API server for the permissions that an account lacks.</summary>
/// <param name="account">The service account as <c>NAMESPACE/NAME</c>, or null for the current user.</param>
/// <param name="isImpersonated">
/// True to send the review while impersonating the account. Impersonation avoids the need for permission to review other users.
/// </param>
internal sealed class AccessReviews(IKubernetes client, string? account, bool isImpersonated = false)
{
    private const int AtOnce = 8;

    public string Who => account is null ? "the current user" : $"the service account {account}";

    /// <summary>
    /// Returns true if the API server rejected the access review itself with 403 or 404. The permission under review was not evaluated in
    /// that case.
    /// </summary>
    public static bool IsUnanswered(HttpOperationException error) =>
        error.Response.StatusCode is HttpStatusCode.Forbidden or HttpStatusCode.NotFound;

    public CheckResult Unanswered(string check, HttpOperationException error) =>
        CheckResult.Warning(
            check,
            $"cannot check the permissions of {Who}: the API server returned HTTP {(int)error.Response.StatusCode}",
            "Run the command as a user who can create access reviews, or compare the account's roles with deploy/rbac.yaml"
        );

    /// <returns>The denied permissions, in their original order.</returns>
    /// <exception cref="HttpOperationException">The API server rejected an access review.</exception>
    public async Task<List<RbacPermission>> FindDeniedAsync(IEnumerable<RbacPermission> rights, CancellationToken cancellationToken)
    {
        var asked = rights.Distinct().ToList();
        var isAllowed = new bool[asked.Count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(
            0,
            asked.Count,
            options,
            async (index, token) => isAllowed[index] = await IsAllowedAsync(asked[index], token)
        );
        return [.. asked.Where((_, index) => !isAllowed[index])];
    }

    /// <summary>Formats the permissions for one resource, such as <c>create, get secrets</c>.</summary>
    public static string Format(IEnumerable<RbacPermission> rights, string resource) =>
        $"{string.Join(", ", rights.Select(right => right.Verb).Distinct().Order(StringComparer.Ordinal))} {resource}";

    private async Task<bool> IsAllowedAsync(RbacPermission right, CancellationToken cancellationToken)
    {
        var attributes = new V1ResourceAttributes
        {
            Group = right.Group,
            Resource = right.Resource.Split('/')[0],
            Subresource = right.Resource.Split('/') is [_, var part] ? part : null,
            Verb = right.Verb,
            Name = right.Name,
            NamespaceProperty = right.Namespace,
        };
        if (account?.Split('/') is not [var @namespace, var name])
        {
            return await ReviewOwnAccessAsync(attributes, headers: null, cancellationToken);
        }

        var user = $"system:serviceaccount:{@namespace}:{name}";
        if (isImpersonated)
        {
            return await ReviewOwnAccessAsync(attributes, new() { ["Impersonate-User"] = [user] }, cancellationToken);
        }

        var review = new V1SubjectAccessReview
        {
            Spec = new()
            {
                ResourceAttributes = attributes,
                User = user,
                Groups = ["system:serviceaccounts", $"system:serviceaccounts:{@namespace}", "system:authenticated"],
            },
        };
        return (await client.AuthorizationV1.CreateSubjectAccessReviewAsync(review, cancellationToken: cancellationToken)).Status.Allowed;
    }

    private async Task<bool> ReviewOwnAccessAsync(
        V1ResourceAttributes attributes,
        Dictionary<string, IReadOnlyList<string>>? headers,
        CancellationToken cancellationToken
    )
    {
        using var answer = await client.AuthorizationV1.CreateSelfSubjectAccessReviewWithHttpMessagesAsync(
            new V1SelfSubjectAccessReview { Spec = new() { ResourceAttributes = attributes } },
            customHeaders: headers,
            cancellationToken: cancellationToken
        );
        return answer.Body.Status.Allowed;
    }
}
