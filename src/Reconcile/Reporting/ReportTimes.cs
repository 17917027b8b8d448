using System.Collections.Immutable;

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
    /// <param name="disturbed">The members that the operator has deliberately stopped during the current change.</param>
    public static ClusterReport Continue(ClusterReport report, ClusterReport? before, IReadOnlySet<string> disturbed, DateTimeOffset now)
    {
        var second = new DateTimeOffset(now.Ticks - (now.Ticks % TimeSpan.TicksPerSecond), now.Offset);
        var texts = new TextStabilizer(IsOn: report.Revision == before?.Revision);
        ImmutableArray<MemberReport> members =
        [
            .. report.Members.Select(member => Continue(member, before, texts, disturbed.Contains(member.Name), second)),
        ];
        return ContinueStep(ContinueBlocker(report, before, texts, second), before, texts, second) with
        {
            Since = (report.Phase == before?.Phase ? before.Since : null) ?? second,
            Conditions = [.. report.Conditions.Select(condition => Continue(condition, before, texts, second))],
            Members = members,
            Progress = StepProgress.After(before, report),
            LastIncident = Incident.After(before?.LastIncident, members, report.Phase == ClusterPhase.Converged, second),
        };
    }

    private static ClusterReport ContinueBlocker(ClusterReport report, ClusterReport? before, TextStabilizer texts, DateTimeOffset now)
    {
        if (report.Blocker is not { } blocker)
        {
            return report with { BlockedSince = null };
        }

        if (before?.Blocker is not { } known || known.Rule != blocker.Rule)
        {
            return report with { BlockedSince = now };
        }

        return report with
        {
            Blocker = blocker with { Reason = texts.Keep(known.Reason, blocker.Reason) },
            BlockedSince = before.BlockedSince,
        };
    }

    private static ClusterReport ContinueStep(ClusterReport report, ClusterReport? before, TextStabilizer texts, DateTimeOffset now)
    {
        if (report.CurrentStep is not { } current)
        {
            return report with { StepSince = null };
        }

        var step = texts.Keep(before?.CurrentStep, current);
        return report with { CurrentStep = step, StepSince = step == before?.CurrentStep ? before.StepSince : now };
    }

    private static Condition Continue(Condition condition, ClusterReport? before, TextStabilizer texts, DateTimeOffset now) =>
        before?.Conditions.FirstOrDefault(known => known.Type == condition.Type && known.Status == condition.Status) is { } known
            ? condition with
            {
                Since = known.Since,
                Message = texts.Keep(known.Message, condition.Message),
            }
            : condition with
            {
                Since = now,
            };

    private static MemberReport Continue(
        MemberReport member,
        ClusterReport? before,
        TextStabilizer texts,
        bool isDisturbed,
        DateTimeOffset now
    )
    {
        if (before?.Members.FirstOrDefault(known => known.Name == member.Name) is not { } known)
        {
            return member with { Since = now, FirstSeen = now };
        }

        member = member with { FirstSeen = known.FirstSeen };

        // A member that was already unhealthy counts as lost from the time it stops responding.
        var fellSilent = !member.Healthy && !member.Answers && (known.Healthy || known.Answers);
        if (known.Healthy != member.Healthy || fellSilent)
        {
            return member with { Since = now, IsLost = fellSilent && !isDisturbed };
        }

        return member with
        {
            Since = known.Since,
            IsLost = known.IsLost,
            Detail = texts.Keep(known.Detail, member.Detail),
        };
    }

    /// <param name="IsOn">
    /// True if both reports refer to the same version of the manifest. After a manifest change, a similar message may describe a different
    /// problem.
    /// </param>
    private sealed record TextStabilizer(bool IsOn)
    {
        public string Keep(string? before, string now) =>
            IsOn && before is not null && VolatileText.EqualIgnoringVolatileParts(before, now) ? before : now;
    }
}
