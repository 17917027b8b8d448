namespace GitOpsOperator.Domains.Prometheus.Live;

/// <param name="Ready">True if the process has replayed its write-ahead log and serves queries.</param>
/// <param name="ConfigurationDigest">The digest marker of the loaded configuration, or null if the configuration has no marker.</param>
/// <param name="RuleMarks">The markers of the loaded rule files, each with a digest and a generation.</param>
/// <param name="ReloadSucceeded">True if the last reload succeeded, regardless of which files it loaded.</param>
/// <param name="RuleGroups">The number of loaded rule groups, excluding marker groups.</param>
public sealed record PrometheusProcess(
    string Version,
    bool Ready,
    string? ConfigurationDigest,
    ImmutableSortedSet<string> RuleMarks,
    bool ReloadSucceeded,
    int RuleGroups
) : ServerLive(Version, Ready, ReloadSucceeded)
{
    /// <summary>The parsed version, or null if the process reports an invalid version number.</summary>
    public PrometheusVersion? Release => PrometheusVersion.TryParse(Version, out var release) ? release : null;

    /// <summary>The generation marker of the loaded configuration, or null if the configuration has no such marker.</summary>
    public string? ConfigurationGeneration { get; init; }

    public string? ConfigurationMark => PrometheusMarkers.Combine(ConfigurationDigest, ConfigurationGeneration);

    /// <summary>The digest markers of the loaded scrape job files.</summary>
    public ImmutableSortedSet<string> JobMarks { get; init; } = [];

    /// <summary>The digest of the configuration and rules that the process reports, or null if they were not queried.</summary>
    public string? ReportedDigest { get; init; }

    /// <summary>The retention in effect, or null if the process does not report a retention.</summary>
    public Retention? Retention { get; init; }

    /// <summary>The number of shards that share the targets in the loaded configuration, or 0 if this shard scrapes no targets.</summary>
    public int ScrapingShards { get; init; }

    /// <summary>The longest scrape interval of any job, or zero if the configuration has no interval.</summary>
    public TimeSpan ScrapeInterval { get; init; }

    /// <summary>The jobs, rules and alerting settings that the health checks judge.</summary>
    public LoadedWork Work { get; init; } = LoadedWork.None;

    /// <summary>The names of the alerts that another replica fires, and that this recently started process has yet to fire.</summary>
    public ImmutableSortedSet<string> AwaitedAlerts { get; init; } = [];

    /// <summary>The alerts that a replica with an earlier pod template fires, and that this process may have lost.</summary>
    public ImmutableArray<LostAlert> LostAlerts { get; init; } = [];

    /// <summary>
    /// The target counts, or null if the operator did not query them. The operator queries the counts only while the replicas of a shard
    /// run different versions.
    /// </summary>
    public ScrapedTargets? Targets { get; init; }

    /// <summary>
    /// The age and size of the stored data, or null if unknown. The operator queries these values only when the retention is about to be
    /// shortened.
    /// </summary>
    public HistoryLive? History { get; init; }
}

/// <param name="IsCertain">False while the alert may still appear, or resolve on the other replica.</param>
public sealed record LostAlert(string Name, bool IsCertain)
{
    public string? Severity { get; init; }

    /// <summary>A selector that the alert reads and that has no new samples, or null.</summary>
    public string? MissingInput { get; init; }
}

/// <param name="Age">The age of the oldest sample.</param>
/// <param name="Bytes">The total size of the blocks on the volume. Data that is only in memory is not counted.</param>
public sealed record HistoryLive(TimeSpan Age, long Bytes);

/// <param name="Known">The number of targets that have been scraped at least once.</param>
/// <param name="Up">The number of targets whose last scrape succeeded.</param>
public sealed record ScrapedTargets(int Known, int Up);

public static class PrometheusReplicas
{
    /// <summary>Returns the status of the replica's Prometheus process, or null if the process is unresponsive.</summary>
    public static PrometheusProcess? GetProcess(this ReplicaLive replica) => (PrometheusProcess?)replica.Server;

    public static ImmutableArray<LoadedAlertRule> ListAlertRules(this ReplicaLive replica) => replica.GetProcess()?.Work.AlertRules ?? [];

    /// <summary>Returns the marker that a process reports after it loads the shard's current configuration.</summary>
    public static string? GetConfigurationMark(this ShardLive shard) =>
        PrometheusMarkers.Combine(shard.ConfigurationDigest, shard.ConfigurationGeneration);

    public static IEnumerable<string> ListJobMarks(this ShardLive shard) => JobSecrets.ListMarkers(shard.AdditionalFiles);
}
