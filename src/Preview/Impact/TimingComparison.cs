using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Preview.Impact;

/// <summary>Finds the notifications that still reach their receivers, but too late.</summary>
internal static class TimingComparison
{
    /// <summary>A new group interval shifts the repeats a little, which a dead man's switch must tolerate anyway.</summary>
    private const double PauseTolerance = 1.1;

    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(15);

    /// <summary>The first alert of a group waits for <c>group_wait</c>, and each later one for the group's next flush.</summary>
    private static readonly (string Field, Func<NotificationTimes, TimeSpan> Measure)[] Waits =
    [
        ("group_wait", times => times.GroupWait),
        ("group_interval", times => times.GroupsByAllLabels ? TimeSpan.Zero : times.GroupInterval),
    ];

    public static AlertLoss? FindLateEvaluation(RulePair pair)
    {
        static TimeSpan Measure(AlertRule rule) => rule.Evaluation.Interval + rule.Evaluation.QueryOffset;

        return IsNewlyLate(Measure(pair.PreviousRule!), Measure(pair.Rule!))
            ? new(
                AlertLossKind.AtRisk,
                $"would fire up to {Duration.Format(Measure(pair.Rule!))} late",
                "its interval or query offset grows"
            )
            : null;
    }

    public static IEnumerable<AlertLoss> FindDelays(AlertRoute before, AlertRoute after) =>
        from wait in Waits
        from slowdown in ListSlowdowns(before, after, wait.Measure, IsNewlyLate)
        let delay = Duration.Format(slowdown.After)
        select slowdown.ToLoss($"would reach {slowdown.Receiver.Name} up to {delay} late", $"{wait.Field} becomes {delay}");

    /// <summary>Returns the losses that an alert has if it always fires.</summary>
    public static IEnumerable<(AlertReceiver Receiver, AlertLoss Loss)> FindLongerPauses(AlertRoute before, AlertRoute after) =>
        from slowdown in ListSlowdowns(before, after, times => times.Pause, (oldPause, newPause) => newPause > oldPause * PauseTolerance)
        let pauses = $"every {FormatPause(slowdown.After)} instead of every {FormatPause(slowdown.Before)}"
        select (
            slowdown.Receiver,
            slowdown.ToLoss(
                $"would reach {slowdown.Receiver.Name} only {pauses}",
                "the alert always fires, so a dead man's switch may expect it"
            )
        );

    private static string FormatPause(TimeSpan pause) =>
        Duration.Format(pause > MaxDelay ? TimeSpan.FromMinutes((long)pause.TotalMinutes) : pause);

    private static bool IsNewlyLate(TimeSpan before, TimeSpan after) =>
        after > MaxDelay && (before <= MaxDelay || after - before > MaxDelay);

    private static IEnumerable<Slowdown> ListSlowdowns(
        AlertRoute before,
        AlertRoute after,
        Func<NotificationTimes, TimeSpan> measure,
        Func<TimeSpan, TimeSpan, bool> isHarmful
    )
    {
        // If several routes notify an integration, the fastest one counts.
        TimeSpan? MeasureFastest(IEnumerable<Notification> peers, string condition)
        {
            var simultaneousPeers = peers.Where(peer => peer.Condition is "" || peer.Condition == condition).ToList();
            return (simultaneousPeers.Count > 0 ? simultaneousPeers : peers).Min(peer => (TimeSpan?)measure(peer.Times));
        }

        var (oldGroups, newGroups) = (GroupByIntegration(before), GroupByIntegration(after));
        var oldGroupsByName = before.Notifications.ToLookup(notification => notification.Receiver.Name);
        var slowdowns = (
            from peers in newGroups
            from notification in peers
            let predecessors = oldGroups.Contains(peers.Key) ? oldGroups[peers.Key] : oldGroupsByName[notification.Receiver.Name]
            let oldTime = MeasureFastest(predecessors, notification.Condition)
            let newTime = MeasureFastest(peers, notification.Condition)!.Value
            where oldTime is not null && isHarmful(oldTime.Value, newTime)
            let isCertain = notification.Condition is "" && after.Receivers.Contains(notification.Receiver)
            select new Slowdown(notification.Receiver, oldTime!.Value, newTime, isCertain)
        ).ToList();
        var hasNoOtherWay =
            slowdowns.Count == newGroups.Sum(peers => peers.Count())
            && slowdowns.TrueForAll(item => after.Receivers.Contains(item.Receiver));
        return slowdowns.Select(slowdown => slowdown with { IsCertain = slowdown.IsCertain || hasNoOtherWay }).Distinct();
    }

    private static ILookup<string, Notification> GroupByIntegration(AlertRoute route) =>
        (
            from notification in route.Notifications
            from integration in notification.Receiver.Integrations.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            select (integration, notification)
        ).ToLookup(item => item.integration, item => item.notification);

    private sealed record Slowdown(AlertReceiver Receiver, TimeSpan Before, TimeSpan After, bool IsCertain)
    {
        public AlertLoss ToLoss(string harm, string cause) => new(IsCertain ? AlertLossKind.AtRisk : AlertLossKind.Undecided, harm, cause);
    }
}
