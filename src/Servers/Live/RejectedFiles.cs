using System.Text.Json.Serialization;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Servers.Live;

/// <summary>Files that a running server has refused, as they are remembered in the cluster.</summary>
/// <param name="Digest">Digest of the files as a whole.</param>
/// <param name="Error">In the server's own words.</param>
public sealed record RejectedFiles(string Digest, string Error)
{
    /// <summary>
    /// Template hash of the pods that refused them. Pods of another version, image or argument may take the same files. Null if it was not
    /// written down.
    /// </summary>
    public string? Template { get; init; }

    /// <summary>Digest of the files that were published in their place, and were refused as well. Null if none were.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Fallback { get; init; }

    /// <summary>When they were last refused. Null if it was not written down.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>How often they were refused in a row, beyond the first time.</summary>
    public int Repeated { get; init; }

    /// <summary>
    /// It is time to try them once more: what a server refused may have been a full disk, or a file that its kubelet had not brought yet. A
    /// refused reload harms nobody.
    /// </summary>
    [JsonIgnore]
    public bool IsDueAgain { get; init; }

    /// <summary>Returns the same as it is at a moment. The pause doubles with each try.</summary>
    public RejectedFiles AsOf(DateTimeOffset now) => this with { IsDueAgain = At is { } at && now - at >= Pause.After(Repeated + 1) };

    private static readonly Backoff Pause = new(TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(160));
}

/// <param name="Digest">Digest of the files that were to be loaded.</param>
public sealed record ReloadError(string Digest, string Error);
