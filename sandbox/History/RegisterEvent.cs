using System.Text.Json.Serialization;

namespace GitOpsOperator.Sandbox.History;

[JsonConverter(typeof(JsonStringEnumConverter<RegisterCall>))]
public enum RegisterCall
{
    Get,
    Put,

    /// <summary>A compare-and-swap transaction, which writes a new value if the key has the expected value.</summary>
    Swap,
}

[JsonConverter(typeof(JsonStringEnumConverter<RegisterOutcome>))]
public enum RegisterOutcome
{
    /// <summary>The call is about to be sent.</summary>
    Sent,

    /// <summary>The call succeeded. For a swap, the key had the expected value.</summary>
    Ok,

    /// <summary>The swap failed because the key had a different value.</summary>
    Other,

    /// <summary>etcd rejected the call without any effect.</summary>
    Error,

    /// <summary>No response arrived. The call may have taken effect, or may take effect later.</summary>
    Unknown,
}

/// <summary>One line in the history of the keys that several clients read and write concurrently.</summary>
/// <param name="Number">The ID of the call.</param>
/// <param name="Expected">The value that a swap expects, or null if it expects the key to be absent.</param>
/// <param name="Value">The value that a put or swap writes, or the value that a get returned. It is null if the get found no key.</param>
public sealed record RegisterEvent(
    long Number,
    string Key,
    RegisterCall Call,
    RegisterOutcome Outcome,
    string? Value = null,
    string? Expected = null
);
