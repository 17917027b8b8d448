using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Authentication;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Lists the refs of a Git server over HTTP without starting a process. A poll of an unchanged repository therefore costs one small request
/// on an open connection. With protocol version 2, the server returns only the requested refs. With the older protocol, this class reads
/// the full list. See gitprotocol-http(5) and gitprotocol-v2(5).
/// </summary>
internal sealed class HttpListing : IDisposable
{
    private const string RefDiscoveryPath = "/info/refs?service=git-upload-pack";
    private const string AdvertisementMediaType = "application/x-git-upload-pack-advertisement";
    private const int MaxRedirects = 5;
    private const int MaxErrorTextLength = 1000;

    private readonly GitHttpClients _clients = new();

    /// <summary>
    /// The resolved location of each repository, keyed by the configured URL. The location differs from that URL if the server redirects
    /// requests for a renamed repository.
    /// </summary>
    private readonly ConcurrentDictionary<string, HttpRepositoryLocation> _locationsByUrl = [];

    /// <summary>Returns null if the repository's refs have not been listed yet, or the last attempt failed.</summary>
    public HttpRepositoryLocation? GetLocation(string url) => _locationsByUrl.GetValueOrDefault(url);

    /// <summary>Returns the first of the given refs that exists, together with its object ID.</summary>
    /// <param name="refs">The refs in order of preference. If the list is empty, the call only checks that the server responds.</param>
    /// <param name="login">The value of the <c>Authorization</c> header, or null if no token is configured.</param>
    public async Task<GitNetworkReply> FindRefAsync(
        RepositoryOptions options,
        IReadOnlyList<string> refs,
        string? login,
        Action<string> onProgress,
        CancellationToken cancellationToken
    )
    {
        var call = new Call(options, login, onProgress) { Location = GetLocation(options.Url) ?? HttpRepositoryLocation.From(options.Url) };
        var isLocationValid = false;
        try
        {
            var reply = await LookUpRefAsync(call, refs, cancellationToken);
            isLocationValid = reply.Error is null or SyncErrorKind.Auth or SyncErrorKind.RefMissing;
            return reply;
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or InvalidDataException)
        {
            var cause = exception.InnerException is AuthenticationException ? exception.GetBaseException() : exception;
            return CreateFailure(SyncErrorKind.Unreachable, cause.Message);
        }
        finally
        {
            if (isLocationValid)
            {
                _locationsByUrl[options.Url] = call.Location;
            }
            else
            {
                // Discard the cached location, so that the next call starts from the configured URL. The repository may have moved, or the
                // server software may have changed.
                _locationsByUrl.TryRemove(options.Url, out _);
            }
        }
    }

    public void Dispose() => _clients.Dispose();

    private async Task<GitNetworkReply> LookUpRefAsync(Call call, IReadOnlyList<string> refs, CancellationToken cancellationToken)
    {
        if (refs.Count > 0 && call.Location.HasProtocol2)
        {
            var reply = await QueryRefsAsync(call, refs, cancellationToken);
            var mayHaveMoved = reply.Error is SyncErrorKind.NotFound or SyncErrorKind.Unreachable;
            if (!mayHaveMoved)
            {
                return reply;
            }
        }

        return await LookUpRefFromConfiguredUrlAsync(call, refs, cancellationToken);
    }

    private async Task<GitNetworkReply> LookUpRefFromConfiguredUrlAsync(
        Call call,
        IReadOnlyList<string> refs,
        CancellationToken cancellationToken
    )
    {
        call.Location = HttpRepositoryLocation.From(call.Options.Url);
        for (var redirectCount = 0; redirectCount <= MaxRedirects; redirectCount++)
        {
            using var response = await SendAsync(call, RefDiscoveryPath, query: null, cancellationToken);
            var isRedirect = (int)response.StatusCode is >= 300 and < 400;
            var redirectTarget = response.Headers.Location;
            if (!isRedirect || redirectTarget is null)
            {
                return await ReadAdvertisementAsync(call, response, refs, cancellationToken);
            }

            var currentUrl = call.Location.Url;
            var allowedUrl = FindAllowedRedirectUrl(currentUrl, redirectTarget);
            if (allowedUrl is null)
            {
                var refusedHost = new Uri(new Uri(currentUrl), redirectTarget).Host;
                return CreateFailure(SyncErrorKind.Refused, $"redirect to {Redaction.Sanitize(refusedHost)}");
            }

            call.Location = call.Location with { Url = allowedUrl };
        }

        return CreateFailure(SyncErrorKind.Refused, $"more than {MaxRedirects} redirects");
    }

