namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// The Prometheus version that last wrote the data on the volumes, and the retention that was in effect. The operator records both because
/// volumes outlive pods and StatefulSets.
/// </summary>
public sealed record KeptHistory(PrometheusVersion Version, Retention Retention)
{
    public const string Annotation = "gitops-operator.dev/kept-history";

    /// <summary>The last raise of the retention, or null if the retention has not been raised since it was last lowered.</summary>
    public RetentionRaise? Raise { get; init; }

    /// <summary>Returns the record for a rollout that has just completed.</summary>
    public static KeptHistory Create(PrometheusVersion version, Retention retention, KeptHistory? previous, DateTimeOffset now)
    {
        var raise = previous switch
        {
            null => null,
            _ when previous.Retention.IsShorterThan(retention) => new(previous.Retention, now, IsRecent: true),
            _ => retention.IsShorterThan(previous.Retention) ? null : previous.Raise,
        };
        return new(version, retention) { Raise = raise };
    }

    /// <summary>Returns true if going from one retention to the other only reverts a recent raise.</summary>
    public bool RevertsRecentRaise(Retention current, Retention desired) =>
        Raise is { IsRecent: true } && !Retention.IsShorterThan(current) && !desired.IsShorterThan(Raise.From);

    /// <summary>
    /// Parses the annotation that stores the version and retention. Returns null if the annotation is missing or invalid. For agents, the
    /// annotation has a version but no retention.
    /// </summary>
    public static KeptHistory? Read(string? annotation)
    {
        if (annotation?.Split(' ', 2) is not [var versionText, var retentionText])
        {
            return null;
        }

        if (!PrometheusVersion.TryParse(versionText, out var version))
        {
            return null;
        }

        var retention = retentionText.Length == 0 ? Retention.None : Retention.FromRuntimeInfo(retentionText);
        return retention is null ? null : new(version, retention);
    }

    public string FormatAnnotation() => $"{Version} {Retention.Text}";
}

/// <param name="IsRecent">
/// True for one day. A revert then needs no approval, because it deletes little, and only what the previous retention would have deleted.
/// </param>
public sealed record RetentionRaise(Retention From, DateTimeOffset At, bool IsRecent)
{
    public const string Annotation = "gitops-operator.dev/retention-raised";

    public static RetentionRaise? Read(string? annotation, DateTimeOffset now) =>
        annotation?.Split(' ', 2) is [var timeText, var retentionText]
        && DateTimeOffset.TryParse(timeText, CultureInfo.InvariantCulture, out var time)
        && Retention.FromRuntimeInfo(retentionText) is { } retention
            ? new(retention, time, IsRecent: now - time < TimeSpan.FromDays(1))
            : null;

    public string FormatAnnotation() => $"{At:O} {From.Text}";
}
