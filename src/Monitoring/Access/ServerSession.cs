using System.Net;
using System.Text;
using System.Text.Json;

namespace GitOpsOperator.Monitoring.Access;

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
    private long _bytes;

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
        if (AccessDeniedException.IsDenial(response.StatusCode))
        {
            response.EnsureSuccessStatusCode();
        }

        return response.StatusCode == HttpStatusCode.OK;
    }

    /// <exception cref="IOException">The session's responses exceed the size limit.</exception>
    public async Task<ReadOnlyMemory<byte>> GetBytesAsync(string path, CancellationToken cancellationToken)
    {
        using var response = await GetAsync(path, cancellationToken);
        response.EnsureSuccessStatusCode();
        await using var stream = await response.Content.ReadAsStreamAsync(cancellationToken);
        using var text = new MemoryStream();
        var buffer = new byte[64 * 1024];
        while (await stream.ReadAsync(buffer, cancellationToken) is > 0 and var length)
        {
            await ReserveBytesAsync(length, cancellationToken);
            text.Write(buffer, 0, length);
        }

        return text.GetBuffer().AsMemory(0, (int)text.Length);
    }

    /// <inheritdoc cref="GetBytesAsync"/>
    public async Task<JsonElement> GetJsonAsync(string path, CancellationToken cancellationToken)
    {
        // Count the parser's memory too. JSON such as [0,0,0] needs several times its own length after parsing.
        var json = await GetBytesAsync(path, cancellationToken);
        await ReserveBytesAsync(Math.Max(0, (CountTokens(json.Span) * BytesPerToken) - json.Length), cancellationToken);
        using var document = JsonDocument.Parse(json);
        return document.RootElement.Clone();
    }

    /// <returns>False if the server rejects the request.</returns>
    public async Task<bool> PostJsonAsync(string path, string json, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(_root, path));
        request.Content = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        return response.IsSuccessStatusCode;
    }

    public async Task<ScrapedValues> ReadMetricsAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        using var response = await GetAsync("metrics", cancellationToken);
        response.EnsureSuccessStatusCode();
        await using var text = await response.Content.ReadAsStreamAsync(cancellationToken);
        return await ScrapedValues.ReadAsync(text, names, MaxBytes, cancellationToken);
    }

    private Task<HttpResponseMessage> GetAsync(string path, CancellationToken cancellationToken) =>
        _http.GetAsync(new Uri(_root, path), HttpCompletionOption.ResponseHeadersRead, cancellationToken);

    private Task ReserveBytesAsync(long addedBytes, CancellationToken cancellationToken)
    {
        _bytes += addedBytes;
        if (_bytes > MaxBytes)
        {
            throw new HttpIOException(HttpRequestError.ConfigurationLimitExceeded, $"{_root} returned more than {MaxBytes >> 20} MiB");
        }

        return _memory.ReserveAsync(_reservation, _bytes, cancellationToken);
    }

    private static long CountTokens(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        var tokens = 0L;
        while (reader.Read())
        {
            tokens++;
        }

        return tokens;
    }
}
