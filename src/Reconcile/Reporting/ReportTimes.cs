namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>
/// Copies transition times from a cluster's previous report to its new report. If a message has changed only in volatile details, such as a
/// timestamp, the new report keeps the previous message. This avoids publishing the status again.
/// </summary>
public static class ReportTimes
{
    /// <param name="before">
    /// The cluster's last report, which may come from a previous operator process. Null if this is the first report.
    /// </param>
    /// <param name="disrupted">The members that the operator has deliberately stopped during the current change.</param>
    public static ClusterReport CarryOver(ClusterReport report, ClusterReport? before, IReadOnlySet<string> disrupted, DateTimeOffset now)
    {
        var timestamp = new DateTimeOffset(now.Ticks - (now.Ticks % TimeSpan.TicksPerSecond), now.Offset);
        var stabilizer = new TextStabilizer(IsEnabled: report.Revision == before?.Revision);
        ImmutableArray<MemberReport> members =
        [
            .. report.Members.Select(member => CarryOver(member, before, stabilizer, disrupted.Contains(member.Name), timestamp)),
        ];
        var phaseSince = report.Phase == before?.Phase ? before.Since : null;
        var withBlocker = CarryOverBlocker(report, before, stabilizer, timestamp);
        return CarryOverStep(withBlocker, before, stabilizer, timestamp) with
        {
            Since = phaseSince ?? timestamp,
            Conditions = [.. report.Conditions.Select(condition => CarryOver(condition, before, stabilizer, timestamp))],
            Members = members,
            Progress = StepProgress.Compute(before, report),
            LastIncident = Incident.Update(before?.LastIncident, members, report.Phase == ClusterPhase.Converged, timestamp),
        };
    }

    private static ClusterReport CarryOverBlocker(
        ClusterReport report,
        ClusterReport? before,
        TextStabilizer stabilizer,
        DateTimeOffset now
    )
    {
        if (report.Blocker is not { } blocker)
        {
            return report with { BlockedSince = null };
        }

        if (before?.Blocker is not { } previous || previous.Rule != blocker.Rule)
        {
            return report with { BlockedSince = now };
        }

        return report with
        {
            Blocker = blocker with { Reason = stabilizer.Stabilize(previous.Reason, blocker.Reason) },
            BlockedSince = before.BlockedSince,
        };
    }

    private static ClusterReport CarryOverStep(ClusterReport report, ClusterReport? before, TextStabilizer stabilizer, DateTimeOffset now)
    {
        if (report.CurrentStep is not { } current)
        {
            return report with { StepSince = null };
        }

        var step = stabilizer.Stabilize(before?.CurrentStep, current);
        return report with { CurrentStep = step, StepSince = step == before?.CurrentStep ? before.StepSince : now };
    }

    private static Condition CarryOver(Condition condition, ClusterReport? before, TextStabilizer stabilizer, DateTimeOffset now)
    {
        var previous = before?.Conditions.FirstOrDefault(other => other.Type == condition.Type && other.Status == condition.Status);
        if (previous is null)
        {
            return condition with { Since = now };
        }

        return condition with
        {
            Since = previous.Since,
            Message = stabilizer.Stabilize(previous.Message, condition.Message),
        };
    }

    private static MemberReport CarryOver(
        MemberReport member,
        ClusterReport? before,
        TextStabilizer stabilizer,
        bool isDisrupted,
        DateTimeOffset now
    )
    {
        if (before?.Members.FirstOrDefault(previous => previous.Name == member.Name) is not { } previous)
        {
            return member with { Since = now, FirstSeen = now };
        }

        member = member with { FirstSeen = previous.FirstSeen };

        // A member that was already unhealthy counts as lost from the time it stops responding.
        var wasResponsive = previous.Healthy || previous.IsResponsive;
        var becameUnresponsive = wasResponsive && !member.Healthy && !member.IsResponsive;
        if (previous.Healthy != member.Healthy || becameUnresponsive)
        {
            return member with { Since = now, IsLost = becameUnresponsive && !isDisrupted };
        }

        return member with
        {
            Since = previous.Since,
            IsLost = previous.IsLost,
            Detail = stabilizer.Stabilize(previous.Detail, member.Detail),
        };
    }

    /// <param name="IsEnabled">
    /// True if both reports refer to the same version of the manifest. After a manifest change, a similar message may describe a different
    /// problem.
    /// </param>
    private sealed record TextStabilizer(bool IsEnabled)
    {
        public string Stabilize(string? before, string after) =>
            IsEnabled && before is not null && VolatileText.EqualIgnoringVolatileParts(before, after) ? before : after;
    }
}
