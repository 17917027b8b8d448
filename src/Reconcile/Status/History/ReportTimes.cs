using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Reconcile.Status.History;

/// <summary>
/// Copies transition times from a cluster's previous report to its new report. If a message has changed only in volatile details, such as a
/// timestamp, the new report keeps the previous message. This avoids publishing the status again.
/// </summary>
public static class ReportTimes
{
    /// <param name="previousReport">
    /// The cluster's last report, which may come from a previous operator process. Null if this is the first report.
    /// </param>
    /// <param name="disruptedMemberNames">The members that the operator has deliberately stopped during the current change.</param>
    public static ClusterReport CarryOver(
        ClusterReport report,
        ClusterReport? previousReport,
        IReadOnlySet<string> disruptedMemberNames,
        DateTimeOffset now
    )
    {
        var nowInWholeSeconds = new DateTimeOffset(now.Ticks - (now.Ticks % TimeSpan.TicksPerSecond), now.Offset);
        var stabilizer = new TextStabilizer(IsEnabled: report.Revision == previousReport?.Revision);
        var members = report
            .Members.Select(member =>
                CarryOverMember(member, previousReport, stabilizer, disruptedMemberNames.Contains(member.Name), nowInWholeSeconds)
            )
            .ToImmutableArray();
        var phaseSince = report.Phase == previousReport?.Phase ? previousReport.Since : null;
        var isConverged = report.Phase == ClusterPhase.Converged;
        var reportWithBlocker = CarryOverBlocker(report, previousReport, stabilizer, nowInWholeSeconds);
        var reportWithStep = CarryOverStep(reportWithBlocker, previousReport, stabilizer, nowInWholeSeconds);
        var progress = StepProgress.Compute(previousReport, report);
        return reportWithStep with
        {
            Since = phaseSince ?? nowInWholeSeconds,
            Conditions =
            [
                .. report.Conditions.Select(condition => CarryOverCondition(condition, previousReport, stabilizer, nowInWholeSeconds)),
            ],
            Members = members,
            Progress = progress,
            InterruptedProgress = progress is null ? StepProgress.FindSameChange(previousReport, report) : null,
            LastIncident = Incident.OpenOrCloseIfNeeded(previousReport?.LastIncident, members, isConverged, nowInWholeSeconds),
        };
    }

    private static ClusterReport CarryOverBlocker(
        ClusterReport report,
        ClusterReport? previousReport,
        TextStabilizer stabilizer,
        DateTimeOffset now
    )
    {
        if (report.Blocker is not { } blocker)
        {
            return report with { BlockedSince = null };
        }

        // A pod needs time to start after its volume is bound.
        var isVolumeNewlyBound = previousReport?.Wait.UnboundClaim is not null && report.Wait.UnboundClaim is null;
        if (previousReport?.Blocker is null || previousReport.Blocker.Rule != blocker.Rule || isVolumeNewlyBound)
        {
            return report with { BlockedSince = now };
        }

        return report with
        {
            Blocker = blocker with { Reason = stabilizer.Stabilize(previousReport.Blocker.Reason, blocker.Reason) },
            BlockedSince = previousReport.BlockedSince,
        };
    }

    private static ClusterReport CarryOverStep(
        ClusterReport report,
        ClusterReport? previousReport,
        TextStabilizer stabilizer,
        DateTimeOffset now
    )
    {
        if (report.CurrentStep is not { } currentStep)
        {
            return report with { StepSince = null };
        }

        var stabilizedStep = stabilizer.Stabilize(previousReport?.CurrentStep, currentStep);
        var stepSince = stabilizedStep == previousReport?.CurrentStep ? previousReport.StepSince : now;
        return report with { CurrentStep = stabilizedStep, StepSince = stepSince };
    }

    private static Condition CarryOverCondition(
        Condition condition,
        ClusterReport? previousReport,
        TextStabilizer stabilizer,
        DateTimeOffset now
    )
    {
        var previousCondition = previousReport?.Conditions.FirstOrDefault(candidate =>
            candidate.Type == condition.Type && candidate.Status == condition.Status
        );
        if (previousCondition is null)
        {
            return condition with { Since = now };
        }

        return condition with
        {
            Since = previousCondition.Since,
            Message = stabilizer.Stabilize(previousCondition.Message, condition.Message),
        };
    }

    private static MemberReport CarryOverMember(
        MemberReport member,
        ClusterReport? previousReport,
        TextStabilizer stabilizer,
        bool isDisrupted,
        DateTimeOffset now
    )
    {
        var previousMember = previousReport?.Members.FirstOrDefault(candidate => candidate.Name == member.Name);
        if (previousMember is null)
        {
            return member with { Since = now, FirstSeen = now };
        }

        // A member that was already unhealthy counts as lost from the time it stops responding.
        var wasResponsive = previousMember.Healthy || previousMember.IsResponsive;
        var becameUnresponsive = wasResponsive && !member.Healthy && !member.IsResponsive;
        if (previousMember.Healthy != member.Healthy || becameUnresponsive)
        {
            return member with { Since = now, FirstSeen = previousMember.FirstSeen, IsLost = becameUnresponsive && !isDisrupted };
        }

        return member with
        {
            Since = previousMember.Since,
            FirstSeen = previousMember.FirstSeen,
            IsLost = previousMember.IsLost,
            Detail = stabilizer.Stabilize(previousMember.Detail, member.Detail),
        };
    }

    /// <param name="IsEnabled">
    /// True if both reports refer to the same version of the manifest. After a manifest change, a similar message may describe a different
    /// problem.
    /// </param>
    private sealed record TextStabilizer(bool IsEnabled)
    {
        public string Stabilize(string? previousText, string newText)
        {
            if (!IsEnabled || previousText is null)
            {
                return newText;
            }

            return VolatileText.EqualIgnoringVolatileParts(previousText, newText) ? previousText : newText;
        }
    }
}
