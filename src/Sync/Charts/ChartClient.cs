using System.Collections.Concurrent;
using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Authentication;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Sync.Charts;

/// <param name="Scope">The only prefix to which <paramref name="Authorization"/> is sent.</param>
internal sealed record ChartRequest(Uri Url, PermittedPrefix Scope, AuthenticationHeaderValue? Authorization, long MaxBytes)
{
    public string Accept { get; init; } = "*/*";

    /// <summary>False for archives, because some servers label a .tgz file as gzip-encoded, and decoding it changes its digest.</summary>
    public bool AcceptsGzip { get; init; }

    /// <summary>If true, status 401 from within the scope is returned instead of thrown.</summary>
    public bool AcceptsChallenge { get; init; }

    /// <summary>If true, only the headers are requested, and an error status is not thrown.</summary>
    public bool IsHead { get; init; }
}

internal sealed record ChartResponse(HttpStatusCode Status, HttpResponseHeaders Headers)
{
    public bool IsChallenge { get; init; }

    /// <summary>The URL after all redirects.</summary>
    public required Uri Url { get; init; }

    public string? MediaType { get; init; }
}

/// <summary>
/// Sends all requests for charts and images. A repository must be within a location. Its links and redirects may also lead to any public
/// HTTPS server, which receives no credentials.
/// </summary>
internal sealed class ChartClient(IReadOnlyList<ChartLocation> locations, string setting, string proxy, TimeProvider time) : IDisposable
{
    private const int MaxRedirects = 5;

    private static readonly TimeSpan StallLimit = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan DownloadLimit = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<(string? CaFile, Uri? Proxy, bool IsUnlisted), HttpClient> _clients = [];
    private readonly PermittedPrefix[] _prefixes =
    [
        .. locations
            .SelectMany(location => ChartUrl.Parse(location.Url) is { } url ? [new PermittedPrefix(url, location)] : (PermittedPrefix[])[])
            .OrderByDescending(prefix => prefix.Url.AbsolutePath.Length),
    ];

    public required PublicNetwork Network { get; init; }

