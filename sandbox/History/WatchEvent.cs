using System.Text.Json.Serialization;

namespace GitOpsOperator.Sandbox.History;

[JsonConverter(typeof(JsonStringEnumConverter<WatchEventKind>))]
public enum WatchEventKind
{
    /// <summary>A new client started watching.</summary>
    Begun,

    /// <summary>The same client resumed its watch on a new stream.</summary>
    Resumed,

    /// <summary>The client received a put event.</summary>
    Put,

    /// <summary>etcd reported that the client's next revision was compacted.</summary>
    Compacted,
}

/// <summary>One line in the log of a client that watches the keys of a <see cref="PutHistory"/>.</summary>
/// <param name="Revision">For a put, its revision. For other entries, the revision at which the watch continues.</param>
/// <param name="Number">The put's number, or 0 for other entries.</param>
public sealed record WatchEvent(WatchEventKind News, long Revision, long Number = 0);
