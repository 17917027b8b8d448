using System.Runtime.CompilerServices;
using GitOpsOperator.Drift.Cache.Watching;

namespace GitOpsOperator.Drift.Cache.Api;

/// <param name="Version">The resource version of the whole list, or null if the server did not send it.</param>
/// <param name="Continue">The token for the next page, or null on the last page.</param>
public sealed record ApiPage<T>(IReadOnlyList<T> Items, string? Version, string? Continue);

/// <summary>
/// Lists, watches and reads Kubernetes objects of any kind by URL path. The generated Kubernetes client is unsuitable, because it has
/// separate methods for each kind and scope. That client also cannot request only metadata, report when a watch has opened, or fail on an
/// unreadable watch event.
/// </summary>
/// <param name="serverName">The <c>tls-server-name</c> of the kubeconfig, or null if the certificate matches the server's URL.</param>
public sealed class ApiReader(Kubernetes client, string? serverName, ApiLiveness liveness)
{
    private const string JsonMediaType = "application/json";

    /// <summary>
    /// Returns the Accept header that requests only metadata (https://kubernetes.io/docs/reference/using-api/api-concepts/). A server that
    /// does not support this format returns full objects.
    /// </summary>
    private static string GetMetadataMediaType(string kind) => $"{JsonMediaType};as={kind};g=meta.k8s.io;v=v1,{JsonMediaType}";

    public async Task<ApiPage<T>> ListAsync<T>(ApiCollection collection, string? continueToken, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var accept = collection.MetadataOnly ? GetMetadataMediaType("PartialObjectMetadataList") : JsonMediaType;
        using var response = await SendGetRequestAsync(collection.BuildListPath(continueToken), accept, cancellationToken);
        await using var body = await ReadBodyAsync(response, cancellationToken);
        return ObjectReading.ReadPage<T>(body);
    }

    /// <summary>Reads an object. Returns null if it does not exist.</summary>
    public async Task<T?> FindAsync<T>(ApiResource resource, ObjectKey key, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        try
        {
            var @namespace = key.Namespace.Length == 0 ? null : key.Namespace;
            var path = resource.GetPath(@namespace, key.Name);
            using var response = await SendGetRequestAsync(path, JsonMediaType, cancellationToken);
            await using var body = await ReadBodyAsync(response, cancellationToken);
            using var document = await JsonDocument.ParseAsync(body, ObjectReading.AnyDepth, cancellationToken);
            return ObjectReading.Read<T>(document.RootElement);
        }
        catch (ApiResponseException exception) when (exception.Code == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <param name="timeout">How long the server keeps the watch open.</param>
    /// <param name="onOpened">Called when the response headers arrive.</param>
    /// <exception cref="ApiResponseException">The server rejected the watch or sent an error event.</exception>
    public async IAsyncEnumerable<WatchLine<T>> WatchAsync<T>(
        ApiCollection collection,
        string resourceVersion,
        TimeSpan timeout,
        Action<Version> onOpened,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var accept = collection.MetadataOnly ? GetMetadataMediaType("PartialObjectMetadata") : JsonMediaType;
        using var response = await SendGetRequestAsync(collection.BuildWatchPath(resourceVersion, timeout), accept, cancellationToken);
        onOpened(response.Version);
        using var lineReader = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
        while (await lineReader.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.Length > 0)
            {
                yield return WatchLine<T>.Parse(line);
            }
        }
    }

    /// <summary>Probes the API server by requesting a path that needs no special permission.</summary>
    public async Task ProbeAsync(CancellationToken cancellationToken)
    {
        using var response = await SendGetRequestAsync("livez", "*/*", cancellationToken);
    }

    private async Task<HttpResponseMessage> SendGetRequestAsync(string path, string accept, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(client.BaseUri, path)) { Version = HttpVersion.Version20 };
        request.Headers.TryAddWithoutValidation("Accept", accept);
        if (!string.IsNullOrWhiteSpace(serverName))
        {
            // .NET takes the name for SNI and for certificate verification from the Host header.
            request.Headers.Host = serverName;
        }

        if (client.Credentials is { } credentials)
        {
            await credentials.ProcessHttpRequestAsync(request, cancellationToken);
        }

        var response = await client.HttpClient.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        try
        {
            liveness.RecordResponseUnlessServerError(response.StatusCode);
            if (response.IsSuccessStatusCode)
            {
                return response;
            }

            var reason = await ReadErrorMessageAsync(response, cancellationToken);
            throw new ApiResponseException(response.StatusCode, $"{path.Split('?')[0]}: {(int)response.StatusCode}: {reason}")
            {
                RetryAfter = response.Headers.RetryAfter?.Delta,
            };
        }
        catch
        {
            response.Dispose();
            throw;
        }
    }

    private static async Task<Stream> ReadBodyAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        // Buffer the body first, because the deserializer reads synchronously and would block a thread on a slow network.
        await response.Content.LoadIntoBufferAsync(cancellationToken);
        return await response.Content.ReadAsStreamAsync(cancellationToken);
    }

    private static async Task<string> ReadErrorMessageAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        const int MaxLength = 500;
        var body = await response.Content.ReadAsStringAsync(cancellationToken);
        var message = FindStatusMessage(body) ?? body;
        var truncatedMessage = message.Length > MaxLength ? message[..MaxLength] : message;
        return truncatedMessage.Trim();
    }

    private static string? FindStatusMessage(string body)
    {
        try
        {
            return KubernetesJson.Deserialize<V1Status>(body)?.Message;
        }
        catch (JsonException)
        {
            // The response may come from a proxy that does not send JSON.
            return null;
        }
    }
}
