using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>A configuration that a running server rejected. This record is stored in Kubernetes.</summary>
/// <param name="Digest">The combined digest of all configuration files.</param>
public sealed record RejectedFiles([property: JsonPropertyName("Digest")] string Digest, [property: JsonPropertyName("Error")] string Error)
{
    /// <summary>
    /// The template hash of the pods that rejected the configuration, or null if it was not recorded. Pods with a different version, image
    /// or argument may accept the same configuration.
    /// </summary>
    [JsonPropertyName("Template")]
    public string? TemplateHash { get; init; }

    /// <summary>
    /// The digest of the fallback configuration, if the server rejected that configuration too. Otherwise null. The fallback configuration
    /// is rendered with the last known good Prometheus or Alertmanager manifest.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonPropertyName("Fallback")]
    public string? FallbackDigest { get; init; }

    /// <summary>The time of the last rejection, or null if it was not recorded.</summary>
    [JsonPropertyName("At")]
    public DateTimeOffset? RejectedAt { get; init; }

    /// <summary>The number of consecutive rejections after the first rejection.</summary>
    [JsonPropertyName("Repeated")]
    public int RepeatCount { get; init; }

    /// <summary>
    /// True if the operator should try the rejected configuration again. A rejection can have a temporary cause, such as a full disk or a
    /// file that the kubelet has not delivered yet. Retrying is safe, because a failed reload does not affect the server.
    /// </summary>
    [JsonIgnore]
    public bool IsRetryDue { get; init; }

    /// <summary>
    /// Returns a copy in which <c>IsRetryDue</c> shows whether a retry is due at the given time. The retry delay doubles after each
    /// attempt.
    /// </summary>
    public RejectedFiles WithRetryDueFlag(DateTimeOffset now) =>
        this with
        {
            IsRetryDue = RejectedAt is { } rejectedAt && now - rejectedAt >= RetryBackoff.GetDelay(RepeatCount + 1),
        };

    private static readonly Backoff RetryBackoff = new(TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(160));
}

public sealed record ReloadError(string Digest, string Error);
