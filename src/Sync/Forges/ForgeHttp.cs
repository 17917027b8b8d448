using System.Net;
using System.Security.Authentication;
using GitOpsOperator.Sync.Backoffs;

namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Handles every request to a Git provider. The handler allows only the configured host, enforces backoff, limits the response size and
/// throttles writes. It uses conditional requests for cached resources. Requests run concurrently, so per-request state
/// must be kept in local variables.
/// </summary>
/// <param name="rateLimitHeaderPrefix">See <see cref="ForgeBackoffRules"/>.</param>
internal sealed class ForgeHttp(ForgeOptions options, string rateLimitHeaderPrefix, TimeProvider time, HttpMessageHandler inner)
    : DelegatingHandler(inner)
{
    private readonly ForgeBackoffRules _rules = new(options, rateLimitHeaderPrefix, time);
    private readonly ResponseCache _cache = new();
    private readonly ServerBackoffs _backoffs = options.Backoffs ?? new(time);

    /// <summary>Automatic redirects are disabled, because they would send the token to the redirect target.</summary>
    public static HttpMessageHandler CreateNetworkHandler(ForgeOptions options)
    {
        var proxy = ProxyChoice.CreateWebProxy(options.Api, options.Proxy);
        return new SocketsHttpHandler
        {
            SslOptions = options.CaFile is null
                ? new()
                : new() { RemoteCertificateValidationCallback = new PrivateAuthority(options.CaFile, trustsSystemCas: true).Accepts },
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
        var call = _rules.IdentifyCall(request);
        var isRead = request.Method == HttpMethod.Get || request.Method == HttpMethod.Head;
        if (isRead)
        {
            return await SendWithBackoffAndCacheAsync(request, call, cancellationToken);
        }

        return await _backoffs.ThrottleWriteAsync(
            call,
            options.MinWriteInterval,
            () => SendWithBackoffAndCacheAsync(request, call, cancellationToken),
            cancellationToken
        );
    }

    private async Task<HttpResponseMessage> SendWithBackoffAndCacheAsync(
        HttpRequestMessage request,
        ServerCall call,
        CancellationToken cancellationToken
    )
    {
        if (_backoffs.FindLongestBackoff(call) is { } backoff)
        {
            throw ForgeBackoffRules.ToException(backoff);
        }

        var cachedResponse = _cache.FindResponseAndAddETag(request);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(options.Timeout);
        try
        {
            var response = await base.SendAsync(request, timeout.Token);
            var contentType = response.Content.Headers.ContentType;
            var body = await ReadBodyAsync(response, timeout.Token);
            response.Content = new ByteArrayContent(body) { Headers = { ContentType = contentType } };
            if (_rules.FindFailure(response, body) is { } failure)
            {
                throw ForgeBackoffRules.ToException(_backoffs.RecordFailure(call, failure));
            }

            if ((int)response.StatusCode < 400)
            {
                _backoffs.RecordSuccess(call);
            }

            return _cache.RestoreOrStoreResponse(request, response, cachedResponse);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            var cause = exception.InnerException is AuthenticationException ? exception.GetBaseException() : exception;
            throw RecordUnreachable(call, Redaction.Sanitize(cause.Message), exception);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw RecordUnreachable(call, $"no response within {options.Timeout.TotalSeconds:0.###} s", exception);
        }
    }

    private async Task<byte[]> ReadBodyAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        if (response.Content.Headers.ContentLength > options.MaxResponseBytes)
        {
            throw CreateTooLargeException();
        }

        await using var stream = await response.Content.ReadAsStreamAsync(cancellationToken);
        using var body = new MemoryStream();
        var buffer = new byte[64 * 1024];
        while (true)
        {
            var bytesRead = await stream.ReadAsync(buffer, cancellationToken);
            if (bytesRead == 0)
            {
                return body.ToArray();
            }
            if (body.Length + bytesRead > options.MaxResponseBytes)
            {
                throw CreateTooLargeException();
            }

            body.Write(buffer, 0, bytesRead);
        }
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

    private ForgeException CreateTooLargeException() =>
        new(
            ForgeErrorKind.BadResponse,
            $"Discarded a response from {options.Api.Host} because it exceeds the limit of {options.MaxResponseBytes} bytes."
        );

    private ForgeException RecordUnreachable(ServerCall call, string reason, Exception cause)
    {
        var message =
            $"Cannot reach {options.Api.Host} ({reason.TrimEnd('.')}). The operator retries automatically. Check pullRequests.api, "
            + "DNS and the network. If the server uses a private CA, check caFile."
            + ProxyChoice.DescribeIgnoredProxy(options.Api, options.Proxy, Environment.GetEnvironmentVariable);
        return ForgeBackoffRules.ToException(_backoffs.RecordFailure(call, new(BackoffCause.Unreachable, message)), cause);
    }
}
