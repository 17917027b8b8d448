using System.IO.Compression;
using System.Net;
using System.Net.Http.Headers;

namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Caches recent responses with their ETags for conditional requests. If a resource is unchanged, the provider sends no body and does not
/// count the request against the rate limit. The caller receives the cached response as a normal 200 response.
/// </summary>
internal sealed class ResponseCache
{
    /// <summary>
    /// The maximum number of cached responses. The cache must be large enough for all pages of open pull requests, up to
    /// <c>OpenPulls.MaxRows</c>, and for some other responses.
    /// </summary>
    private const int MaxResponses = 256;

    /// <summary>
    /// The maximum total size of the cached response bodies, in bytes. The bodies are compressed, because list responses are very
    /// repetitive.
    /// </summary>
    private const int MaxBytes = 16 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly Dictionary<Uri, CachedResponse> _answers = [];
    private long _clock;

    /// <summary>Makes a GET request conditional if its response is cached.</summary>
    /// <returns>
    /// The cached response, or null on a cache miss. The caller must keep this value, because a concurrent request may replace the cache
    /// entry.
    /// </returns>
    public CachedResponse? MakeConditional(HttpRequestMessage request)
    {
        lock (_lock)
        {
            if (request.Method != HttpMethod.Get || !_answers.TryGetValue(request.RequestUri!, out var known))
            {
                return null;
            }

            request.Headers.IfNoneMatch.Add(known.Tag);
            return known;
        }
    }

    /// <param name="asked">The value that <see cref="MakeConditional"/> returned for this request.</param>
    public HttpResponseMessage ResolveResponse(HttpRequestMessage request, HttpResponseMessage response, CachedResponse? asked)
    {
        if (response.StatusCode == HttpStatusCode.NotModified && asked is not null)
        {
            response.StatusCode = HttpStatusCode.OK;
            response.Content = new ByteArrayContent(Decompress(asked.Body)) { Headers = { ContentType = asked.Type } };
            foreach (var link in asked.Link)
            {
                response.Headers.TryAddWithoutValidation("Link", link);
            }

            Confirm(request.RequestUri!, asked);
        }
        else if (request.Method == HttpMethod.Get && response is { StatusCode: HttpStatusCode.OK, Headers.ETag: { } tag })
        {
            Remember(request.RequestUri!, tag, response);
        }

        return response;
    }

    private void Confirm(Uri uri, CachedResponse asked)
    {
        lock (_lock)
        {
            if (_answers.TryGetValue(uri, out var known) && known.Tag.Equals(asked.Tag))
            {
                _answers[uri] = known with { Used = ++_clock };
            }
        }
    }

    private void Remember(Uri uri, EntityTagHeaderValue tag, HttpResponseMessage response)
    {
        var body = Compress(response.Content);
        var link = response.Headers.TryGetValues("Link", out var links) ? links.ToArray() : [];
        lock (_lock)
        {
            _answers[uri] = new(tag, body, response.Content.Headers.ContentType, link, ++_clock);
            while (_answers.Count > MaxResponses || _answers.Values.Sum(answer => answer.Body.Length) > MaxBytes)
            {
                _answers.Remove(_answers.MinBy(answer => answer.Value.Used).Key);
            }
        }
    }

    private static byte[] Compress(HttpContent content)
    {
        using var packed = new MemoryStream();
        using (var packing = new BrotliStream(packed, CompressionLevel.Fastest))
        {
            content.CopyTo(packing, null, CancellationToken.None);
        }

        return packed.ToArray();
    }

    private static byte[] Decompress(byte[] packed)
    {
        using var unpacking = new BrotliStream(new MemoryStream(packed), CompressionMode.Decompress);
        using var body = new MemoryStream();
        unpacking.CopyTo(body);
        return body.ToArray();
    }

    internal sealed record CachedResponse(EntityTagHeaderValue Tag, byte[] Body, MediaTypeHeaderValue? Type, string[] Link, long Used);
}
