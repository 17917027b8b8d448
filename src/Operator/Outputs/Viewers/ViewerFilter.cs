using System.Collections.Immutable;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.Operator.Outputs.Viewers;

/// <summary>
/// Lets in who has a token, and says what of the page is theirs to see. Browsers ask for it as a password, with any name. Where no
/// viewer is configured, everybody sees all.
/// </summary>
internal sealed partial class ViewerFilter(ImmutableArray<Viewer> viewers, ILogger<ViewerFilter> logger) : IEndpointFilter
{
    private readonly ILogger _logger = logger;

    /// <summary>Who asks; only behind this filter.</summary>
    public static Viewer GetViewer(HttpContext context) =>
        context.Features.Get<Viewer>() ?? throw new InvalidOperationException("The route is not behind the filter of viewers");

    public async ValueTask<object?> InvokeAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next)
    {
        var http = context.HttpContext;
        var viewer = viewers.IsEmpty ? Viewer.Everybody : await FindAsync(TokenOf(http.Request), http.RequestAborted);
        if (viewer is null)
        {
            http.Response.Headers.WWWAuthenticate = "Basic realm=\"GitOps Operator\", charset=\"UTF-8\"";
            return Results.Text(
                "A token is needed: as the password, with any user name, or as a bearer token. Who runs the operator has it.\n",
                statusCode: StatusCodes.Status401Unauthorized
            );
        }

        http.Features.Set(viewer);
        return await next(context);
    }

    private static string? TokenOf(HttpRequest request)
    {
        if (!AuthenticationHeaderValue.TryParse(request.Headers.Authorization, out var said) || said.Parameter is not { } parameter)
        {
            return null;
        }

        if (said.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))
        {
            return parameter;
        }

        var bytes = new byte[parameter.Length];
        return
            said.Scheme.Equals("Basic", StringComparison.OrdinalIgnoreCase)
            && Convert.TryFromBase64String(parameter, bytes, out var length)
            && Encoding.UTF8.GetString(bytes, 0, length).Split(':', 2) is [_, var password]
            ? password
            : null;
    }

    /// <summary>Each token is compared, by its digest, so that the time tells neither which one nearly fits nor how long one is.</summary>
    private async Task<Viewer?> FindAsync(string? token, CancellationToken cancellationToken)
    {
        if (token is null)
        {
            return null;
        }

        var digest = Digest(token);
        Viewer? found = null;
        foreach (var viewer in viewers)
        {
            foreach (var line in await ReadAsync(viewer.TokenFile, cancellationToken))
            {
                if (CryptographicOperations.FixedTimeEquals(Digest(line), digest))
                {
                    found ??= viewer;
                }
            }
        }

        return found;
    }

    /// <returns>None where the file cannot be read: then nobody comes in by it.</returns>
    private async Task<IEnumerable<string>> ReadAsync(string file, CancellationToken cancellationToken)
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

    private static byte[] Digest(string token) => SHA256.HashData(Encoding.UTF8.GetBytes(token));

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "http.viewers: nobody can read the page by the token file {File}, as it cannot be read: {Error}"
    )]
    private partial void LogUnreadable(string file, string error);
}
