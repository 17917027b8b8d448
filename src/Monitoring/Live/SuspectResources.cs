using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>
/// The selected resources that may have caused a server to reject its configuration. The operator keeps the last known good version of
/// these resources. A selected resource is a manifest that contributes to the configuration, such as a monitor, a rule or an
/// AlertmanagerConfig.
/// </summary>
public sealed record SuspectResources(ImmutableSortedDictionary<string, SuspectResource> ByName)
{
    public const string SecretKey = "suspects.json";

    /// <summary>The key for the portion of the configuration that comes from the Prometheus or Alertmanager manifest itself.</summary>
    public const string ManifestKey = "";

    public static readonly SuspectResources None = new(ImmutableSortedDictionary.Create<string, SuspectResource>(StringComparer.Ordinal));

    /// <summary>
    /// The delay before a rejected resource is retried. A rejection can have a temporary cause, such as a full disk or a file that the
    /// kubelet has not delivered yet.
    /// </summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(30);

    public bool IsAnyUntried => ByName.Values.Any(suspect => suspect.IsUntried);

    public SuspectResources With(IEnumerable<KeyValuePair<string, SuspectResource>> suspects) => new(ByName.SetItems(suspects));

    /// <summary>
    /// Returns a copy that marks resources for a retry. This affects only resources that the operator held back together to isolate an
    /// error and has not retried yet.
    /// </summary>
    public SuspectResources WithUntriedReleased()
    {
        var suspectsByName = ByName;
        foreach (var (name, suspect) in ByName)
        {
            if (suspect.IsUntried)
            {
                suspectsByName = suspectsByName.SetItem(name, suspect with { IsReleased = true });
            }
        }

        return new(suspectsByName);
    }

    public SuspectResources WithoutExpired(DateTimeOffset now)
    {
        var expiredNames = ByName.Keys.Where(name => now - ByName[name].RejectedAt >= RetryDelay);
        return new(ByName.RemoveRange(expiredNames));
    }

    /// <summary>Parses the Secret entry. Returns an empty collection if the entry is missing or invalid.</summary>
    public static SuspectResources Parse(byte[]? content) =>
        StoredJson.TryDeserialize<Dictionary<string, SuspectResource>>(content) is { } suspects ? None.With(suspects) : None;

    /// <summary>Serializes the suspected resources. Returns null if there are no such resources.</summary>
    public byte[]? Serialize() => ByName.IsEmpty ? null : JsonSerializer.SerializeToUtf8Bytes(ByName);
}

/// <param name="Digest">
/// The digest of the rejected version of the resource. If a user edits the resource, it is no longer suspected.
/// </param>
/// <param name="Template">
/// The template hash of the pods that rejected the resource. Pods with a different version, image or argument may accept the resource.
/// </param>
/// <param name="Error">The server's error message, or null if the resource was held back as part of a group.</param>
public sealed record SuspectResource(
    [property: JsonPropertyName("Digest")] string Digest,
    [property: JsonPropertyName("Template")] string Template,
    [property: JsonPropertyName("Error")] string? Error
)
{
    [JsonPropertyName("At")]
    public DateTimeOffset RejectedAt { get; init; }

    /// <summary>
    /// The digest of the resource when it is rendered with the current Prometheus or Alertmanager manifest from Git. Set only if the
    /// rejected configuration was rendered with the previous version of that manifest.
    /// </summary>
    [JsonPropertyName("DigestInGit")]
    public string? DigestInGit { get; init; }

    /// <summary>
    /// True if the operator has added the resource back to the configuration, to test whether the servers accept the resource.
    /// </summary>
    [JsonPropertyName("IsReleased")]
    public bool IsReleased { get; init; }

    public bool MatchesDigest(string digest) => digest == Digest || digest == DigestInGit;

    [JsonIgnore]
    public bool IsUntried => Error is null && !IsReleased;

    [JsonIgnore]
    public string Reason =>
        Error is null
            ? "a replica rejected an update that changed several resources. The operator is isolating the resource that caused the error"
            : $"a replica rejected this resource: {Error}";
}
