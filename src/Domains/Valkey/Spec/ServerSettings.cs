using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <summary>The settings that the operator compares and applies, in the form that <c>CONFIG GET</c> returns.</summary>
/// <param name="Text">The settings as lines of a configuration file.</param>
internal sealed record ServerSettings([property: JsonPropertyName("Text")] string Text)
{
    public const string MaxMemory = "maxmemory";
    public const string Policy = "maxmemory-policy";
    public const string Backlog = "repl-backlog-size";
    public const string ExpireEffort = "active-expire-effort";

    public static readonly TimeSpan DefaultFenceLag = TimeSpan.FromSeconds(5);

    private const string FenceLag = "min-replicas-max-lag";
    private const string Hz = "hz";
    private const string ScriptThreshold = "busy-reply-threshold";
    private const long MinBacklog = 16 << 10;
    private const long MaxBacklog = 10 << 20;

    /// <summary>Records store these settings in this order, followed by the other settings that differ from their defaults.</summary>
    private static readonly string[] AlwaysListed =
    [
        "appendonly",
        "aof-use-rdb-preamble",
        "repl-diskless-load",
        "repl-diskless-sync-delay",
        "repl-ping-replica-period",
        "replica-serve-stale-data",
        FenceLag,
        "replica-priority",
        MaxMemory,
        Backlog,
        Policy,
        "appendfsync",
        "timeout",
        "tcp-keepalive",
    ];

    public static ImmutableArray<string> Names { get; } =
    [.. AlwaysListed.Union(SettingDefinition.Compared.Keys.Order(StringComparer.Ordinal))];

    public static ServerSettings None { get; } = new("");

    public static bool IsFixed(string name) => SettingDefinition.Compared.GetValueOrDefault(name)?.Kind == SettingKind.Fixed;

    /// <param name="findValue">Returns the value of a setting, or null for its default.</param>
    public static ServerSettings Create(Func<string, string?> findValue)
    {
        var lines = new List<string>();
        foreach (var name in Names)
        {
            var setting = SettingDefinition.Compared[name];
            var value = setting.Format.NormalizeObserved(findValue(name) ?? setting.Default);
            if (value != setting.Default || AlwaysListed.Contains(name))
            {
                lines.Add($"{name} {value}\n");
            }
        }

        return new(string.Concat(lines));
    }

    public IEnumerable<(string Name, string Value)> ListValues() =>
        from line in Text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
        let words = line.Split(' ', 2)
        select (words[0], words[^1]);

    public IEnumerable<(string Name, string Before, string After)> ListChangesFrom(ServerSettings previous)
    {
        var (oldValues, newValues) = (previous.ListValues().ToList(), ListValues().ToList());
        var names = newValues.Except(oldValues).Concat(oldValues.Except(newValues)).Select(setting => setting.Name).Distinct();
        return names
            .Select(name => (Name: name, Before: previous.FindValue(name), After: FindValue(name)))
            .Where(change => change.Before != change.After);
    }

    /// <summary>Lists the changes with readable sizes, unless the rounding would hide the difference.</summary>
    public IEnumerable<(string Name, string Before, string After)> DescribeChangesFrom(ServerSettings previous)
    {
        foreach (var (name, oldValue, newValue) in ListChangesFrom(previous))
        {
            var format = SettingDefinition.Find(name)?.Format ?? new(definition: "");
            var (roundedOldValue, roundedNewValue) = (format.FormatForDisplay(oldValue), format.FormatForDisplay(newValue));
            yield return roundedOldValue == roundedNewValue ? (name, oldValue, newValue) : (name, roundedOldValue, roundedNewValue);
        }
    }

    public string FindValue(string name) => ListValues().FirstOrDefault(setting => setting.Name == name).Value ?? FindDefault(name);

    public string GetKeyspaceEvents() => FindValue("notify-keyspace-events");

    /// <summary>A backlog that the manifest has set is kept.</summary>
    public ServerSettings WithMaxMemory(string bytes)
    {
        var hasDefaultBacklog = FindValue(Backlog) == ComputeBacklog(FindValue(MaxMemory));
        return WithReplacedValues(name =>
            name switch
            {
                MaxMemory => bytes,
                Backlog when hasDefaultBacklog => ComputeBacklog(bytes),
                _ => null,
            }
        );
    }

    public ServerSettings WithRelaxedVersionCheck() =>
        FindValue("rdb-version-check") == "relaxed" ? this : new($"{Text}rdb-version-check relaxed\n");

