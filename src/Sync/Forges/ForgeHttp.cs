using System.Net;
using System.Security.Authentication;

namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Handles every request to a Git provider, regardless of the client library. The handler allows only the configured host, enforces
/// backoff, limits the response size and throttles writes. It uses conditional requests for cached resources. Requests run concurrently, so
/// per-request state must be kept in local variables.
/// </summary>
/// <param name="rateLimitHeaders">
/// The prefix of the provider's <c>remaining</c> and <c>reset</c> headers. The reset time is in seconds since the Unix epoch.
/// </param>
internal sealed class ForgeHttp(ForgeOptions options, string rateLimitHeaders, TimeProvider time, HttpMessageHandler inner)
    : DelegatingHandler(inner)
{
    private readonly ForgeBackoff _backoff = new(time);
    private readonly ResponseCache _remembered = new();
    private readonly ForgeAccounts _accounts = options.Accounts ?? new(time);

    /// <summary>
    /// Creates the network handler. Automatic redirects are disabled, because they would send the token to the redirect target.
    /// </summary>
    public static HttpMessageHandler Network(ForgeOptions options)
    {
        var proxy = ProxyChoice.ClientFor(options.Api, options.Proxy);
        return new SocketsHttpHandler
        {
            SslOptions = options.CaFile is null
                ? new()
                : new() { RemoteCertificateValidationCallback = new PrivateAuthority(options.CaFile, isBesideOthers: true).Accepts },
            AllowAutoRedirect = false,
            UseProxy = proxy is not null,
            Proxy = proxy,
            AutomaticDecompression = DecompressionMethods.None,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            MaxResponseHeadersLength = 64,
        };
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        RequireConfiguredHost(request.RequestUri!);
        var account = _accounts.Find(options, request);
        return request.Method == HttpMethod.Get || request.Method == HttpMethod.Head
            ? await ExchangeAsync(request, account, cancellationToken)
            : await account.WriteAsync(
                () => ExchangeAsync(request, account, cancellationToken),
                options.MinWriteInterval,
                cancellationToken
            );
    }

    private async Task<HttpResponseMessage> ExchangeAsync(
        HttpRequestMessage request,
        ForgeAccount account,
        CancellationToken cancellationToken
    )
    {
        var failures = _backoff.Begin();
        account.Backoff.Begin();
        var remembered = _remembered.MakeConditional(request);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(options.Timeout);
        try
        {
            var response = await base.SendAsync(request, limit.Token);
            var type = response.Content.Headers.ContentType;
            var body = await ReadAsync(response, limit.Token);
            response.Content = new ByteArrayContent(body) { Headers = { ContentType = type } };
            if (ForgePause.After(response, body, options.Api.Host, rateLimitHeaders, failures, time.GetUtcNow()) is { } pause)
            {
                _backoff.Keep(pause);
                if (AppliesToAccount(pause))
                {
                    account.Backoff.Keep(pause);
                }

                throw pause.ToException();
            }

            if ((int)response.StatusCode < 400)
            {
                _backoff.Succeeded();
            }

            return _remembered.ResolveResponse(request, response, remembered);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw Unreachable(failures, Redaction.Printable((e.InnerException as AuthenticationException ?? e).Message), e);
        }
        catch (OperationCanceledException e) when (!cancellationToken.IsCancellationRequested)
        {
            throw Unreachable(failures, $"no response within {options.Timeout.TotalSeconds:0.###} s", e);
        }
    }

    /// <summary>
    /// Returns true if a backoff applies to all repositories that share the provider account. Repositories that use the same app
    /// installation share rate limits. They do not share authentication failures, because each repository has its own key and token.
    /// </summary>
    private bool AppliesToAccount(ForgePause pause) =>
        pause.Kind == ForgeErrorKind.RateLimited || (pause.Kind == ForgeErrorKind.Auth && options.App is null);

    private async Task<byte[]> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.Content.Headers.ContentLength > options.MaxResponseBytes)
        {
            throw TooLong();
        }

        await using var stream = await response.Content.ReadAsStreamAsync(cancellationToken);
        using var read = new MemoryStream();
        var buffer = new byte[64 * 1024];
        while (await stream.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            if (read.Length + count > options.MaxResponseBytes)
            {
                throw TooLong();
            }

            read.Write(buffer, 0, count);
        }

        return read.ToArray();
    }

    private void RequireConfiguredHost(Uri uri)
    {
        if (uri.Scheme != options.Api.Scheme || uri.Host != options.Api.Host || uri.Port != options.Api.Port)
        {
            throw new ForgeException(
                ForgeErrorKind.BadResponse,
                $"Cannot follow a redirect from {options.Api.Host} to another host, because that would expose the token. "
                    + "If the Git provider has moved, correct pullRequests.api."
            );
        }
    }

    private ForgeException TooLong() =>
        new(
            ForgeErrorKind.BadResponse,
            $"Discarded a response from {options.Api.Host} because it exceeds the limit of {options.MaxResponseBytes} bytes."
        );

    private ForgeException Unreachable(int failures, string why, Exception cause)
    {
        var pause = ForgePause.Unanswered(
            $"Cannot reach {options.Api.Host} ({why.TrimEnd('.')}). The operator retries automatically. Check pullRequests.api, "
                + "DNS and the network. If the server uses a private CA, check caFile."
                + ProxyChoice.NoteOnIgnored(options.Api, options.Proxy, Environment.GetEnvironmentVariable),
            failures,
            time.GetUtcNow()
        );
        _backoff.Keep(pause);
        return pause.ToException(cause);
    }
}
