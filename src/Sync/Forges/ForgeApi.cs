using System.Net;
using System.Text.Json;

namespace GitOpsOperator.Sync.Forges;

/// <summary>Sends JSON requests through <see cref="ForgeHttp"/> to a Git provider's REST API.</summary>
#pragma warning disable CA1001 // The HttpClient lives as long as the process, and its pooled connections expire automatically.
internal sealed class ForgeApi
#pragma warning restore CA1001
{
    private const int MaxRedirects = 3;

    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        DefaultIgnoreCondition = System.Text.Json.Serialization.JsonIgnoreCondition.WhenWritingNull,
    };

    private readonly ForgeOptions _options;
    private readonly ForgeApiConventions _conventions;
    private readonly HttpClient _http;
    private readonly ForgeCredentials _credentials;
    private (string? Token, string Name)? _cachedLogin;

    public ForgeApi(ForgeOptions options, ForgeApiConventions conventions, TimeProvider time, HttpMessageHandler? network = null)
    {
        _options = options;
        _conventions = conventions;
        _credentials = new(conventions.TokenPrefix, cancellationToken => AccessToken.ReadAsync(options.TokenFile, cancellationToken));

        // ForgeHttp applies a timeout to each request. That timeout excludes the time that a write spends in the queue.
        _http = new(new ForgeHttp(options, conventions.RateLimitHeaders, time, network ?? ForgeHttp.CreateNetworkHandler(options)))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    /// <summary>Creates a client with other credentials that shares the connections and the response cache of an existing client.</summary>
    public ForgeApi(ForgeApi existingClient, ForgeCredentials credentials) =>
        (_options, _conventions, _http, _credentials) = (
            existingClient._options,
            existingClient._conventions,
            existingClient._http,
            credentials
        );

    /// <param name="path">The escaped path and query, relative to the API root.</param>
    /// <returns>The provider's response, which may have an error status.</returns>
    /// <exception cref="ForgeException">The provider did not respond, or its response requires a backoff.</exception>
    public async Task<ForgeResponse> SendRequestAsync(HttpMethod method, string path, object? body, CancellationToken cancellationToken)
    {
        var token = await ReadTokenAsync(cancellationToken);

        // Concatenate the strings, because Uri would drop the last segment of a root that has no trailing slash.
        var uri = new Uri($"{_options.Api.AbsoluteUri.TrimEnd('/')}/{path}");
        for (var redirectCount = 0; ; redirectCount++)
        {
            using var response = await SendAsync(method, uri, body, token, cancellationToken);
            var isRedirect = (int)response.StatusCode is 301 or 302 or 307 or 308;
            var shouldFollowRedirect = isRedirect && _conventions.FollowsRedirects && redirectCount < MaxRedirects;
            if (!shouldFollowRedirect || response.Headers.Location is null)
            {
                return await ReadResponseAsync(response, token, cancellationToken);
            }

            uri = new(uri, response.Headers.Location);
        }
    }

    /// <exception cref="ForgeException">The request failed.</exception>
    public async Task<T> SendRequestAsync<T>(HttpMethod method, string path, object? body, CancellationToken cancellationToken) =>
        ReadBody<T>(await SendRequestAsync(method, path, body, cancellationToken));

    /// <returns>The resource, or null if it does not exist.</returns>
    /// <exception cref="ForgeException">The request failed.</exception>
    public async Task<T?> FindAsync<T>(HttpMethod method, string path, object? body, CancellationToken cancellationToken)
        where T : class
    {
        var response = await SendRequestAsync(method, path, body, cancellationToken);
        return response.Status is HttpStatusCode.NotFound or HttpStatusCode.NoContent ? null : ReadBody<T>(response);
    }

    /// <exception cref="ForgeException">The response has an error status or an unexpected body.</exception>
    public T ReadBody<T>(ForgeResponse response)
    {
        if ((int)response.Status >= 300)
        {
            throw CreateException(response);
        }

        try
        {
            var payload = JsonSerializer.Deserialize<T>(response.Body, Json);
            if (payload is null || !HasRequiredFields(payload))
            {
                throw new JsonException("The response is empty or has no ID");
            }

            return payload;
        }
        catch (JsonException exception)
        {
            throw new ForgeException(
                ForgeErrorKind.BadResponse,
                $"{_options.Api.Host} returned an invalid {_conventions.Name} API response. Check pullRequests.api.",
                retryAt: null,
                exception
            );
        }
    }

    public ForgeException CreateException(ForgeResponse response)
    {
        var message = response.ErrorMessage;
        var (kind, advice) = (int)response.Status switch
        {
            < 400 => (ForgeErrorKind.BadResponse, "The API or repository has moved. Correct pullRequests.api and pullRequests.repository"),
            404 => (ForgeErrorKind.NotFound, "Check that pullRequests.repository is correct and that the token can access the repository"),
            403 when message.Contains("locked", StringComparison.OrdinalIgnoreCase) => (
                ForgeErrorKind.Locked,
                "Unlock the conversation, or grant the account write access to the repository"
            ),
            403 when message.Contains("archived", StringComparison.OrdinalIgnoreCase) => (
                ForgeErrorKind.Forbidden,
                "Unarchive the repository, or remove pullRequests from the configuration"
            ),
            403 when message.Contains("suspended", StringComparison.OrdinalIgnoreCase) => (
                ForgeErrorKind.Auth,
                "Restore the suspended account, or use a token from another account"
            ),
            403 => (ForgeErrorKind.Forbidden, _conventions.Permissions),
            423 => (ForgeErrorKind.Refused, "The repository is archived and read-only"),
            _ => (ForgeErrorKind.Refused, "The operator retries automatically"),
        };
        var detail = message.Length > 0 ? $" ({message.TrimEnd('.')})" : "";
        return new(kind, $"{_options.Api.Host} returned HTTP {(int)response.Status} for {_options.Repository}{detail}. {advice}.");
    }

    /// <summary>Returns the configured username, or the user of the current token. A new token can belong to another user.</summary>
    public async Task<string> ReadLoginAsync<TUser>(Func<TUser, string> readName, CancellationToken cancellationToken)
    {
        if (_options.Login.Length > 0)
        {
            return _options.Login;
        }

        var token = await ReadTokenAsync(cancellationToken);
        if (_cachedLogin is { } cachedLogin && cachedLogin.Token == token)
        {
            return cachedLogin.Name;
        }

        var user = await SendRequestAsync<TUser>(HttpMethod.Get, "user", body: null, cancellationToken);
        var username = readName(user);
        _cachedLogin = (token, username);
        return username;
    }

    private async Task<string?> ReadTokenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _credentials.ReadTokenAsync(cancellationToken);
        }
        catch (UnusableTokenException error)
        {
            throw new ForgeException(ForgeErrorKind.Auth, error.Message, retryAt: null, error);
        }
    }

    private static async Task<ForgeResponse> ReadResponseAsync(
        HttpResponseMessage response,
        string? token,
        CancellationToken cancellationToken
    )
    {
        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        var linkHeader = response.Headers.TryGetValues("Link", out var links) ? string.Join(", ", links) : "";
        return new(response.StatusCode, body, linkHeader, new Redaction("", token));
    }

    private static bool HasRequiredFields(object payload) =>
        payload switch
        {
            IIdentified identified => identified.HasIdentifier,
            IEnumerable<object?> rows => rows.All(row => row is not null),
            _ => true,
        };

    private async Task<HttpResponseMessage> SendAsync(
        HttpMethod method,
        Uri uri,
        object? body,
        string? token,
        CancellationToken cancellationToken
    )
    {
        using var request = new HttpRequestMessage(method, uri);
        request.Headers.TryAddWithoutValidation("User-Agent", "gitops-operator");
        request.Headers.TryAddWithoutValidation(_conventions.TokenHeader, _credentials.Prefix + token);
        if (body is not null)
        {
            // Unlike JsonContent, a byte array has a Content-Length, which some proxies require.
            request.Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body, Json));
            request.Content.Headers.ContentType = new("application/json");
        }

        try
        {
            return await _http.SendAsync(request, cancellationToken);
        }
        catch (ForgeException exception) when (exception.Kind == ForgeErrorKind.Auth && _credentials.OnRejected is { } createRejectionError)
        {
            throw createRejectionError(exception);
        }
    }
}

/// <param name="OnRejected">Returns the error for a rejected token. If null, the error refers to the token file.</param>
internal sealed record ForgeCredentials(
    string Prefix,
    Func<CancellationToken, Task<string?>> ReadTokenAsync,
    Func<ForgeException, ForgeException>? OnRejected = null
);

/// <summary>
/// An object in a Git provider's response that must have an ID, because later requests refer to the object by that ID. A response without
/// the ID is rejected as invalid.
/// </summary>
internal interface IIdentified
{
    bool HasIdentifier { get; }
}

/// <param name="RateLimitHeaders">The prefix of the rate limit headers, which is passed to <see cref="ForgeHttp"/>.</param>
/// <param name="Permissions">The fix to suggest if the token lacks a permission.</param>
internal sealed record ForgeApiConventions(string Name, string TokenHeader, string TokenPrefix, string RateLimitHeaders, string Permissions)
{
    /// <summary>True to follow redirects on the same host, which the provider sends for a renamed repository.</summary>
    public bool FollowsRedirects { get; init; }
}
