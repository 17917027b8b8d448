namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Determines how long the pods of a removed shard are retained for queries after a scale-down (<c>spec.shardRetentionPolicy</c>). The
/// behavior follows prometheus-operator, with two exceptions. Pods are retained if the manifest sets no policy. Pods are also retained if
/// deleting them would delete their data.
/// </summary>
/// <param name="Period">
/// The retention period, measured from the time that the shard stops scraping. Null to retain the pods indefinitely.
/// </param>
public sealed record ShardRetention(TimeSpan? Period)
{
    /// <summary>
    /// The annotation that records when each removed shard stopped scraping. That time cannot be derived from the shard's own Kubernetes
    /// objects.
    /// </summary>
    public const string Annotation = "gitops-operator.dev/removed-shards";

    private static readonly ShardRetention Forever = new((TimeSpan?)null);

    public static ShardRetention FromSpec(SpecNode spec)
    {
        if (!KeptVolumes.SurviveScaleDown(spec))
        {
            return Forever;
        }

        var policy = spec["shardRetentionPolicy"];
        var hasPeriod = PrometheusDuration.TryParse(policy["retain"]["retentionPeriod"].Text, out var period) && period > TimeSpan.Zero;
        return policy["whenScaled"].Text switch
        {
            "Delete" => new(TimeSpan.Zero),
            "Retain" when !policy["retain"].Exists => new(Retention.FromSpec(spec).Time),
            "Retain" when hasPeriod => new(period),
            _ => Forever,
        };
    }

    /// <summary>Parses the times in the annotation, keyed by shard index.</summary>
    public static ImmutableSortedDictionary<int, DateTimeOffset> ParseRemovalTimes(string? annotation)
    {
        var removalTimeByShard = new Dictionary<int, DateTimeOffset>();
        foreach (var removal in (annotation ?? "").Split(' '))
        {
            if (
                removal.Split('=', 2) is [var indexText, var timestamp]
                && int.TryParse(indexText, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
                && DateTimeOffset.TryParse(timestamp, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var removedAt)
            )
            {
                removalTimeByShard.TryAdd(shard, removedAt);
            }
        }

        return removalTimeByShard.ToImmutableSortedDictionary();
    }

    public static string FormatRemovalTimes(ImmutableSortedDictionary<int, DateTimeOffset> removedShards) =>
        string.Join(
            ' ',
            removedShards.Select(removal => string.Create(CultureInfo.InvariantCulture, $"{removal.Key}={removal.Value.UtcDateTime:s}Z"))
        );
}
