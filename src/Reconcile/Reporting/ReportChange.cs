namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>Describes the difference between two reports, for commit subjects and the <c>status</c> command.</summary>
public static class ReportChange
{
    /// <param name="before">The previous report, or null if this is the first report.</param>
    /// <returns>The most important change, without a period. Null if there is no change beyond the report's summary.</returns>
    public static string? Describe(ClusterReport? before, ClusterReport report)
    {
        if (report.Blocker is { } blocker && blocker.Rule != before?.Blocker?.Rule)
        {
            return $"{blocker.Rule}: {blocker.Reason}";
        }

        if (before is null)
        {
            return null;
        }

        if (report.LastIncident is { Ended: null } incident && incident.Lost != before.LastIncident?.Lost)
        {
            return $"{incident.Member} is lost: {incident.Because}";
        }

        if (before.Blocker is { } clearedBlocker && report.Blocker is null)
        {
            return $"no longer blocked by {clearedBlocker.Rule}";
        }

        foreach (var member in report.Members)
        {
            var previous = before.Members.FirstOrDefault(other => other.Name == member.Name);
            if (previous is not null && previous.Healthy != member.Healthy)
            {
                return DescribeHealth(previous, member);
            }
        }

        return report.CurrentStep != before.CurrentStep ? report.CurrentStep : null;
    }

    private static string DescribeHealth(MemberReport before, MemberReport member)
    {
        if (!member.Healthy)
        {
            return $"{member.Name}: {member.Detail}";
        }

        // If a member's health has never changed, the member is new. Do not describe a new member as healthy "again".
        var isNew = before.Since == before.FirstSeen;
        return isNew ? $"{member.Name} is healthy" : $"{member.Name} is healthy again";
    }
}
