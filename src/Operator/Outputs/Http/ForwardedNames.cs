using System.Net;
using GitOpsOperator.Operator.Outputs.Viewers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <summary>
/// Protects a forwarded port against DNS rebinding by rejecting requests for unknown host names. Without this check, a website could point
/// its own host name at the user's machine and read the web UI through the user's browser.
/// </summary>
internal static class ForwardedNames
{
    private const string Localhost = "localhost";

    /// <param name="publicHost">The public host name of the web UI, or null if it is not configured.</param>
    public static void RejectUnknownHosts(IApplicationBuilder web, string? publicHost) =>
        web.Use(
            async (context, next) =>
            {
                var isLoopbackGet = HttpMethods.IsGet(context.Request.Method) && ViewerFilter.IsFromLoopback(context.Connection);
                if (isLoopbackGet && !IsKnownHost(context.Request.Host.Host, publicHost))
                {
                    context.Response.StatusCode = StatusCodes.Status421MisdirectedRequest;
                    context.Response.ContentType = "text/plain; charset=utf-8";
                    await context.Response.WriteAsync(
                        "unknown host name. Use localhost, or set http.pageUrl to this URL in the operator's configuration\n",
                        context.RequestAborted
                    );
                    return;
                }

                await next(context);
            }
        );

    private static bool IsKnownHost(string host, string? publicHost) =>
        host.Length == 0
        || IPAddress.TryParse(host.Trim('[', ']'), out _)
        || host.Equals(Localhost, StringComparison.OrdinalIgnoreCase)
        || host.Equals(publicHost, StringComparison.OrdinalIgnoreCase);
}
