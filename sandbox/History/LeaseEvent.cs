using System.Text.Json.Serialization;

namespace GitOpsOperator.Sandbox.History;

[JsonConverter(typeof(JsonStringEnumConverter<LeaseCall>))]
public enum LeaseCall
{
    Grant,

    /// <summary>Writes the lease's key.</summary>
    Attach,

    /// <summary>Sends a keep-alive request for the lease.</summary>
    Renew,

    /// <summary>Reads the lease's key.</summary>
    Read,
    Revoke,
}

[JsonConverter(typeof(JsonStringEnumConverter<LeaseOutcome>))]
public enum LeaseOutcome
{
    /// <summary>The call succeeded. For a read, the key exists.</summary>
    Ok,

    /// <summary>The lease no longer exists. For a read, the key does not exist.</summary>
    Gone,

    /// <summary>The call failed or timed out. It may have taken effect, or may take effect later.</summary>
    Unknown,
}

/// <summary>A completed call on a lease. Each client makes its calls sequentially.</summary>
/// <param name="Lease">The lease ID, which is also part of the key's name.</param>
/// <param name="Sent">The start of the call, in milliseconds on the machine's monotonic clock.</param>
/// <param name="Ended">The end of the call, on the same clock.</param>
/// <param name="Seconds">The lease's TTL. It starts at some point between the start and the end of the call.</param>
/// <param name="Term">The Raft term in the response, or 0 if there was no response.</param>
public sealed record LeaseEvent(long Lease, LeaseCall Call, LeaseOutcome Outcome, long Sent, long Ended, long Seconds = 0, ulong Term = 0)
{
    public static string FormatKey(long lease) => string.Create(System.Globalization.CultureInfo.InvariantCulture, $"lease/{lease}");
}