    private async Task<GitNetworkReply> ReadAdvertisementAsync(
        Call call,
        HttpResponseMessage response,
        IReadOnlyList<string> refs,
        CancellationToken cancellationToken
    )
    {
        if (!response.IsSuccessStatusCode)
        {
            return await ReadFailureAsync(response, hasLogin: call.Login is not null, cancellationToken);
        }

        if (response.Content.Headers.ContentType?.MediaType != AdvertisementMediaType)
        {
            var server = new Uri(call.Location.Url).Authority;
            return CreateFailure(SyncErrorKind.Unreachable, $"{server} responded, but is not a Git server");
        }

        var lines = new PacketLines(await response.Content.ReadAsStreamAsync(cancellationToken));
        var firstLine = await ReadLineAfterServiceHeaderAsync(lines, cancellationToken);
        call.Location = call.Location with { HasProtocol2 = firstLine == "version 2" };
        if (!call.Location.HasProtocol2)
        {
            var idsByRef = await ReadRefIdsAsync(lines, firstLine, refs, call.ReportProgress, cancellationToken);
            return SelectFirstExistingRef(refs, idsByRef);
        }

        if (await AdvertisesSha256Async(lines, cancellationToken))
        {
            return CreateFailure(SyncErrorKind.Unsupported, GitNetworkErrors.UnsupportedObjectFormatMessage);
        }

        return refs.Count == 0 ? new() : await QueryRefsAsync(call, refs, cancellationToken);
    }

    private static async Task<string?> ReadLineAfterServiceHeaderAsync(PacketLines lines, CancellationToken cancellationToken)
    {
        var firstLine = await lines.ReadAsync(cancellationToken);
        var isServiceHeader = firstLine is not null && firstLine.StartsWith("# service=", StringComparison.Ordinal);
        if (!isServiceHeader)
        {
            return firstLine;
        }

        await SkipFlushPacketAsync(lines, cancellationToken);
        return await lines.ReadAsync(cancellationToken);
    }

    private static async Task SkipFlushPacketAsync(PacketLines lines, CancellationToken cancellationToken) =>
        await lines.ReadAsync(cancellationToken);

    private static async Task<bool> AdvertisesSha256Async(PacketLines capabilities, CancellationToken cancellationToken)
    {
        while (await capabilities.ReadAsync(cancellationToken) is { } capability)
        {
            if (capability == "object-format=sha256")
            {
                return true;
            }
        }

        return false;
    }

    private async Task<GitNetworkReply> QueryRefsAsync(Call call, IReadOnlyList<string> refs, CancellationToken cancellationToken)
    {
        var query = new StringBuilder(PacketLines.Encode("command=ls-refs\n")).Append(PacketLines.Delimiter);
        foreach (var refName in refs)
        {
            query.Append(PacketLines.Encode($"ref-prefix {refName}\n"));
        }

        query.Append(PacketLines.Flush);
        using var response = await SendAsync(call, "/git-upload-pack", query.ToString(), cancellationToken);
        if (!response.IsSuccessStatusCode)
        {
            return await ReadFailureAsync(response, hasLogin: call.Login is not null, cancellationToken);
        }

        var lines = new PacketLines(await response.Content.ReadAsStreamAsync(cancellationToken));
        var firstLine = await lines.ReadAsync(cancellationToken);
        return SelectFirstExistingRef(refs, await ReadRefIdsAsync(lines, firstLine, refs, call.ReportProgress, cancellationToken));
    }

    private static async Task<Dictionary<string, string>> ReadRefIdsAsync(
        PacketLines lines,
        string? firstLine,
        IReadOnlyList<string> refs,
        Action<string> onProgress,
        CancellationToken cancellationToken
    )
    {
        var idsByRef = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var line = firstLine; line is not null; line = await lines.ReadAsync(cancellationToken))
        {
            onProgress("listing refs");
            if (line.StartsWith("ERR ", StringComparison.Ordinal))
            {
                throw new InvalidDataException(line);
            }

            // In the older protocol, the server's capabilities follow the first ref name.
            var lineWithoutCapabilities = line.Split('\0')[0];
            if (lineWithoutCapabilities.Split(' ', 2) is [var objectId, var refName] && refs.Contains(refName))
            {
                if (!RefSelector.IsCommit(objectId))
                {
                    throw new InvalidDataException($"invalid object ID '{objectId}' for {refName}");
                }

                idsByRef[refName] = objectId;
            }
        }

