using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// How long pods of removed shards are kept for queries (<c>spec.shardRetentionPolicy</c>), by prometheus-operator's rules but for two
/// things: where the document says nothing they are kept, and where their history would go with them, too.
/// </summary>
/// <param name="Period">Since the shard scrapes nothing; null where they stay.</param>
public sealed record ShardRetention(TimeSpan? Period)
{
    /// <summary>Annotation with the moments since when removed shards scrape nothing: no object of theirs tells.</summary>
    public const string Annotation = "gitops-operator.dev/removed-shards";

    private static readonly ShardRetention Forever = new((TimeSpan?)null);

    public static ShardRetention FromSpec(SpecNode spec)
    {
        var policy = spec["shardRetentionPolicy"];
        return policy["whenScaled"].Text switch
        {
            _ when !KeptVolumes.Has(spec) => Forever,
            "Delete" => new(TimeSpan.Zero),
            "Retain" when policy["retain"].Exists => PrometheusDuration.TryParse(policy["retain"]["retentionPeriod"].Text, out var period)
            && period > TimeSpan.Zero
                ? new(period)
                : Forever,
            "Retain" => new(Retention.Desired(spec).Time),
            _ => Forever,
        };
    }

    /// <summary>Reads the times from the annotation, keyed by the index of the shard.</summary>
    public static ImmutableSortedDictionary<int, DateTimeOffset> Read(string? annotation) =>
        (annotation ?? "")
            .Split(' ')
            .Select(entry => entry.Split('=', 2))
            .Select(entry =>
                entry is [var index, var since]
                && int.TryParse(index, NumberStyles.None, CultureInfo.InvariantCulture, out var shard)
                && DateTimeOffset.TryParse(since, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var moment)
                    ? (Shard: shard, Since: moment)
                    : ((int Shard, DateTimeOffset Since)?)null
            )
            .OfType<(int Shard, DateTimeOffset Since)>()
            .DistinctBy(entry => entry.Shard)
            .ToImmutableSortedDictionary(entry => entry.Shard, entry => entry.Since);

    public static string Write(ImmutableSortedDictionary<int, DateTimeOffset> removed) =>
        string.Join(' ', removed.Select(entry => string.Create(CultureInfo.InvariantCulture, $"{entry.Key}={entry.Value.UtcDateTime:s}Z")));
}
