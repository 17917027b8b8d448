using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json;

namespace GitOpsOperator.Monitoring.Live.Access;

/// <summary>
/// A series of requests to one server process. The responses share one size limit, because the caller keeps all responses in memory.
/// </summary>
public sealed class ServerSession
{
    /// <summary>
    /// The limit on the combined size of a session's JSON responses. The limit is enough for a Prometheus with tens of thousands of rules.
    /// A metrics response has a separate limit of the same size, because the operator keeps only individual lines of that response.
    /// </summary>
    public const int MaxBytes = 64 << 20;

    /// <summary>The memory that <see cref="JsonDocument"/> uses for each token.</summary>
    private const int BytesPerToken = 12;

    private readonly HttpClient _http;
    private readonly Uri _root;
    private readonly ResponseMemoryLimiter _memory;
    private readonly ResponseMemoryLimiter.Reservation _reservation;
    private long _reservedBytes;

    internal ServerSession(HttpClient http, Uri root, ResponseMemoryLimiter memory, ResponseMemoryLimiter.Reservation reservation)
    {
        _http = http;
        _root = root;
        _memory = memory;
        _reservation = reservation;
    }

    /// <exception cref="HttpRequestException">The server denies access, so the response says nothing about its state.</exception>
    public async Task<bool> IsOkAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await GetAsync(path, cancellationToken);
        ThrowIfAccessDenied(response);
        return response.StatusCode == HttpStatusCode.OK;
    }

    private static void ThrowIfAccessDenied(HttpResponseMessage response)
    {
        if (AccessDeniedException.IsDenial(response.StatusCode))
        {
            response.EnsureSuccessStatusCode();
        }
    }

    /// <exception cref="IOException">The session's responses exceed the size limit.</exception>
    public async Task<ReadOnlyMemory<byte>> GetBytesAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await GetAsync(path, cancellationToken);
        response.EnsureSuccessStatusCode();
        await using var stream = await response.Content.ReadAsStreamAsync(cancellationToken);
        using var body = new MemoryStream();
        var buffer = new byte[64 * 1024];
        var bytesRead = await stream.ReadAsync(buffer, cancellationToken);
        while (bytesRead > 0)
        {
            await ReserveBytesAsync(bytesRead, cancellationToken);
            body.Write(buffer, 0, bytesRead);
            bytesRead = await stream.ReadAsync(buffer, cancellationToken);
        }

        return body.GetBuffer().AsMemory(0, (int)body.Length);
    }

    /// <inheritdoc cref="GetBytesAsync"/>
    public async Task<JsonElement> GetJsonAsync(string path, CancellationToken cancellationToken)
    {
        // Count the parser's memory too. JSON such as [0,0,0] needs several times its own length after parsing.
        var json = await GetBytesAsync(path, cancellationToken);
        var parserBytes = CountTokens(json.Span) * BytesPerToken;
        await ReserveBytesAsync(Math.Max(0, parserBytes - json.Length), cancellationToken);
        using var document = JsonDocument.Parse(json);
        return document.RootElement.Clone();
    }

    /// <returns>False if the server rejects the request.</returns>
    public async Task<bool> TryPostJsonAsync(string path, string json, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(_root, path));
        request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        return response.IsSuccessStatusCode;
    }

    /// <summary>Each job adds several series. Receiving those megabytes takes more CPU time than decompressing them.</summary>
    public async Task<ScrapedValues> ReadMetricsAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(_root, "metrics"));
        request.Headers.AcceptEncoding.Add(new("gzip"));
        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        response.EnsureSuccessStatusCode();
        var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        await using var text = response.Content.Headers.ContentEncoding.Contains("gzip")
            ? new GZipStream(body, CompressionMode.Decompress)
            : body;
        return await ScrapedValues.ReadAsync(text, names, MaxBytes, cancellationToken);
    }

    private Task<HttpResponseMessage> GetAsync(string path, CancellationToken cancellationToken) =>
        _http.GetAsync(new Uri(_root, path), HttpCompletionOption.ResponseHeadersRead, cancellationToken);

    private Task ReserveBytesAsync(long addedBytes, CancellationToken cancellationToken)
    {
        _reservedBytes += addedBytes;
        if (_reservedBytes > MaxBytes)
        {
            throw new HttpIOException(HttpRequestError.ConfigurationLimitExceeded, $"{_root} returned more than {MaxBytes >> 20} MiB");
        }

        return _memory.ReserveAsync(_reservation, _reservedBytes, cancellationToken);
    }

    private static long CountTokens(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        var tokenCount = 0L;
        while (reader.Read())
        {
            tokenCount++;
        }

        return tokenCount;
    }
}
