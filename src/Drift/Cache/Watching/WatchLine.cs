namespace GitOpsOperator.Drift.Cache.Watching;

public sealed record WatchLine<T>(WatchEventType Type, T Item)
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    /// <exception cref="JsonException">The line is malformed. The caller must not skip the line.</exception>
    /// <exception cref="ApiResponseException">
    /// The line is an error event. Status 410 means that the resource version is too old to resume the watch.
    /// </exception>
    internal static WatchLine<T> Parse(string line)
    {
        using var document = JsonDocument.Parse(line, ObjectReading.AnyDepth);
        var root = document.RootElement;
        if (
            root.ValueKind != JsonValueKind.Object
            || !root.TryGetProperty("type", out var type)
            || !root.TryGetProperty("object", out var objectJson)
        )
        {
            throw new JsonException("The watch returned a line that is not a valid event");
        }

        return type.GetString() switch
        {
            "ADDED" => new(WatchEventType.Added, ObjectReading.Read<T>(objectJson)),
            "MODIFIED" => new(WatchEventType.Modified, ObjectReading.Read<T>(objectJson)),
            "DELETED" => new(WatchEventType.Deleted, ObjectReading.Read<T>(objectJson)),
            "BOOKMARK" => new(WatchEventType.Bookmark, ObjectReading.Read<T>(objectJson)),
            "ERROR" => throw ToException(KubernetesJson.Deserialize<V1Status>(objectJson.GetRawText())),
            var unknownType => throw new JsonException($"Unknown watch event type '{unknownType}'"),
        };
    }

    private static ApiResponseException ToException(V1Status? status)
    {
        var statusCode = (HttpStatusCode?)status?.Code ?? HttpStatusCode.InternalServerError;
        return new(statusCode, status?.Message ?? "the watch failed without an error message");
    }
}
