namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>
/// Impersonates a service account in API server requests, so that a repository's manifests are limited to that account's permissions
/// (https://kubernetes.io/docs/reference/access-authn-authz/authentication/#user-impersonation). The account is stored in the async context
/// of the caller, because all clusters share one connection.
/// </summary>
public sealed class Impersonation : DelegatingHandler
{
    private const string Header = "Impersonate-User";

    private static readonly AsyncLocal<string?> Current = new();

    /// <summary>
    /// The currently impersonated service account as <c>NAMESPACE/NAME</c>, or null if the operator uses its own account.
    /// </summary>
    public static string? Account => Current.Value;

    /// <param name="account">The service account as <c>NAMESPACE/NAME</c>, or null to use the operator's own account.</param>
    public static async Task RunAsync(string? account, Func<Task> work)
    {
        Current.Value = account;
        await work();
    }

    /// <inheritdoc cref="RunAsync(string?, Func{Task})"/>
    public static async Task<T> RunAsync<T>(string? account, Func<Task<T>> work)
    {
        Current.Value = account;
        return await work();
    }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (Account is { } account)
        {
            request.Headers.Add(Header, $"system:serviceaccount:{account.Replace('/', ':')}");
        }

        return base.SendAsync(request, cancellationToken);
    }
}
