using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Text;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Lists the refs of a Git server over HTTP without starting a process. A poll of an unchanged repository therefore costs one small request
/// on an open connection. With protocol version 2, the server returns only the requested refs. With the older protocol, this class reads
/// the full list. See gitprotocol-http(5) and gitprotocol-v2(5).
/// </summary>
internal sealed class HttpListing : IDisposable
{
    private const string Service = "/info/refs?service=git-upload-pack";
    private const string Advertisement = "application/x-git-upload-pack-advertisement";
    private const int MaxRedirects = 5;
    private const int MaxErrorTextLength = 1000;

    private readonly GitHttpClients _clients = new();

    /// <summary>
    /// The resolved location of each repository, keyed by the configured URL. The location differs from that URL if the server redirects
    /// requests for a renamed repository.
    /// </summary>
    private readonly ConcurrentDictionary<string, HttpRepositoryLocation> _locations = [];

    /// <summary>Returns null if the repository's refs have not been listed yet, or the last attempt failed.</summary>
    public HttpRepositoryLocation? GetLocation(string url) => _locations.GetValueOrDefault(url);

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
            return CreateFailure(SyncErrorKind.Unreachable, (exception.InnerException as AuthenticationException ?? exception).Message);
        }
        finally
        {
            if (isLocationValid)
            {
                _locations[options.Url] = call.Location;
            }
            else
            {
                // Discard the cached location, so that the next call starts from the configured URL. The repository may have moved, or the
                // server software may have changed.
                _locations.TryRemove(options.Url, out _);
            }
        }
    }

    public void Dispose() => _clients.Dispose();

    private async Task<GitNetworkReply> LookUpRefAsync(Call call, IReadOnlyList<string> refs, CancellationToken cancellationToken)
    {
        if (refs.Count > 0 && call.Location.HasProtocol2)
        {
            var reply = await QueryRefsAsync(call, refs, cancellationToken);
            if (reply.Error is not (SyncErrorKind.NotFound or SyncErrorKind.Unreachable))
            {
                return reply;
            }
        }

        call.Location = HttpRepositoryLocation.From(call.Options.Url);
        for (var redirects = 0; redirects <= MaxRedirects; redirects++)
        {
            using var response = await SendAsync(call, Service, query: null, cancellationToken);
            var isRedirect = (int)response.StatusCode is >= 300 and < 400;
            if (response.Headers.Location is not { } location || !isRedirect)
            {
                return await ReadAdvertisementAsync(call, response, refs, cancellationToken);
            }

            var url = call.Location.Url;
            if (ResolveRedirect(url, location) is not { } nextUrl)
            {
                return CreateFailure(SyncErrorKind.Refused, $"redirect to {Redaction.Sanitize(new Uri(new Uri(url), location).Host)}");
            }

            call.Location = call.Location with { Url = nextUrl };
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
            return await ReadFailureAsync(response, call.Login is not null, cancellationToken);
        }

        if (response.Content.Headers.ContentType?.MediaType != Advertisement)
        {
            var server = new Uri(call.Location.Url).Authority;
            return CreateFailure(SyncErrorKind.Unreachable, $"{server} responded, but is not a Git server");
        }

        var lines = new PacketLines(await response.Content.ReadAsStreamAsync(cancellationToken));
        var firstLine = await lines.ReadAsync(cancellationToken);
        if (firstLine?.StartsWith("# service=", StringComparison.Ordinal) == true)
        {
            await lines.ReadAsync(cancellationToken);
            firstLine = await lines.ReadAsync(cancellationToken);
        }

        call.Location = call.Location with { HasProtocol2 = firstLine == "version 2" };
        if (!call.Location.HasProtocol2)
        {
            return SelectRef(refs, await ReadRefIdsAsync(lines, firstLine, refs, call.ReportProgress, cancellationToken));
        }

        while (await lines.ReadAsync(cancellationToken) is { } capability)
        {
            if (capability == "object-format=sha256")
            {
                return CreateFailure(SyncErrorKind.Unsupported, GitNetworkErrors.OtherObjectFormat);
            }
        }

        return refs.Count == 0 ? new() : await QueryRefsAsync(call, refs, cancellationToken);
    }

    private async Task<GitNetworkReply> QueryRefsAsync(Call call, IReadOnlyList<string> refs, CancellationToken cancellationToken)
    {
        var query = new StringBuilder(PacketLines.Encode("command=ls-refs\n")).Append(PacketLines.Delimiter);
        foreach (var name in refs)
        {
            query.Append(PacketLines.Encode($"ref-prefix {name}\n"));
        }

        query.Append(PacketLines.Flush);
        using var response = await SendAsync(call, "/git-upload-pack", query.ToString(), cancellationToken);
        if (!response.IsSuccessStatusCode)
        {
            return await ReadFailureAsync(response, call.Login is not null, cancellationToken);
        }

        var lines = new PacketLines(await response.Content.ReadAsStreamAsync(cancellationToken));
        var firstLine = await lines.ReadAsync(cancellationToken);
        return SelectRef(refs, await ReadRefIdsAsync(lines, firstLine, refs, call.ReportProgress, cancellationToken));
    }

    private static async Task<Dictionary<string, string>> ReadRefIdsAsync(
        PacketLines lines,
        string? line,
        IReadOnlyList<string> refs,
        Action<string> onProgress,
        CancellationToken cancellationToken
    )
    {
        var idsByRef = new Dictionary<string, string>(StringComparer.Ordinal);
        for (; line is not null; line = await lines.ReadAsync(cancellationToken))
        {
            onProgress("listing refs");

            // In the older protocol, the server's capabilities follow the first ref name.
            var withoutCapabilities = line.Split('\0')[0];
            var (id, name) = withoutCapabilities.Split(' ', 2) is [var before, var after] ? (before, after) : (line, "");
            if (line.StartsWith("ERR ", StringComparison.Ordinal))
            {
                throw new InvalidDataException(line);
            }

            if (refs.Contains(name))
            {
                idsByRef[name] = RefSelector.IsCommit(id) ? id : throw new InvalidDataException($"invalid object ID '{id}' for {name}");
            }
        }

        return idsByRef;
    }

    private static GitNetworkReply SelectRef(IReadOnlyList<string> refs, Dictionary<string, string> idsByRef)
    {
        if (refs.Count == 0)
        {
            return new();
        }

        return refs.FirstOrDefault(idsByRef.ContainsKey) is { } name
            ? new() { RemoteRef = name, RemoteId = idsByRef[name] }
            : new() { Error = SyncErrorKind.RefMissing };
    }

    /// <summary>Over plain HTTP, the credentials are sent only after the server requests authentication.</summary>
    /// <param name="path">The path relative to the repository URL.</param>
    /// <param name="query">The body of a POST request, or null for a GET request.</param>
    private async Task<HttpResponseMessage> SendAsync(Call call, string path, string? query, CancellationToken cancellationToken)
    {
        var url = new Uri(call.Location.Url + path);
        var login = call.Location.MaySendLogin ? call.Login : null;
        using var request = new HttpRequestMessage(query is null ? HttpMethod.Get : HttpMethod.Post, url);
        if (query is not null)
        {
            request.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(query));
            request.Content.Headers.ContentType = new("application/x-git-upload-pack-request");
        }

        // Some servers accept only clients that identify themselves as Git.
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("git", "2.0"));
        request.Headers.Add("Git-Protocol", "version=2");
        if (login is not null)
        {
            request.Headers.TryAddWithoutValidation("Authorization", login);
        }

        var client = _clients.Get(call.Options, url);
        var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        var shouldRetryWithLogin = response.StatusCode == HttpStatusCode.Unauthorized && login != call.Login;
        if (!shouldRetryWithLogin)
        {
            return response;
        }

        response.Dispose();
        call.Location = call.Location with { RequiresLogin = true };
        return await SendAsync(call, path, query, cancellationToken);
    }

    /// <returns>
    /// The repository URL that a redirect points to, or null if the redirect leads to another server or downgrades to plain HTTP.
    /// </returns>
    private static string? ResolveRedirect(string url, Uri location)
    {
        var origin = new Uri(url);
        var target = new Uri(origin, location);
        var isSameServer = target.Scheme == origin.Scheme && target.Authority == origin.Authority;
        var isHttpsUpgrade = origin.Scheme == Uri.UriSchemeHttp && target.Scheme == Uri.UriSchemeHttps && target.Host == origin.Host;
        var isRepository = target.UserInfo.Length == 0 && target.AbsoluteUri.EndsWith(Service, StringComparison.Ordinal);
        return isRepository && (isSameServer || isHttpsUpgrade) ? target.AbsoluteUri[..^Service.Length] : null;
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
        return CreateFailure(GitNetworkErrors.Classify(status), errorText.Length > 0 ? $"{reason}: {errorText}" : reason) with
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