    /// <summary>
    /// Returns the defaults that depend on <c>failover.after</c>. Before a failover is due, an isolated primary must reject writes, and a
    /// primary that runs a script must report that. A lag of 0 would disable the fence. The value of <c>hz</c> is a compromise: a lower
    /// one closes the fence sooner under load, but lets the server block for longer while it deletes expired keys.
    /// </summary>
    public static ServerSettings CreateDefaults(TimeSpan failoverDelay)
    {
        var seconds = (int)Math.Clamp(failoverDelay.TotalSeconds - 3, 1, DefaultFenceLag.TotalSeconds);
        return Create(name =>
            name switch
            {
                FenceLag => $"{seconds}",
                ScriptThreshold => $"{seconds * 1000}",
                Hz => failoverDelay.TotalSeconds < 10 ? "2" : "4",
                _ => null,
            }
        );
    }

    /// <summary>
    /// Sets <c>active-expire-effort</c> to its default. In each tick, the server samples 20 keys for expiry, and 5 more for each step of
    /// the effort. Valkey's own defaults therefore sample 200 keys per second.
    /// </summary>
    public ServerSettings WithDefaultExpireEffort()
    {
        var keysPerTick = 200.0 / int.Parse(FindValue(Hz), CultureInfo.InvariantCulture);
        var effort = Math.Clamp(1 + (int)Math.Ceiling((keysPerTick - 20) / 5), 1, 10);
        return Create(name => name == ExpireEffort ? $"{effort}" : FindValue(name));
    }

    /// <summary>Returns how long a fenced primary accepts writes without a replica. An edit beyond the range is ignored.</summary>
    public TimeSpan GetFenceLag() =>
        FindValue(FenceLag) is [>= '1' and <= '4' and var digit] ? TimeSpan.FromSeconds(digit - '0') : DefaultFenceLag;

    /// <summary>Returns when a script makes the server reply BUSY. A value above the default does not postpone failovers.</summary>
    public TimeSpan GetScriptThreshold() =>
        TimeSpan.FromMilliseconds(Math.Min(long.Parse(FindValue(ScriptThreshold), CultureInfo.InvariantCulture), 5000));

    /// <summary>
    /// Returns the time between two checks of the fence. The server counts <c>hz</c> timer ticks instead of a second, and a tick waits for
    /// the running commands. A value above Valkey's default does not postpone failovers further.
    /// </summary>
    public TimeSpan EstimateFenceCheckInterval(double secondsPerTick) =>
        TimeSpan.FromSeconds(Math.Max(2, secondsPerTick * Math.Min(10, int.Parse(FindValue(Hz), CultureInfo.InvariantCulture))));

    public ServerSettings CopyFixedSettingsFrom(ServerSettings expected) =>
        WithReplacedValues(name => IsFixed(name) ? expected.FindValue(name) : null);

    /// <summary>Ranks the policy by the keys that it may evict: none, those with an expiry, or all.</summary>
    public int RankEvictionPolicy() =>
        FindValue(Policy).Split('-')[0] switch
        {
            "allkeys" => 2,
            "volatile" => 1,
            _ => 0,
        };

    public string DescribeFullMemory() =>
        $"maxmemory ({ByteSize.Format(GetMaxMemory())}) leaves no room for new data, so "
        + RankEvictionPolicy() switch
        {
            0 => "writes fail",
            1 => "the primary evicts keys that have an expiry, and then writes fail",
            _ => "the primary evicts keys until the rest fits",
        };

    /// <summary>Returns <see cref="long.MaxValue"/> if the memory is unlimited.</summary>
    public long GetMaxMemory() => ParseMaxMemory(FindValue(MaxMemory));

    /// <summary>Returns the bytes by which the backlog exceeds the largest default.</summary>
    public long GetExtraBacklog() =>
        long.TryParse(FindValue(Backlog), CultureInfo.InvariantCulture, out var bytes) ? Math.Max(0, bytes - MaxBacklog) : 0;

    public static long ParseMaxMemory(string? digits) =>
        long.TryParse(digits, CultureInfo.InvariantCulture, out var bytes) && bytes > 0 ? bytes : long.MaxValue;

    private ServerSettings WithReplacedValues(Func<string, string?> findValue) =>
        new(string.Concat(ListValues().Select(setting => $"{setting.Name} {findValue(setting.Name) ?? setting.Value}\n")));

    /// <summary>The replication backlog counts toward maxmemory, so it gets at most 5% of it.</summary>
    private static string ComputeBacklog(string maxMemory) => $"{Math.Clamp(ParseMaxMemory(maxMemory) / 20, MinBacklog, MaxBacklog)}";

    private static string FindDefault(string name) => SettingDefinition.Find(name)?.Default ?? "";
}