        return idsByRef;
    }

    private static GitNetworkReply SelectFirstExistingRef(IReadOnlyList<string> refs, Dictionary<string, string> idsByRef)
    {
        if (refs.Count == 0)
        {
            return new();
        }

        return refs.FirstOrDefault(idsByRef.ContainsKey) is { } refName
            ? new() { RemoteRef = refName, RemoteId = idsByRef[refName] }
            : new() { Error = SyncErrorKind.RefMissing };
    }

    /// <summary>Over plain HTTP, the credentials are sent only after the server requests authentication.</summary>
    /// <param name="path">The path relative to the repository URL.</param>
    /// <param name="query">The body of a POST request, or null for a GET request.</param>
    private async Task<HttpResponseMessage> SendAsync(Call call, string path, string? query, CancellationToken cancellationToken)
    {
        var url = new Uri(call.Location.Url + path);
        var sentLogin = call.Location.MaySendLogin ? call.Login : null;
        using var request = CreateRequest(url, query, sentLogin);
        var client = _clients.GetOrCreateClient(call.Options, url);
        var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);

        var wasLoginWithheld = sentLogin != call.Login;
        var shouldRetryWithLogin = response.StatusCode == HttpStatusCode.Unauthorized && wasLoginWithheld;
        if (!shouldRetryWithLogin)
        {
            return response;
        }

        response.Dispose();
        call.Location = call.Location with { RequiresLogin = true };
        return await SendAsync(call, path, query, cancellationToken);
    }

    private static HttpRequestMessage CreateRequest(Uri url, string? body, string? authorizationHeader)
    {
        var method = body is null ? HttpMethod.Get : HttpMethod.Post;
        var request = new HttpRequestMessage(method, url);
        if (body is not null)
        {
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body));
            request.Content.Headers.ContentType = new("application/x-git-upload-pack-request");
        }

        // Some servers accept only clients that identify themselves as Git.
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("git", "2.0"));
        request.Headers.Add("Git-Protocol", "version=2");
        if (authorizationHeader is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", authorizationHeader);
        }

        return request;
    }

    /// <returns>
    /// The repository URL that a redirect points to, or null if the redirect leads to another server or downgrades to plain HTTP.
    /// </returns>
    private static string? FindAllowedRedirectUrl(string url, Uri location)
    {
        var origin = new Uri(url);
        var target = new Uri(origin, location);
        var isSameServer = target.Scheme == origin.Scheme && target.Authority == origin.Authority;
        var isHttpsUpgrade = origin.Scheme == Uri.UriSchemeHttp && target.Scheme == Uri.UriSchemeHttps && target.Host == origin.Host;
        var isRepository = target.UserInfo.Length == 0 && target.AbsoluteUri.EndsWith(RefDiscoveryPath, StringComparison.Ordinal);
        var isAllowedServer = isSameServer || isHttpsUpgrade;
        return isRepository && isAllowedServer ? target.AbsoluteUri[..^RefDiscoveryPath.Length] : null;
    }

    private static async Task<GitNetworkReply> ReadFailureAsync(
        HttpResponseMessage response,
        bool hasLogin,
        CancellationToken cancellationToken
    )
    {
        var status = (int)response.StatusCode;
        var reason = status == 401 && !hasLogin ? "HTTP 401, no credentials were sent" : $"HTTP {status}";
        var errorText = await ReadErrorTextAsync(response, cancellationToken);
        var message = errorText.Length > 0 ? $"{reason}: {errorText}" : reason;
        return CreateFailure(GitNetworkErrors.ClassifyHttpStatus(status), message) with
        {
            IsRateLimit = status == 429,
            RetryAfter = response.Headers.RetryAfter?.Delta,
        };
    }

    /// <summary>The text may report, for example, an archived repository or a token that is not authorized for single sign-on.</summary>
    private static async Task<string> ReadErrorTextAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.Content.Headers.ContentType?.MediaType != "text/plain")
        {
            return "";
        }

        var buffer = new byte[MaxErrorTextLength];
        await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        var length = await body.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancellationToken);
        return Redaction.Sanitize(Encoding.UTF8.GetString(buffer, 0, length));
    }

    private static GitNetworkReply CreateFailure(SyncErrorKind kind, string message) => new() { Error = kind, Message = message };

    /// <summary>The state that is shared by the HTTP requests of one ref lookup.</summary>
    private sealed record Call(RepositoryOptions Options, string? Login, Action<string> ReportProgress)
    {
        /// <summary>The repository's location and the server's capabilities, as learned from the responses received so far.</summary>
        public required HttpRepositoryLocation Location { get; set; }

        // The generated ToString method would print the credentials.
        public override string ToString() => $"listing of {Options.Url}";
    }
}