    /// <summary>Returns the repository's HTTP URL with its location, or null if the repository is not permitted.</summary>
    public (Uri Url, PermittedPrefix Scope)? FindRepository(string repository)
    {
        var isOci = ChartUrl.IsOci(repository);
        string[] spellings = isOci ? [repository, $"oci+http://{repository.Split("://", 2)[^1]}"] : [repository];
        foreach (var url in spellings.Select(ChartUrl.Parse).OfType<Uri>())
        {
            if (Array.Find(_prefixes, prefix => prefix.IsOci == isOci && prefix.Contains(url)) is { } scope)
            {
                return (url, scope);
            }
        }

        var anyPublic = locations.FirstOrDefault(location => location.Url == ChartLocation.Public);
        return anyPublic is not null && ChartUrl.Parse(repository) is { Scheme: "https" } publicUrl
            ? (publicUrl, new(publicUrl, new(repository) { CaFile = anyPublic.CaFile }) { IsUnlisted = true, IsAssumedPublic = true })
            : null;
    }

    /// <param name="role">Why the URL is needed, such as <c>the redirect to</c>.</param>
    /// <param name="referrer">The location that has returned the URL.</param>
    public PermittedPrefix FollowLink(Uri url, string role, PermittedPrefix referrer)
    {
        if (Array.Find(_prefixes, prefix => prefix.Contains(url)) is { } listed)
        {
            return listed;
        }

        var origin = url.GetLeftPart(UriPartial.Authority);
        return url.Scheme == "https" && ChartUrl.IsUnambiguous(url)
            ? new(new(origin), new(origin) { CaFile = referrer.Location.CaFile }) { IsUnlisted = true }
            : throw RefuseLink(url, role, "it does not use HTTPS");
    }

    /// <summary>Suggests the origin, because the rest of the URL changes with the chart's version.</summary>
    public ChartException RefuseLink(Uri url, string role, string cause) =>
        new(
            url.Scheme is "http" or "https" && ChartUrl.IsUnambiguous(url)
                ? $"cannot use {role} {ChartUrl.Describe(url)}: the location is not permitted, and {cause}. "
                    + $"Add {ChartUrl.Describe(url.GetLeftPart(UriPartial.Authority))} to {setting}"
                : DescribeRefusal(role, url.AbsoluteUri)
        );

    public string DescribeRefusal(string role, string url) =>
        ChartUrl.Parse(url.Split('?', '#')[0]) is null
            ? $"cannot use {role} {ChartUrl.Describe(url)}: the URL is not permitted by {setting}. "
                + "Use an HTTP or OCI URL without credentials or encoded dot segments"
            : $"cannot use {role} {ChartUrl.Describe(url)}: the location is not permitted. Add it or a prefix of it to {setting}";

    public static async Task<AuthenticationHeaderValue?> ReadCredentialsAsync(ChartLocation location, CancellationToken cancellationToken)
    {
        try
        {
            return await AccessToken.ReadAsync(location.PasswordFile, cancellationToken) is { } password
                ? new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{location.Username}:{password}")))
                : null;
        }
        catch (UnusableTokenException exception)
        {
            throw new ChartException($"cannot authenticate to {ChartUrl.Describe(location.Url)}. {exception.Message.TrimEnd('.')}");
        }
    }

    public async Task<ChartResponse> DownloadAsync(ChartRequest request, Stream destination, CancellationToken cancellationToken)
    {
        using var stall = new CancellationTokenSource(StallLimit, time);
        using var deadline = new CancellationTokenSource(DownloadLimit, time);
        using var any = CancellationTokenSource.CreateLinkedTokenSource(stall.Token, deadline.Token, cancellationToken);
        var url = request.Url;
        var isInScope = true;
        var role = "the link to";
        try
        {
            for (var redirects = 0; redirects <= MaxRedirects; redirects++)
            {
                // Credentials are not restored if a redirect leads back, because another server then chose the URL.
                isInScope &= request.Scope.Contains(url);
                var prefix = isInScope ? request.Scope : FollowLink(url, role, request.Scope);
                if (prefix.IsUnlisted && FindProxy(url) is not null)
                {
                    await Network.CheckBeforeProxyAsync(url.IdnHost, any.Token);
                }

                using var message = CreateMessage(request, url, isInScope);
                using var response = await GetClient(prefix, url).SendAsync(message, HttpCompletionOption.ResponseHeadersRead, any.Token);
                stall.CancelAfter(StallLimit);
                var result = new ChartResponse(response.StatusCode, response.Headers)
                {
                    Url = url,
                    MediaType = response.Content.Headers.ContentType?.MediaType,
                };
                switch ((int)response.StatusCode)
                {
                    case 301 or 302 or 303 or 307 or 308:
                        url = ChartUrl.Resolve(url, response.Headers.Location?.OriginalString);
                        role = "the redirect to";
                        break;
                    case 401 when request.AcceptsChallenge && isInScope:
                        return result with { IsChallenge = true };
                    case var _ when request.IsHead:
                        return result;
                    case 200:
                        await CopyBodyAsync(request, response.Content, destination, stall, any.Token);
                        return result;
                    default:
                        throw Fail(url, DescribeStatus(response.StatusCode), IsTemporary(response.StatusCode));
                }
            }

            throw Fail(request.Url, $"the server redirected more than {MaxRedirects} times. Check the repository's URL");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var cause = deadline.IsCancellationRequested
                ? $"the download took more than {DownloadLimit.TotalSeconds} s"
                : $"the server sent no data for {StallLimit.TotalSeconds} s";
            throw Fail(url, $"{cause}. Check the server and the network", isTemporary: true);
        }
        catch (Exception exception) when (exception.GetBaseException() is NotPublicException)
        {
            throw isInScope && request.Scope.IsAssumedPublic
                ? new(DescribeRefusal("the private chart repository", request.Scope.Location.Url)) { IsNotPermitted = true }
                : RefuseLink(url, role, "its host has no public address");
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or InvalidDataException)
        {
            throw Fail(url, DescribeNetworkError(exception), IsTemporary(exception));
        }
    }

    public void Dispose()
    {
        foreach (var client in _clients.Values)
        {
            client.Dispose();
        }
    }

    private static HttpRequestMessage CreateMessage(ChartRequest request, Uri url, bool isInScope)
    {
        var message = new HttpRequestMessage(request.IsHead ? HttpMethod.Head : HttpMethod.Get, url);
        message.Headers.Authorization = isInScope ? request.Authorization : null;
        message.Headers.Add("Accept", request.Accept);
        message.Headers.Add("Accept-Encoding", request.AcceptsGzip ? "gzip" : "identity");
        message.Headers.Add("User-Agent", "gitops-operator");
        return message;
    }

    private static async Task CopyBodyAsync(
        ChartRequest request,
        HttpContent content,
        Stream destination,
        CancellationTokenSource stall,
        CancellationToken cancellationToken
    )
    {
        var received = await content.ReadAsStreamAsync(cancellationToken);
        var isCompressed = request.AcceptsGzip && content.Headers.ContentEncoding.Contains("gzip");
        await using var body = isCompressed ? new GZipStream(received, CompressionMode.Decompress) : received;
        var buffer = new byte[64 << 10];
        var total = 0L;
        while (await body.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            total += count;
            if (total > request.MaxBytes)
            {
                throw Fail(request.Url, $"the response is larger than {ByteCount.Format(request.MaxBytes)}. Use a smaller chart or index");
            }

            destination.Write(buffer, 0, count);
            stall.CancelAfter(StallLimit);
        }
    }

    private static ChartException Fail(Uri url, string causeAndFix, bool isTemporary = false) =>
        new($"cannot download {ChartUrl.Describe(url)}: {causeAndFix}") { IsTemporary = isTemporary };

    public static bool IsTemporary(HttpStatusCode status) => (int)status is 408 or 429 or (>= 500 and not 501);

    /// <summary>An untrusted certificate, an unknown host and a proxy's denial last until a person changes a setting.</summary>
    private static bool IsTemporary(Exception exception) =>
        exception switch
        {
            HttpRequestException { StatusCode: { } status } => IsTemporary(status),
            { InnerException: AuthenticationException or SocketException { SocketErrorCode: SocketError.HostNotFound } } => false,
            _ => exception is not InvalidDataException,
        };

    private static string DescribeStatus(HttpStatusCode status) =>
        $"the server returned HTTP {(int)status}. "
        + (int)status switch
        {
            401 or 403 => "Check the name, and the username and passwordFile of its location",
            404 => "Check the repository's URL and the chart's name and version",
            _ => "Check the server, or try again later",
        };

    /// <summary>Messages about protocol errors quote the response, so only those about the connection are shown.</summary>
    private static string DescribeNetworkError(Exception exception)
    {
        var cause = Redaction.WithoutSecret.Redact(exception.GetBaseException().Message).TrimEnd('.');
        return (exception as HttpRequestException)?.HttpRequestError switch
        {
            HttpRequestError.SecureConnectionError => $"the TLS handshake failed ({cause}). For a private CA, set the location's caFile",
            HttpRequestError.NameResolutionError or HttpRequestError.ConnectionError or HttpRequestError.ProxyTunnelError =>
                $"the connection failed ({cause}). Check the URL, the network and the proxy",
            _ => "the response is invalid or incomplete. Check the server, or try again later",
        };
    }

    private Uri? FindProxy(Uri url) => ProxyChoice.FindProxy(url, proxy, Environment.GetEnvironmentVariable);

    private HttpClient GetClient(PermittedPrefix prefix, Uri url) =>
        _clients.GetOrAdd((prefix.Location.CaFile, FindProxy(url), prefix.IsUnlisted), key =>
        {
            var handler = new SocketsHttpHandler
            {
                AllowAutoRedirect = false,
                UseCookies = false,
                UseProxy = key.Proxy is not null,
                Proxy = ProxyChoice.CreateWebProxy(url, proxy),
                PooledConnectionLifetime = TimeSpan.FromMinutes(5),
                ConnectCallback = key is { IsUnlisted: true, Proxy: null } ? Network.ConnectAsync : null,
            };
            if (key.CaFile is not null)
            {
                handler.SslOptions.RemoteCertificateValidationCallback = new PrivateAuthority(
                    key.CaFile,
                    trustsSystemCas: key.IsUnlisted
                ).Accepts;
            }

            return new(handler) { Timeout = Timeout.InfiniteTimeSpan };
        });
}
