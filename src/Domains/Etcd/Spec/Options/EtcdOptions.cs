using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Etcd.Spec.Options;

/// <summary>The etcd settings in <c>spec.options</c>. A null property selects the default of etcd or of the operator.</summary>
public sealed record EtcdOptions
{
    public static readonly EtcdOptions None = new();

    /// <summary>The numeric options. Each entry links a field in <c>fields.txt</c> to a property and an etcd flag.</summary>
    internal static readonly ImmutableArray<EtcdNumericOption> NumericOptions =
    [
        new("snapshotCount", "snapshot-count", options => options.SnapshotCount, (options, value) => options with { SnapshotCount = value })
        {
            HasOwnDefault = true,
        },
        new(
            "heartbeatInterval",
            "heartbeat-interval",
            options => options.HeartbeatInterval,
            (options, value) => options with { HeartbeatInterval = (int?)value }
        ),
        new(
            "electionTimeout",
            "election-timeout",
            options => options.ElectionTimeout,
            (options, value) => options with { ElectionTimeout = (int?)value }
        ),
    ];

    // etcd requires the election timeout to span at least this many heartbeats (Validate in server/embed/config.go).
    internal const int HeartbeatsPerElection = 5;

    /// <summary>The database size in bytes at which a member starts to reject writes.</summary>
    [AlwaysStored]
    [JsonPropertyName("QuotaBackendBytes")]
    public long? QuotaBackendBytes { get; init; }

    [AlwaysStored]
    [JsonPropertyName("AutoCompaction")]
    public EtcdAutoCompaction? AutoCompaction { get; init; }

    /// <summary>The number of committed entries between two Raft snapshots.</summary>
    [AlwaysStored]
    [JsonPropertyName("SnapshotCount")]
    public long? SnapshotCount { get; init; }

    /// <summary>The time between heartbeats, in milliseconds.</summary>
    [AlwaysStored]
    [JsonPropertyName("HeartbeatInterval")]
    public int? HeartbeatInterval { get; init; }

    /// <summary>The election timeout in milliseconds. It must be at least five times the heartbeat interval.</summary>
    [AlwaysStored]
    [JsonPropertyName("ElectionTimeout")]
    public int? ElectionTimeout { get; init; }

    /// <summary>Additional etcd flags, keyed by name without leading dashes.</summary>
    [JsonPropertyName("ExtraFlags")]
    public ImmutableSortedDictionary<string, string> ExtraFlags { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>
    /// The options as etcd command-line arguments, in a stable order. Options for which the operator has its own default are omitted.
    /// </summary>
    [JsonIgnore]
    public ImmutableArray<string> Flags =>
        [
            .. FormatFlag("quota-backend-bytes", QuotaBackendBytes),
            .. FormatCompactionFlags(AutoCompaction),
            .. NumericOptions.Where(option => !option.HasOwnDefault).SelectMany(option => FormatFlag(option.Flag, option.GetValue(this))),
            .. ExtraFlags.Select(flag => $"--{flag.Key}={flag.Value}"),
        ];

    // Immutable dictionaries compare by reference, but specs with the same content must be equal.
    public bool Equals(EtcdOptions? other)
    {
        if (ReferenceEquals(this, other))
        {
            return true;
        }

        return other is not null
            && QuotaBackendBytes == other.QuotaBackendBytes
            && AutoCompaction == other.AutoCompaction
            && SnapshotCount == other.SnapshotCount
            && HeartbeatInterval == other.HeartbeatInterval
            && ElectionTimeout == other.ElectionTimeout
            && HasSameExtraFlags(other);
    }

    private bool HasSameExtraFlags(EtcdOptions other)
    {
        if (ExtraFlags.Count != other.ExtraFlags.Count)
        {
            return false;
        }

        return ExtraFlags.IsEmpty || ExtraFlags.SequenceEqual(other.ExtraFlags);
    }

    public override int GetHashCode() =>
        HashCode.Combine(SnapshotCount, QuotaBackendBytes, AutoCompaction, HeartbeatInterval, ElectionTimeout, ExtraFlags.Count);

    private static string[] FormatCompactionFlags(EtcdAutoCompaction? compaction) =>
        compaction is null ? [] : [$"--auto-compaction-mode={compaction.Mode}", $"--auto-compaction-retention={compaction.Retention}"];

    private static string[] FormatFlag(string name, long? value) =>
        value is { } number ? [string.Create(CultureInfo.InvariantCulture, $"--{name}={number}")] : [];
}

/// <param name="Name">The name of the field in <c>spec.options</c>.</param>
/// <param name="Flag">The name of the etcd flag without leading dashes.</param>
/// <param name="GetValue">Returns the option's value, or null if the manifest does not set it.</param>
internal sealed record EtcdNumericOption(
    string Name,
    string Flag,
    Func<EtcdOptions, long?> GetValue,
    Func<EtcdOptions, long?, EtcdOptions> WithValue
)
{
    /// <summary>Whether the operator has its own default for the option. If so, the rendered pod always has the flag.</summary>
    public bool HasOwnDefault { get; init; }
}

/// <param name="Mode"><c>periodic</c> or <c>revision</c>.</param>
/// <param name="Retention">A duration such as <c>1h</c>, or a number of revisions.</param>
public sealed record EtcdAutoCompaction(
    [property: JsonPropertyName("Mode")] string Mode,
    [property: JsonPropertyName("Retention")] string Retention
);
