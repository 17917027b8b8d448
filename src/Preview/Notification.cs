namespace GitOpsOperator.Preview;

/// <summary>The way in which one route passes an alert to its receiver.</summary>
/// <param name="Condition">Identifies the assumptions about unknown labels under which the route matches. Empty if there are none.</param>
public sealed record Notification(AlertReceiver Receiver, string Condition, NotificationTimes Times);

/// <summary>The effective grouping settings of a route.</summary>
/// <param name="GroupBy">The names of the labels, with spaces between.</param>
public sealed record NotificationTimes(TimeSpan GroupWait, TimeSpan GroupInterval, TimeSpan RepeatInterval, string GroupBy)
{
    public static readonly NotificationTimes Default = new(TimeSpan.FromSeconds(30), TimeSpan.FromMinutes(5), TimeSpan.FromHours(4), "");

    /// <summary>True if each alert has its own group.</summary>
    public bool GroupsByAllLabels => GroupBy == "...";

    /// <summary>Alertmanager repeats a notification at the first flush of its group after the repeat interval has passed.</summary>
    public TimeSpan Pause => GroupInterval * ((RepeatInterval.Ticks / Math.Max(1, GroupInterval.Ticks)) + 1);
}

/// <param name="Labels">The labels that Alertmanager receives. A real alert may also have those that are unknown to its rule.</param>
public sealed record SentAlert(AlertRule Rule, AlertLabels Labels);
