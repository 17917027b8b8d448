using System.Text.Json.Serialization;

namespace GitOpsOperator.Sandbox.History;

/// <summary>The known state of a put.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<PutOutcome>))]
public enum PutOutcome
{
    /// <summary>The put is about to be sent, and the call has not completed.</summary>
    Sent,

    /// <summary>etcd acknowledged the put, so the key must exist from now on.</summary>
    Ok,

    /// <summary>etcd rejected the put, so the key was not written.</summary>
    Error,

    /// <summary>No response arrived, so the key may or may not have been written.</summary>
    Unknown,
}

/// <summary>One line of a history file.</summary>
/// <param name="Number">The put's sequence number, which determines its key and value.</param>
/// <param name="At">The time in milliseconds since the Unix epoch, so that other processes can correlate their events.</param>
/// <param name="Revision">The etcd revision after the put, or null if the put was not acknowledged.</param>
public sealed record PutEvent(long Number, long At, PutOutcome Outcome, long? Revision = null, string? Detail = null);
