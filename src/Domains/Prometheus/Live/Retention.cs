using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>How long and how much history is kept; what is null is no bound.</summary>
/// <param name="Text">As Prometheus itself says it: <c>15d or 10GiB</c>.</param>
public sealed record Retention(TimeSpan? Time, long? Bytes, string Text)
{
    /// <summary>Upstream's, where a document gives neither a time nor a size.</summary>
    private const string DefaultTime = "24h";

    private const string Or = " or ";

    /// <summary>What an approval of a shorter one names.</summary>
    public string Effect => $"retention {Text}";

    /// <summary>As a document would say it; null where it says none.</summary>
    public string? TimeText => Time is null ? null : Text.Split(Or)[0];

    /// <inheritdoc cref="TimeText"/>
    public string? SizeText => Bytes is null ? null : Text.Split(Or)[^1];

    /// <summary>The retention of a process that keeps no history, and so can lose none.</summary>
    public static readonly Retention None = new(null, null, "");

    public static Retention Desired(SpecNode spec)
    {
        var time = spec["retention"].NonEmptyText;
        var size = spec["retentionSize"].NonEmptyText;
        return Parse(time ?? (size is null ? DefaultTime : null), size);
    }

    /// <summary>Reads the retention from a process's flags. Null if they do not set it.</summary>
    public static Retention? OfArguments(IEnumerable<string> arguments)
    {
        var given = arguments.ToArray();
        var time = Value("time");
        var size = Value("size");
        return time is null && size is null ? null : Parse(time, size);

        string? Value(string flag) =>
            given
                .FirstOrDefault(argument => argument.StartsWith($"--storage.tsdb.retention.{flag}=", StringComparison.Ordinal))
                ?.Split('=', 2)[1];
    }

    /// <summary>Reads <c>storageRetention</c> of <c>/api/v1/status/runtimeinfo</c>. Null if it is empty or not understood.</summary>
    public static Retention? OfRuntime(string? said)
    {
        var parts = (said ?? "").Split(Or);
        var (time, size) = parts switch
        {
            [var first, var second] => (first, second),
            [var only] when PrometheusDuration.TryParse(only, out _) => (only, null),
            [var only] when PrometheusSize.TryParse(only, out _) => (null, only),
            _ => ((string?)null, (string?)null),
        };
        if (time is null && size is null)
        {
            return null;
        }

        return Parse(time, size) is { Time: null, Bytes: null } ? null : Parse(time, size);
    }

    /// <summary>Whether something that is kept now would be kept no longer.</summary>
    public bool IsShorterThan(Retention now) => Exceeds(now.Time, Time) || Exceeds(now.Bytes, Bytes);

    private static bool Exceeds<T>(T? now, T? then)
        where T : struct, IComparable<T> => then is { } bound && (now is not { } before || before.CompareTo(bound) > 0);

    private static Retention Parse(string? time, string? size) =>
        new(
            PrometheusDuration.TryParse(time, out var duration) && duration > TimeSpan.Zero ? duration : null,
            PrometheusSize.TryParse(size, out var bytes) && bytes > 0 ? bytes : null,
            string.Join(Or, new[] { time, size }.OfType<string>())
        );
}
