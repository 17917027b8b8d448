using GitOpsOperator.Monitoring.Spec;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>The time, size and percentage limits for stored data. A null limit means unlimited.</summary>
/// <param name="Text">The limits in the format that Prometheus reports, such as <c>15d or 10GiB</c>.</param>
public sealed record Retention(TimeSpan? Time, long? Bytes, string Text)
{
    /// <summary>prometheus-operator's default for a manifest that specifies neither a time nor a size.</summary>
    private const string DefaultTime = "24h";

    /// <summary>A percentage has no flag, and Prometheus keeps only 15 days unless a flag sets some limit.</summary>
    private const string UnlimitedTime = "100y";

    private const string TimeFlag = "--storage.tsdb.retention.time=";
    private const string SizeFlag = "--storage.tsdb.retention.size=";
    private const string Separator = " or ";

    /// <summary>
    /// The text that identifies this retention in a data loss approval. A user must approve any change that shortens the retention.
    /// </summary>
    public string Effect => $"retention {Text}";

    /// <summary>The limit as a percentage of the volume's capacity. Prometheus ignores the size limit if this limit is set.</summary>
    public double? Percentage { get; init; }

    /// <summary>The time limit in manifest syntax, or null if it is not set.</summary>
    public string? TimeText { get; private init; }

    /// <summary>The size limit in manifest syntax, or null if it is not set.</summary>
    public string? SizeText { get; private init; }

    /// <summary>A retention that cannot be read. It counts as unlimited, so every limit needs an approval.</summary>
    public static readonly Retention Unknown = new(null, null, "an unknown value");

    /// <summary>The retention of an agent, which has no stored data to lose.</summary>
    public static readonly Retention None = new(null, null, "");

    /// <summary>Whether a process with these arguments would keep less if its configuration set no retention.</summary>
    internal bool ExceedsFlags(IEnumerable<string> arguments)
    {
        var fallback = FromArguments(arguments) ?? Parse("15d", size: null);
        return fallback.Text != UnlimitedTime && fallback.IsShorterThan(this);
    }

    /// <param name="version">The version that applies the spec, or null for the version in the spec.</param>
    public static Retention FromSpec(SpecNode spec, PrometheusVersion? version = null)
    {
        var time = spec["retention"].NonEmptyText;
        var size = spec["retentionSize"].NonEmptyText;
        version ??= PrometheusVersion.TryParse(spec["version"].Text, out var specifiedVersion) ? specifiedVersion : null;
        var supportsPercentage = version is { } release && PrometheusLive.ReadsRetentionFromConfiguration(release);
        var percentage = supportsPercentage ? ReadPositivePercentage(spec) : null;
        var defaultTime = size is null && percentage is null ? DefaultTime : null;
        return Parse(time ?? defaultTime, size, percentage);
    }

    private static double? ReadPositivePercentage(SpecNode spec)
    {
        double? percentage = spec["retentionPercentage"].Quantity;
        return percentage > 0 ? percentage : null;
    }

    /// <summary>Reads the retention from command-line flags. Returns null if no retention flag is set.</summary>
    public static Retention? FromArguments(IEnumerable<string> arguments)
    {
        var flags = arguments.ToArray();
        var time = FindFlagValue(flags, TimeFlag);
        var size = FindFlagValue(flags, SizeFlag);
        return time is null && size is null ? null : Parse(time, size);
    }

    /// <summary>Returns flags that keep at least as much data as this retention.</summary>
    internal IEnumerable<string> ToArguments()
    {
        if (Percentage is not null)
        {
            return [TimeFlag + (Time is null ? UnlimitedTime : TimeText)];
        }

        string?[] flags = [TimeText is null ? null : TimeFlag + TimeText, SizeText is null ? null : SizeFlag + SizeText];
        return flags.OfType<string>();
    }

    private static string? FindFlagValue(string[] flags, string prefix) =>
        flags.FirstOrDefault(flag => flag.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];

    /// <summary>
    /// Parses the <c>storageRetention</c> field of <c>/api/v1/status/runtimeinfo</c>. Returns null if the field is empty or invalid.
    /// </summary>
    public static Retention? FromRuntimeInfo(string? storageRetention)
    {
        string? time = null;
        string? size = null;
        double? percentage = null;
        foreach (var limit in (storageRetention ?? "").Split(Separator))
        {
            if (time is null && PrometheusDuration.TryParse(limit, out _))
            {
                time = limit;
            }
            else if (PrometheusSize.TryParse(limit, out _))
            {
                size = limit;
            }
            else if (limit is [.. var number, '%'] && double.TryParse(number, CultureInfo.InvariantCulture, out var percent))
            {
                percentage = percent;
            }
            else
            {
                return null;
            }
        }

        var retention = Parse(time, size, percentage);
        return retention is { Time: null, Bytes: null, Percentage: null } ? null : retention;
    }

    /// <summary>Returns true if this retention could delete data that the current retention keeps.</summary>
    public bool IsShorterThan(Retention current) =>
        Exceeds(current.Time, Time) || Exceeds(current.Bytes, Bytes) || Exceeds(current.Percentage, Percentage);

    private static bool Exceeds<T>(T? currentLimit, T? desiredLimit)
        where T : struct, IComparable<T>
    {
        if (desiredLimit is null)
        {
            return false;
        }

        var isCurrentlyUnlimited = currentLimit is null;
        return isCurrentlyUnlimited || Nullable.Compare(currentLimit, desiredLimit) > 0;
    }

    private static Retention Parse(string? time, string? size, double? percentage = null)
    {
        TimeSpan? timeLimit = PrometheusDuration.TryParse(time, out var duration) && duration > TimeSpan.Zero ? duration : null;
        long? byteLimit = percentage is null && PrometheusSize.TryParse(size, out var bytes) && bytes > 0 ? bytes : null;
        string?[] limitTexts = [time, size, percentage?.ToString("0.#########'%'", CultureInfo.InvariantCulture)];
        return new(timeLimit, byteLimit, string.Join(Separator, limitTexts.OfType<string>()))
        {
            TimeText = time,
            SizeText = size,
            Percentage = percentage,
        };
    }
}
