using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Live.Access;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>One Prometheus process.</summary>
/// <param name="Ready">Its history has been replayed and it serves queries.</param>
/// <param name="ConfigurationDigest">That its configuration in force bears; null where it bears none.</param>
/// <param name="RuleMarks">That its rule files in force bear: digest and generation.</param>
/// <param name="ReloadSucceeded">Whether the last reload, of whatever files, succeeded.</param>
/// <param name="RuleGroups">Groups in force, without those that only bear a digest.</param>
public sealed record PrometheusProcess(
    string Version,
    bool Ready,
    string? ConfigurationDigest,
    ImmutableSortedSet<string> RuleMarks,
    bool ReloadSucceeded,
    int RuleGroups
) : ServerLive(Version, Ready, ReloadSucceeded)
{
    /// <summary>Null where its version is that of no release.</summary>
    public PrometheusVersion? Release => PrometheusVersion.TryParse(Version, out var release) ? release : null;

    /// <summary>That its configuration in force bears; null where it bears none.</summary>
    public string? ConfigurationGeneration { get; init; }

    public string? ConfigurationMark => PrometheusMarkers.Combine(ConfigurationDigest, ConfigurationGeneration);

    /// <summary>That the files of jobs bear that it has read.</summary>
    public ImmutableSortedSet<string> JobMarks { get; init; } = [];

    /// <summary>Digest of all that it shows of its configuration and rules; null where it was not asked.</summary>
    public string? Shown { get; init; }

    /// <summary>The retention in force. Null if the process does not report it.</summary>
    public Retention? Retention { get; init; }

    /// <summary>Among how many shards its configuration divides the targets; 0 where it has none.</summary>
    public int ScrapingShards { get; init; }

    /// <summary>The longest of its jobs; zero where it has none.</summary>
    public TimeSpan ScrapeInterval { get; init; }

    /// <summary>Rules whose last evaluation failed.</summary>
    public int FailingRules { get; init; }

    /// <summary>What it has scraped; null where it was not asked, which it is only beside a replica of another version.</summary>
    public ScrapedTargets? Targets { get; init; }

    /// <summary>Null where it was not asked, which it is only where some of it is to go, or where it did not tell.</summary>
    public HistoryLive? History { get; init; }
}

/// <summary>What a process holds.</summary>
/// <param name="Age">Of the oldest sample.</param>
/// <param name="Bytes">Of all blocks on its volume; what is in memory only is not counted.</param>
public sealed record HistoryLive(TimeSpan Age, long Bytes);

/// <param name="Known">Targets that have been scraped at all.</param>
/// <param name="Up">Those of them whose last scrape succeeded.</param>
public sealed record ScrapedTargets(int Known, int Up);

/// <summary>What a replica and its shard say of Prometheus' own files.</summary>
public static class PrometheusReplicas
{
    /// <summary>Returns what the replica's Prometheus says. Null if it does not answer.</summary>
    public static PrometheusProcess? Process(this ReplicaLive replica) => (PrometheusProcess?)replica.Server;

    /// <summary>Returns what a process bears that has read the shard's configuration as it was written.</summary>
    public static string? ConfigurationMark(this ShardLive shard) =>
        PrometheusMarkers.Combine(shard.ConfigurationDigest, shard.ConfigurationGeneration);

    /// <summary>Returns what a process bears that has read the shard's further files, which hold jobs.</summary>
    public static IEnumerable<string> JobMarks(this ShardLive shard) => JobSecrets.MarksOf(shard.FurtherFiles);
}
