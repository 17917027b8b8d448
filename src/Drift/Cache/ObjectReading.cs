using System.Text.Json;
using System.Text.Json.Serialization;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Deserializes Kubernetes objects one at a time, so that a malformed object affects only the cluster that it belongs to. If an object
/// cannot be deserialized, only its metadata and the error are kept.
/// </summary>
public static class ObjectReading
{
    /// <summary>
    /// The annotation that holds the deserialization error. It exists only in memory and is never sent by the API server.
    /// </summary>
    private const string ErrorAnnotation = "gitops-operator.dev/unreadable";

    /// <summary>Returns the error that prevented deserializing an object, or null if the object was read completely.</summary>
    public static string? FindError(IKubernetesObject<V1ObjectMeta> item) => item.GetAnnotation(ErrorAnnotation);

    /// <exception cref="JsonException">The JSON is not an object with metadata.</exception>
    internal static T Read<T>(JsonElement json)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        try
        {
            return RequireMetadata(KubernetesJson.Deserialize<T>(json.GetRawText()));
        }
        catch (Exception error) when (IsDeserializationError(error) && HasMetadata(json))
        {
            var metadataJson = json.GetProperty("metadata").GetRawText();
            var metadataOnlyObject = RequireMetadata(KubernetesJson.Deserialize<T>($$"""{"metadata":{{metadataJson}}}"""));
            metadataOnlyObject.Metadata.Annotations ??= new Dictionary<string, string>();
            metadataOnlyObject.Metadata.Annotations[ErrorAnnotation] = error.Message;
            return metadataOnlyObject;
        }
    }

    /// <param name="body">A page of a list. The stream must be seekable, because it may be read twice.</param>
    internal static ApiPage<T> ReadPage<T>(Stream body)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        try
        {
            return CreatePage(KubernetesJson.Deserialize<ListBody<T>>(body), listBody => listBody.Items);
        }
        catch (Exception error) when (IsDeserializationError(error))
        {
            body.Position = 0;
            return CreatePage(KubernetesJson.Deserialize<ListBody<JsonElement>>(body), listBody => listBody.Items?.ConvertAll(Read<T>));
        }
    }

    private static ApiPage<T> CreatePage<TItem, T>(ListBody<TItem>? listBody, Func<ListBody<TItem>, List<T>?> getItems)
    {
        if (listBody is null)
        {
            throw new JsonException("The API server's response is null");
        }

        var isLastPage = string.IsNullOrEmpty(listBody.Metadata?.ContinueProperty);
        var continueToken = isLastPage ? null : listBody.Metadata?.ContinueProperty;
        return new(getItems(listBody) ?? [], listBody.Metadata?.ResourceVersion, continueToken);
    }

    private static bool HasMetadata(JsonElement json) => json.ValueKind == JsonValueKind.Object && json.TryGetProperty("metadata", out _);

    private static T RequireMetadata<T>(T? liveObject)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        liveObject is { Metadata: not null } ? liveObject : throw new JsonException("The API server returned an object without metadata");

    /// <summary>
    /// Returns whether an exception indicates malformed content. The client's converters for quantities, times and numbers throw several
    /// exception types.
    /// </summary>
    private static bool IsDeserializationError(Exception error) =>
        error
            is JsonException
                or FormatException
                or ArgumentException
                or OverflowException
                or InvalidOperationException
                or NotSupportedException;

    private sealed class ListBody<T>
    {
        [JsonPropertyName("metadata")]
        public V1ListMeta? Metadata { get; set; }

        [JsonPropertyName("items")]
        public List<T>? Items { get; set; }
    }
}
