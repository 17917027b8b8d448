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
    /// <summary>Must cover all pages of open pull requests, up to <c>OpenPulls.MaxRows</c>, and some other responses.</summary>
    private const int MaxResponses = 256;

    /// <summary>The limit for all bodies together. They are compressed, because list responses are very repetitive.</summary>
    private const int MaxBytes = 16 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly Dictionary<Uri, CachedResponse> _responsesByUri = [];
    private long _useCounter;

    /// <summary>Makes a GET request conditional if its response is cached.</summary>
    /// <returns>
    /// The cached response, or null on a cache miss. The caller must keep this value, because a concurrent request may replace the cache
    /// entry.
    /// </returns>
    public CachedResponse? FindResponseAndAddETag(HttpRequestMessage request)
    {
        lock (_lock)
        {
            if (request.Method != HttpMethod.Get || !_responsesByUri.TryGetValue(request.RequestUri!, out var storedResponse))
            {
                return null;
            }

            request.Headers.IfNoneMatch.Add(storedResponse.Tag);
            return storedResponse;
        }
    }

    /// <param name="cachedResponse">The value that <see cref="FindResponseAndAddETag"/> returned for this request.</param>
    public HttpResponseMessage RestoreOrStoreResponse(
        HttpRequestMessage request,
        HttpResponseMessage response,
        CachedResponse? cachedResponse
    )
    {
        if (response.StatusCode == HttpStatusCode.NotModified && cachedResponse is not null)
        {
            response.StatusCode = HttpStatusCode.OK;
            response.Content = new ByteArrayContent(Decompress(cachedResponse.Body)) { Headers = { ContentType = cachedResponse.Type } };
            foreach (var link in cachedResponse.Link)
            {
                response.Headers.TryAddWithoutValidation("Link", link);
            }

            MarkUsed(request.RequestUri!, cachedResponse);
        }
        else if (request.Method == HttpMethod.Get && response is { StatusCode: HttpStatusCode.OK, Headers.ETag: { } tag })
        {
            Store(request.RequestUri!, tag, response);
        }

        return response;
    }

    private void MarkUsed(Uri uri, CachedResponse cachedResponse)
    {
        lock (_lock)
        {
            if (_responsesByUri.TryGetValue(uri, out var storedResponse) && storedResponse.Tag.Equals(cachedResponse.Tag))
            {
                _responsesByUri[uri] = storedResponse with { LastUsed = ++_useCounter };
            }
        }
    }

    private void Store(Uri uri, EntityTagHeaderValue tag, HttpResponseMessage response)
    {
        var body = Compress(response.Content);
        var linkHeaders = response.Headers.TryGetValues("Link", out var links) ? links.ToArray() : [];
        lock (_lock)
        {
            _responsesByUri[uri] = new(tag, body, response.Content.Headers.ContentType, linkHeaders, ++_useCounter);
            while (
                _responsesByUri.Count > MaxResponses || _responsesByUri.Values.Sum(storedResponse => storedResponse.Body.Length) > MaxBytes
            )
            {
                _responsesByUri.Remove(_responsesByUri.MinBy(storedResponse => storedResponse.Value.LastUsed).Key);
            }
        }
    }

    private static byte[] Compress(HttpContent content)
    {
        using var compressed = new MemoryStream();
        using (var compressor = new BrotliStream(compressed, CompressionLevel.Fastest))
        {
            content.CopyTo(compressor, null, CancellationToken.None);
        }

        return compressed.ToArray();
    }

    private static byte[] Decompress(byte[] compressed)
    {
        using var decompressor = new BrotliStream(new MemoryStream(compressed), CompressionMode.Decompress);
        using var body = new MemoryStream();
        decompressor.CopyTo(body);
        return body.ToArray();
    }

    internal sealed record CachedResponse(EntityTagHeaderValue Tag, byte[] Body, MediaTypeHeaderValue? Type, string[] Link, long LastUsed);
}
