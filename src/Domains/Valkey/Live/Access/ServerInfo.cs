namespace GitOpsOperator.Domains.Valkey.Live.Access;

/// <summary>A response to <c>INFO</c> (https://valkey.io/commands/info/).</summary>
internal sealed class ServerInfo(string text)
{
    private static readonly Version FirstForeignRedis = new(7, 3);

    private readonly ILookup<string, string> _valuesByField = text.Split("\r\n")
        .Select(line => line.Split(':', 2))
        .ToLookup(pair => pair[0], pair => pair[^1]);

    public string RunId => this["run_id"] ?? throw new IOException("the server does not report a run_id");

    public bool IsPrimary => this["role"] == "master";

    public bool IsHandingOver => this["master_failover_state"] is not (null or "no-failover");

    /// <summary>The databases that have keys. Redis 8 also reports fields such as <c>db0_distrib_strings_sizes</c>.</summary>
    public IEnumerable<(long Index, string Statistics)> Databases =>
        from entry in _valuesByField
        let index = entry.Key.StartsWith("db", StringComparison.Ordinal) ? ParseNumber(entry.Key["db".Length..]) : null
        where index is not null
        select (index.Value, entry.First());

    private string? this[string name] => _valuesByField[name].FirstOrDefault();

    /// <param name="memberIndex">The index of the member that has responded.</param>
    public ServerState ToState(ValkeyNames names, int memberIndex, ImportSource? import)
    {
        var isLinked = this["master_link_status"] == "up";
        var isLoading = this["loading"] == "1";
        var offset = IsPrimary ? ParseNumber(this["master_repl_offset"]) : ParseNumber(this["slave_repl_offset"]);

        // A replica that has no position in a replication stream reports 0 or 1.
        var hasOffset = offset > 1 && !isLoading;
        var hasRewriteError = this["aof_last_bgrewrite_status"] == "err";
        var isRewriteScheduled = this["aof_rewrite_scheduled"] == "1";
        var isHealthyRewriteScheduled = isRewriteScheduled && !hasRewriteError;
        var isRetryScheduled = isRewriteScheduled && hasRewriteError;
        var databases = Databases.ToList();
        var millisecondsAboveMaxMemory = ParseNumber(this["current_eviction_exceeded_time"]);
        var uncountedMemory = ParseNumber(this["mem_not_counted_for_evict"]) ?? 0;
        var promotionOffset = ParseNumber(this["second_repl_offset"]);
        var hasNeverReplicated = this["repl_backlog_active"] == "0" && this["total_net_repl_output_bytes"] == "0" && promotionOffset < 0;
        var upstreamIndex = IsPrimary ? (int?)null : FindUpstreamIndex(names, memberIndex, import);
        return new(RunId, upstreamIndex, ParseVersion(this["valkey_version"]))
        {
            IsLinked = isLinked,
            HasTlsLink = ParseNumber(this["master_port"]) == ValkeyNames.TlsPort && names.FindIndex(this["master_host"]) is not null,
            CertificateSerial = this["tls_server_cert_serial"],
            HasExpiredCertificate =
                this["tls_server_cert_serial"] is not (null or "none") && ParseNumber(this["tls_server_cert_expires_in_seconds"]) <= 0,
            Silence = GetTimeSincePrimaryContact(isLinked),
            History = this["master_replid"] ?? RunId,
            Offset = hasOffset ? offset : null,
            Predecessor = promotionOffset > 0 ? (this["master_replid2"] ?? "", promotionOffset.Value - 1) : null,
            AwaitsFirstReplica = IsPrimary && hasNeverReplicated,
            Keys = databases.Sum(database => ParseKeyCount(database.Statistics)),
            IsLoading = isLoading,
            IsCopying = this["master_sync_in_progress"] == "1",
            IsHandingOver = IsHandingOver,
            LacksReplica = this["min_slaves_good_slaves"] is { } replicaCount ? replicaCount == "0" : null,
            HasForeignReplica = HasReplicaOutsideCluster(names),
            HasDiskError = this["aof_last_write_status"] == "err",
            IsRewriting = this["aof_rewrite_in_progress"] == "1" || isHealthyRewriteScheduled,
            RewriteDuration = TimeSpan.FromSeconds(Math.Clamp(ParseNumber(this["aof_last_rewrite_time_sec"]) ?? 0, 0, int.MaxValue)),
            HasForked = this["rdb_bgsave_in_progress"] == "1" || this["aof_rewrite_in_progress"] == "1",
            HasRewriteError = hasRewriteError,
            LacksCurrentFiles = this["aof_enabled"] == "0" || isRetryScheduled,
            HasSkippedCommands = ParseNumber(this["unexpected_error_replies"]) > 0,
            MemoryErrors = ParseNumber(this["errorstat_OOM"]?.Split('=')[^1]) ?? 0,
            IsFull = !CanEvictKeys(databases) && this["maxmemory"] != "0" && millisecondsAboveMaxMemory >= 1000,
            UsedMemory = (ParseNumber(this["used_memory"]) - uncountedMemory) ?? long.MaxValue,
            Connections = ParseNumber(this["connected_clients"]),
            MemoryToLoad = ParseNumber(this["used_memory_peak"]) ?? long.MaxValue,
            HasForeignFormat = ParseVersion(this["redis_version"]) >= FirstForeignRedis,
            EvictionPolicy = this["maxmemory_policy"],
            IsInClusterMode = this["cluster_enabled"] == "1",
            HighestDatabase = databases.Select(database => database.Index).DefaultIfEmpty().Max(),
            FullCopies = ParseNumber(this["sync_full"]) ?? 0,
        };
    }

    private TimeSpan GetTimeSincePrimaryContact(bool isLinked)
    {
        var fieldName = isLinked ? "master_last_io_seconds_ago" : "master_link_down_since_seconds";
        var seconds = ParseNumber(this[fieldName]);
        return seconds is >= 0 and <= int.MaxValue ? TimeSpan.FromSeconds(seconds.Value) : TimeSpan.MaxValue;
    }

    private bool CanEvictKeys(List<(long Index, string Statistics)> databases) =>
        this["maxmemory_policy"]?.Split('-')[0] switch
        {
            "noeviction" => false,
            "volatile" => databases.Exists(database => HasExpiringKeys(database.Statistics)),
            _ => true,
        };

    private static bool HasExpiringKeys(string databaseStatistics) => !databaseStatistics.Split(',').Contains("expires=0");

    private bool HasReplicaOutsideCluster(ValkeyNames names) =>
        _valuesByField
            .Where(field => field.Key.StartsWith("slave", StringComparison.Ordinal))
            .Select(field => field.First().Split('=', ','))
            .Any(replicaWords => replicaWords is ["ip", var host, _, _, "state", "online", ..] && names.FindIndex(host) is null);

    private static long ParseKeyCount(string databaseStatistics) =>
        ParseNumber(databaseStatistics.Split('=', ',').ElementAtOrDefault(1)) ?? 0;

    private int FindUpstreamIndex(ValkeyNames names, int ownIndex, ImportSource? import)
    {
        var (host, port) = (this["master_host"], this["master_port"]);
        if ($"{host}:{port}" == $"{import}")
        {
            return ServerState.ImportedServer;
        }

        if (ParseNumber(port) is not (ValkeyNames.Port or ValkeyNames.TlsPort))
        {
            return ServerState.UnknownServer;
        }

        return host == ValkeyNames.Loopback ? ownIndex : names.FindIndex(host) ?? ServerState.UnknownServer;
    }

    private static long? ParseNumber(string? digits) => long.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static Version ParseVersion(string? value) => Version.TryParse(value, out var version) ? version : new();
}
