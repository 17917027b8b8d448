using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <summary>The grouping settings that a route sets itself. It inherits those that are null.</summary>
internal sealed partial record RouteTimes(TimeSpan? GroupWait, TimeSpan? GroupInterval, TimeSpan? RepeatInterval, string? GroupBy)
{
    /// <summary>Alertmanager stores a duration as a 64-bit count of nanoseconds.</summary>
    private const long MaxMilliseconds = long.MaxValue / 1_000_000;

    public static RouteTimes Read(ConfigMapping route) =>
        new(
            ReadDuration(route["group_wait"]),
            ReadDuration(route["group_interval"]),
            ReadDuration(route["repeat_interval"]),
            route["group_by"] is ConfigSequence ? string.Join(' ', RouteTargets.ListTexts(route, "group_by")) : null
        );

    public NotificationTimes Override(NotificationTimes parent) =>
        new(
            GroupWait ?? parent.GroupWait,
            GroupInterval ?? parent.GroupInterval,
            RepeatInterval ?? parent.RepeatInterval,
            GroupBy ?? parent.GroupBy
        );

    private static TimeSpan? ReadDuration(ConfigNode? node) =>
        node is ConfigScalar { Text: var text } && DurationRegex().IsMatch(text)
            ? TimeSpan.FromMilliseconds((long)Math.Min(Duration.SumMilliseconds(text), MaxMilliseconds))
            : null;

    [GeneratedRegex(@"\A(?:0|(?:[0-9]{1,15}(?:ms|[smhdwy])){1,7})\z")]
    private static partial Regex DurationRegex();
}
