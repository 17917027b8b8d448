using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Outputs.Viewers;

/// <summary>
/// Authenticates a request by its token and attaches the matching viewer to the request. Browsers send the token as a basic authentication
/// password, with any user name. If no viewers are configured, a request needs port forwarding or the key in the Lease,
/// so that Kubernetes RBAC controls the access.
/// </summary>
internal sealed partial class ViewerFilter(ImmutableArray<Viewer> viewers, LeadershipState leadership, ILogger<ViewerFilter> logger)
    : IEndpointFilter
{
    /// <summary>The header in which standby replicas and commands send <see cref="LeadershipState.AccessKey"/>.</summary>
    public const string KeyHeader = "X-GitOps-Operator-Key";

    private const string HowToGetAccess =
        "Access denied. Without tokens, the web UI and the API are available only through port forwarding:\n"
        + "  kubectl -n gitops-operator-system port-forward deployment/gitops-operator 8080\n"
        + "To connect through a Service or an Ingress, add a token to http.viewers in the operator's configuration.\n";

    private readonly ILogger _logger = logger;

    /// <summary>Returns the authenticated viewer. Only routes that use this filter may call this method.</summary>
    public static Viewer GetViewer(HttpContext context) =>
        context.Features.Get<Viewer>() ?? throw new InvalidOperationException("The route does not use ViewerFilter");

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        if (viewers.IsEmpty && !IsFromLoopback(http.Connection) && !HasAccessKey(http.Request))
        {
            return Results.Text(HowToGetAccess, statusCode: StatusCodes.Status403Forbidden);
        }

        var viewer = viewers.IsEmpty ? Viewer.Unrestricted : await FindViewerAsync(ReadToken(http.Request), http.RequestAborted);
        if (viewer is null)
        {
            http.Response.Headers.WWWAuthenticate = "Basic realm=\"GitOps Operator\", charset=\"UTF-8\"";
            return Results.Text(
                "A token is required. Enter the token as the password with any user name, or send it as a bearer token. "
                    + "To get a token, contact the operator's administrator.\n",
                statusCode: StatusCodes.Status401Unauthorized
            );
        }

        http.Features.Set(viewer);
        return await next(context);
    }

    /// <summary>
    /// Returns whether the connection is from localhost, which is how port-forwarded traffic reaches the pod. Other loopback addresses do
    /// not count, because Istio's sidecar delivers the requests of other pods from 127.0.0.6.
    /// </summary>
    public static bool IsFromLoopback(ConnectionInfo connection)
    {
        var caller = connection.RemoteIpAddress is { IsIPv4MappedToIPv6: true } mapped ? mapped.MapToIPv4() : connection.RemoteIpAddress;
        return IPAddress.Loopback.Equals(caller) || IPAddress.IPv6Loopback.Equals(caller);
    }

    private bool HasAccessKey(HttpRequest request) =>
        CryptographicOperations.FixedTimeEquals(ComputeDigest($"{request.Headers[KeyHeader]}"), ComputeDigest(leadership.AccessKey));

    private static string? ReadToken(HttpRequest request)
    {
        if (!AuthenticationHeaderValue.TryParse(request.Headers.Authorization, out var header) || header.Parameter is null)
        {
            return null;
        }

        if (header.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))
        {
            return header.Parameter;
        }

        return header.Scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase) ? DecodeBasicPassword(header.Parameter) : null;
    }

    private static string? DecodeBasicPassword(string base64Credentials)
    {
        var credentialBytes = new byte[base64Credentials.Length];
        if (!Convert.TryFromBase64String(base64Credentials, credentialBytes, out var byteCount))
        {
            return null;
        }

        var credentials = Encoding.UTF8.GetString(credentialBytes, 0, byteCount);
        return credentials.Split(':', 2) is [_, var password] ? password : null;
    }

    /// <summary>
    /// Finds the viewer for a token. The method compares the digests of all tokens in constant time, so that the response time does not
    /// reveal any part of a token or its length.
    /// </summary>
    private async Task<Viewer?> FindViewerAsync(string? token, CancellationToken cancellationToken)
    {
        if (token is null)
        {
            return null;
        }

        var digest = ComputeDigest(token);
        Viewer? matchingViewer = null;
        foreach (var viewer in viewers)
        {
            foreach (var validToken in await ReadTokensAsync(viewer.TokenFile, cancellationToken))
            {
                if (CryptographicOperations.FixedTimeEquals(ComputeDigest(validToken), digest))
                {
                    matchingViewer ??= viewer;
                }
            }
        }

        return matchingViewer;
    }

    /// <returns>The tokens in the file. If the file cannot be read, the result is empty and the viewer cannot authenticate.</returns>
    private async Task<IEnumerable<string>> ReadTokensAsync(string file, CancellationToken cancellationToken)
    {
        try
        {
            return (await File.ReadAllLinesAsync(file, cancellationToken)).Select(line => line.Trim()).Where(line => line.Length > 0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogUnreadable(file, error.Message);
            return [];
        }
    }

    private static byte[] ComputeDigest(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "http.viewers: cannot read token file {File}, so the web UI does not accept the tokens in that file: {Error}"
    )]
    private partial void LogUnreadable(string file, string error);
}
