using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;

namespace GitOpsOperator.Domains.Valkey.Access;

/// <summary>A response to <c>INFO</c> (https://valkey.io/commands/info/).</summary>
internal sealed class ServerInfo(string text)
{
    private const int Databases = 16;

    private static readonly Version FirstIncompatibleRedis = new(7, 3);

    private readonly ILookup<string, string> _values = text.Split("\r\n")
        .Select(line => line.Split(':', 2))
        .ToLookup(pair => pair[0], pair => pair[^1]);

    public string RunId => this["run_id"] ?? throw new IOException("the server does not report a run_id");

    public bool IsPrimary => this["role"] == "master";

    public bool IsHandingOver => this["master_failover_state"] is not (null or "no-failover");

    private string? this[string name] => _values[name].FirstOrDefault();

    /// <param name="index">The index of the member that has responded.</param>
    public ServerState ToState(ValkeyNames names, int index, ImportSource? import)
    {
        var isLinked = this["master_link_status"] == "up";
        var isLoading = this["loading"] == "1";
        var secondsSinceContact = ParseNumber(this[isLinked ? "master_last_io_seconds_ago" : "master_link_down_since_seconds"]);
        var offset = ParseNumber(this[IsPrimary ? "master_repl_offset" : "slave_repl_offset"]);

        // A replica that has no position in a replication stream reports 0 or 1.
        var hasOffset = offset > 1 && !isLoading;
        var isRewriteScheduled = this["aof_rewrite_scheduled"] == "1";
        var hasRewriteError = this["aof_last_bgrewrite_status"] == "err";
        var databases = _values.Where(entry => entry.Key.StartsWith("db", StringComparison.Ordinal)).ToList();
        var canEvict = this["maxmemory_policy"]?.Split('-')[0] switch
        {
            "noeviction" => false,
            "volatile" => databases.Exists(counts => !counts.First().Split(',').Contains("expires=0")),
            _ => true,
        };
        return new(RunId, IsPrimary ? null : FindUpstream(names, index, import), ParseVersion(this["valkey_version"]))
        {
            IsLinked = isLinked,
            HasTlsLink = ParseNumber(this["master_port"]) == ValkeyNames.TlsPort && names.FindIndex(this["master_host"]) is not null,
            CertificateSerial = this["tls_server_cert_serial"],
            HasExpiredCertificate =
                this["tls_server_cert_serial"] is not (null or "none") && ParseNumber(this["tls_server_cert_expires_in_seconds"]) <= 0,
            Silence = secondsSinceContact is >= 0 and <= int.MaxValue ? TimeSpan.FromSeconds(secondsSinceContact.Value) : TimeSpan.MaxValue,
            History = this["master_replid"] ?? RunId,
            Offset = hasOffset ? offset : null,
            Keys = databases.Sum(counts => ParseNumber(counts.First().Split('=', ',').ElementAtOrDefault(1)) ?? 0),
            IsLoading = isLoading,
            IsCopying = this["master_sync_in_progress"] == "1",
            IsHandingOver = IsHandingOver,
            LacksReplica = this["min_slaves_good_slaves"] is { } count ? count == "0" : null,
            HasForeignReplica = _values
                .Where(entry => entry.Key.StartsWith("slave", StringComparison.Ordinal))
                .Any(entry =>
                    entry.First().Split('=', ',') is ["ip", var host, _, _, "state", "online", ..] && names.FindIndex(host) is null
                ),
            HasDiskError = this["aof_last_write_status"] == "err",
            IsRewriting = this["aof_rewrite_in_progress"] == "1" || (isRewriteScheduled && !hasRewriteError),
            RewriteDuration = TimeSpan.FromSeconds(Math.Clamp(ParseNumber(this["aof_last_rewrite_time_sec"]) ?? 0, 0, int.MaxValue)),
            HasForked = this["rdb_bgsave_in_progress"] == "1" || this["aof_rewrite_in_progress"] == "1",
            HasRewriteError = hasRewriteError,
            LacksCurrentFiles = this["aof_enabled"] == "0" || (isRewriteScheduled && hasRewriteError),
            HasSkippedCommands = ParseNumber(this["unexpected_error_replies"]) > 0,
            MemoryErrors = ParseNumber(this["errorstat_OOM"]?.Split('=')[^1]) ?? 0,
            IsFull = !canEvict && this["maxmemory"] != "0" && ParseNumber(this["current_eviction_exceeded_time"]) >= 1000,
            UsedMemory = ParseNumber(this["used_memory"]) - (ParseNumber(this["mem_not_counted_for_evict"]) ?? 0) ?? long.MaxValue,
            MemoryToLoad = ParseNumber(this["used_memory_peak"]) ?? long.MaxValue,
            IsIncompatible =
                ParseVersion(this["redis_version"]) >= FirstIncompatibleRedis
                || this["cluster_enabled"] == "1"
                || databases.Any(entry => ParseNumber(entry.Key[2..]) >= Databases),
        };
    }

    private int FindUpstream(ValkeyNames names, int index, ImportSource? import) =>
        $"{this["master_host"]}:{this["master_port"]}" switch
        {
            var address when address == $"{import}" => ServerState.ImportedServer,
            _ when ParseNumber(this["master_port"]) is not (ValkeyNames.Port or ValkeyNames.TlsPort) => ServerState.UnknownServer,
            _ when this["master_host"] == ValkeyNames.Loopback => index,
            _ => names.FindIndex(this["master_host"]) ?? ServerState.UnknownServer,
        };

    private static long? ParseNumber(string? digits) => long.TryParse(digits, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static Version ParseVersion(string? value) => Version.TryParse(value, out var version) ? version : new();
}
