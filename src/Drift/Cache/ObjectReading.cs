using System.Text.Json.Serialization;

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

    /// <summary>The API server stores objects that are thousands of levels deep. Each must be separated from its list or event.</summary>
    internal static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    private static readonly JsonSerializerOptions ListOptions = new() { MaxDepth = int.MaxValue };

    /// <summary>Returns the error that prevented deserializing an object, or null if the object was read completely.</summary>
    public static string? FindError(IKubernetesObject<V1ObjectMeta> item) => item.GetAnnotation(ErrorAnnotation);

    public static T MarkUnreadable<T>(T item, Exception error)
        where T : IKubernetesObject<V1ObjectMeta>
    {
        item.Metadata.Annotations = new Dictionary<string, string>(item.Metadata.EnsureAnnotations()) { [ErrorAnnotation] = error.Message };
        return item;
    }

    /// <exception cref="JsonException">The JSON is not an object with metadata.</exception>
    internal static T Read<T>(JsonElement json)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        try
        {
            return RequireMetadata(KubernetesJson.Deserialize<T>(json.GetRawText()));
        }
        catch (Exception error) when (StoredJson.IsContentError(error) && HasMetadata(json))
        {
            var stub = ReadMetadata<T>(json.GetProperty("metadata"));
            if (stub is CustomObject resource && json.TryGetProperty("status", out var status))
            {
                // Without the status, the operator would write it again after each of its own writes.
                resource.Status = StoredJson.TryDeserialize<JsonObject>(status.GetRawText());
            }

            return MarkUnreadable(stub, error);
        }
    }

    /// <summary>Pruning serializes parts of the object, which can fail for a value that could be read.</summary>
    internal static T Prune<T>(T item, Func<T, T> prune)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        try
        {
            return prune(item);
        }
        catch (Exception error) when (StoredJson.IsContentError(error))
        {
            return prune(MarkUnreadable(ReadMetadata<T>(JsonElement.Parse(KubernetesJson.Serialize(item.Metadata))), error));
        }
    }

    /// <summary>Omits the managed fields, which are as deep as the fields that they list.</summary>
    private static T ReadMetadata<T>(JsonElement json)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var metadata = json.ValueKind == JsonValueKind.Object ? JsonObject.Create(json) : null;
        metadata?.Remove("managedFields");
        return RequireMetadata(KubernetesJson.Deserialize<T>(new JsonObject { ["metadata"] = metadata }.ToJsonString()));
    }

    /// <param name="body">A page of a list. The stream must be seekable, because it may be read twice.</param>
    internal static ApiPage<T> ReadPage<T>(Stream body)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        try
        {
            return CreatePage(KubernetesJson.Deserialize<ListBody<T>>(body), listBody => listBody.Items);
        }
        catch (Exception error) when (StoredJson.IsContentError(error))
        {
            body.Position = 0;
            var items = JsonSerializer.Deserialize<ListBody<JsonElement>>(body, ListOptions);
            return CreatePage(items, listBody => listBody.Items?.ConvertAll(Read<T>));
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

    private sealed class ListBody<T>
    {
        [JsonPropertyName("metadata")]
        public V1ListMeta? Metadata { get; set; }

        [JsonPropertyName("items")]
        public List<T>? Items { get; set; }
    }
}
