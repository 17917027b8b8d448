using k8s.Autorest;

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

    public CheckResult CreateRejectionWarning(string checkName, HttpOperationException error) =>
        CheckResult.Warning(
            checkName,
            $"cannot check the permissions of {Subject}: the API server returned HTTP {(int)error.Response.StatusCode}",
            "Run the command as a user who can create access reviews, or compare the account's roles with deploy/rbac.yaml"
        );

    /// <returns>The denied permissions, in their original order.</returns>
    /// <exception cref="HttpOperationException">The API server rejected an access review.</exception>
    public async Task<List<RbacPermission>> ListDeniedPermissionsAsync(
        IEnumerable<RbacPermission> permissions,
        CancellationToken cancellationToken
    )
    {
        var deniedPermissions = new List<RbacPermission>();
        foreach (var batch in permissions.Distinct().Chunk(BatchSize))
        {
            var decisions = await Task.WhenAll(batch.Select(permission => IsAllowedAsync(permission, cancellationToken)));
            foreach (var (permission, isAllowed) in batch.Zip(decisions))
            {
                if (!isAllowed)
                {
                    deniedPermissions.Add(permission);
                }
            }
        }

        return deniedPermissions;
    }

    /// <returns>
    /// The reason why the user is not allowed to list Secrets. Null if the user can list Secrets in all watched namespaces, or if the API
    /// server rejects the access review.
    /// </returns>
    public async Task<string?> FindSecretAccessErrorAsync(IEnumerable<string> namespaces, CancellationToken cancellationToken) =>
        await FindListDenialAsync("secrets", namespaces, cancellationToken) is { } scope
            ? $"the current user cannot list Secrets in {scope}. "
                + "Grant the permissions listed in deploy/plan/secrets.yaml, or run the command inside the Kubernetes cluster"
            : null;

    /// <summary>Returns the first scope in which listing is denied, or null. No namespaces means all namespaces.</summary>
    public async Task<string?> FindListDenialAsync(string resource, IEnumerable<string> namespaces, CancellationToken cancellationToken)
    {
        var list = new RbacPermission(Group: "", resource, "list", Name: null);
        var permissions = namespaces.DefaultIfEmpty().Select(namespaceName => list with { Namespace = namespaceName });
        try
        {
            return await ListDeniedPermissionsAsync(permissions, cancellationToken) switch
            {
                [] => null,
                [{ Namespace: { } deniedNamespace }, ..] => $"namespace {deniedNamespace}",
                _ => "all namespaces",
            };
        }
        catch (HttpOperationException exception) when (IsReviewRejected(exception))
        {
            return null;
        }
    }

    /// <summary>Formats the permissions for one resource, such as <c>create, get secrets</c>.</summary>
    public static string FormatVerbsAndResource(IEnumerable<RbacPermission> permissions, string resource) =>
        $"{string.Join(", ", permissions.Select(permission => permission.Verb).Distinct().Order(StringComparer.Ordinal))} {resource}";

    private async Task<bool> IsAllowedAsync(RbacPermission permission, CancellationToken cancellationToken)
    {
        var attributes = ToResourceAttributes(permission);
        if (account is null)
        {
            return await IsCallerAllowedAsync(attributes, headers: null, cancellationToken);
        }

        if (isImpersonated)
        {
            var headers = new Dictionary<string, IReadOnlyList<string>> { ["Impersonate-User"] = [ToUserName(account)] };
            return await IsCallerAllowedAsync(attributes, headers, cancellationToken);
        }

        return await IsServiceAccountAllowedAsync(account, attributes, cancellationToken);
    }

    private static V1ResourceAttributes ToResourceAttributes(RbacPermission permission)
    {
        var resourceParts = permission.Resource.Split('/');
        return new()
        {
            Group = permission.Group,
            Resource = resourceParts[0],
            Subresource = resourceParts is [_, var subresource] ? subresource : null,
            Verb = permission.Verb,
            Name = permission.Name,
            NamespaceProperty = permission.Namespace,
        };
    }

    private static string ToUserName(string serviceAccount) => $"system:serviceaccount:{serviceAccount.Replace('/', ':')}";

    private async Task<bool> IsServiceAccountAllowedAsync(
        string serviceAccount,
        V1ResourceAttributes attributes,
        CancellationToken cancellationToken
    )
    {
        var accountNamespace = serviceAccount.Split('/')[0];
        var review = new V1SubjectAccessReview
        {
            Spec = new()
            {
                ResourceAttributes = attributes,
                User = ToUserName(serviceAccount),
                Groups = ["system:serviceaccounts", $"system:serviceaccounts:{accountNamespace}", "system:authenticated"],
            },
        };
        var completedReview = await client.AuthorizationV1.CreateSubjectAccessReviewAsync(review, cancellationToken: cancellationToken);
        return completedReview.Status.Allowed;
    }

    private async Task<bool> IsCallerAllowedAsync(
        V1ResourceAttributes attributes,
        Dictionary<string, IReadOnlyList<string>>? headers,
        CancellationToken cancellationToken
    )
    {
        using var response = await client.AuthorizationV1.CreateSelfSubjectAccessReviewWithHttpMessagesAsync(
            new V1SelfSubjectAccessReview { Spec = new() { ResourceAttributes = attributes } },
            customHeaders: headers,
            cancellationToken: cancellationToken
        );
        return response.Body.Status.Allowed;
    }
}
