using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api.Access;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Sandbox.Api.Http;

/// <summary>
/// Authenticates and authorizes requests. The administrator has full access, and a service account is limited by its roles. All other
/// clients are rejected.
/// </summary>
internal sealed class AccessGate(
    string administratorToken,
    ServiceAccountTokens tokens,
    Authorizer authorizer,
    AccessReview reviews,
    AuditLog? audit
)
{
    /// <summary>A sandbox-specific endpoint where the administrator can list the unused permissions of a service account.</summary>
    private const string UnusedRules = "/sandbox/unused-rules";

    /// <summary>https://kubernetes.io/docs/reference/access-authn-authz/authentication/#user-impersonation</summary>
    private const string ImpersonatedUser = "Impersonate-User";

    private const int MaxReviewBytes = 64 * 1024;

    private readonly byte[] _administrator = Encoding.UTF8.GetBytes($"Bearer {administratorToken}");

    /// <summary>Returns the service account that sent the request, or null for the administrator.</summary>
    public static ServiceAccountName? GetAccount(HttpContext context) =>
        context.Items.TryGetValue(typeof(ServiceAccountName), out var account) ? (ServiceAccountName)account! : null;

    public async Task HandleAsync(HttpContext context, Func<HttpContext, Task> next)
    {
        var authorization = context.Request.Headers.Authorization.ToString();
        var impersonated = ServiceAccountName.OfUser(context.Request.Headers[ImpersonatedUser].ToString());
        if (context.Request.Path.Value is "/healthz" or "/livez" or "/readyz")
        {
            await next(context);
        }
        else if (CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(authorization), _administrator))
        {
            await (
                impersonated is { } other ? HandleAsync(other, context, next)
                : context.Request.Path.StartsWithSegments(UnusedRules, StringComparison.Ordinal, out var account)
                    ? ReportUnusedAsync(context, account)
                : AccessReview.IsOne(context.Request.Path) ? ReviewAsync(context, null)
                : next(context)
            );
        }
        else if (tokens.Owner(authorization) is { } account)
        {
            if (impersonated is { } other)
            {
                try
                {
                    authorizer.Demand(
                        account,
                        new AccessRequest("impersonate", Kinds.ServiceAccount, "serviceaccounts", other.Namespace, other.Name)
                    );
                }
                catch (ApiException refusal)
                {
                    await RefuseAsync(context, refusal);
                    return;
                }
            }

            await HandleAsync(impersonated ?? account, context, next);
        }
        else
        {
            await RefuseAsync(context, ApiException.Unauthorized());
        }
    }

    private async Task HandleAsync(ServiceAccountName account, HttpContext context, Func<HttpContext, Task> next)
    {
        if (AccessReview.IsOne(context.Request.Path))
        {
            await ReviewAsync(context, account);
            return;
        }

        AccessRequest? request;
        try
        {
            request = authorizer.Demand(account, context.Request);
        }
        catch (ApiException refusal)
        {
            await RefuseAsync(context, refusal);
            return;
        }

        context.Items[typeof(ServiceAccountName)] = account;
        await (
            audit is not null && request is { Verb: not ("get" or "list" or "watch") }
                ? audit.RecordAsync(request, context, () => next(context))
                : next(context)
        );
    }

    private Task ReportUnusedAsync(HttpContext context, PathString account)
    {
        if (account.Value?.Split('/') is not ["", var @namespace, var name])
        {
            return RefuseAsync(context, ApiException.NoSuchPath());
        }

        var unused = new JsonArray([.. authorizer.Unused(new(@namespace, name)).Select(rule => JsonValue.Create(rule))]);
        return Bodies.WriteAsync(context.Response, 200, unused, context.RequestAborted);
    }

    private async Task ReviewAsync(HttpContext context, ServiceAccountName? account)
    {
        try
        {
            var review = await Bodies.ReadObjectAsync(context.Request, MaxReviewBytes, context.RequestAborted);
            await Bodies.WriteAsync(context.Response, 201, reviews.Evaluate(context.Request.Path, review, account), context.RequestAborted);
        }
        catch (ApiException refusal)
        {
            await RefuseAsync(context, refusal);
        }
    }

    private static Task RefuseAsync(HttpContext context, ApiException refusal) =>
        Bodies.WriteAsync(context.Response, refusal.Code, refusal.ToStatus(), context.RequestAborted);
}
