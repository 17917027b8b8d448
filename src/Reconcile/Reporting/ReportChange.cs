using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>The kinds of changes between two reports, from least to most important.</summary>
public enum ChangeImportance
{
    None,
    Progress,
    Drift,
    Recovery,
    Warning,
    Blocker,
    Failure,
    DataRisk,
    Outage,
}

/// <summary>The most important difference between two reports, for commit subjects and the <c>status</c> command.</summary>
/// <param name="Text">The change, without a period. Null if there is no change beyond the report's summary and drift.</param>
public sealed record ReportChange(ChangeImportance Importance, string? Text)
{
    /// <param name="before">The previous report, or null if this is the first report.</param>
    public static ReportChange Find(ClusterReport? before, ClusterReport report)
    {
        var otherChanges = before is null ? [] : ListRecoveries(before, report).Concat(ListProgress(before, report));
        return ListProblems(before, report).Concat(otherChanges).MaxBy(change => change.Importance) ?? new(ChangeImportance.None, null);
    }

    private static IEnumerable<ReportChange> ListProblems(ClusterReport? before, ClusterReport report)
    {
        if (report.Outage is { } outage && outage.Message != before?.Outage?.Message)
        {
            yield return new(
                before?.Outage is null ? ChangeImportance.Outage : ChangeImportance.Failure,
                $"{outage.Type}: {outage.Message}"
            );
        }

        if (report.DataRisk is { } risk && before?.DataRisk is null)
        {
            yield return new(ChangeImportance.DataRisk, $"{risk.Type}: {risk.Message}");
        }

        if (before is not null && report.LastIncident is { Ended: null } incident && incident.Lost != before.LastIncident?.Lost)
        {
            yield return new(ChangeImportance.Failure, $"{incident.Member} is lost: {incident.Because}");
        }

        foreach (var (check, condition) in report.FailedChecks.ExceptBy(ListFailedChecks(before), entry => entry.Check))
        {
            yield return new(check.IsAdvisory ? ChangeImportance.Warning : ChangeImportance.Failure, condition.Message);
        }

        if (report.BackupFailure is { } backup && before?.BackupFailure is null)
        {
            yield return new(ChangeImportance.Failure, $"not backed up: {backup.Message}");
        }

        if (report.Blocker is { } blocker && blocker.Rule != before?.Blocker?.Rule)
        {
            yield return new(ChangeImportance.Blocker, $"{blocker.Rule}: {blocker.Reason}");
        }

        foreach (var resource in report.Skipped.Except(before?.Skipped ?? []).Take(1))
        {
            yield return new(ChangeImportance.Warning, resource.Message);
        }
    }

    private static IEnumerable<ReportChange> ListRecoveries(ClusterReport before, ClusterReport report)
    {
        if (before.Outage is not null && report.Conditions.Any(condition => condition is { Type: "Ready", Status: true }))
        {
            yield return new(ChangeImportance.Recovery, "available again");
        }

        if (before.Blocker is { } blocker && report.Blocker is null)
        {
            yield return new(ChangeImportance.Recovery, $"no longer blocked by {blocker.Rule}");
        }

        var passedChecks = report.Checks.Where(entry => entry.Condition.Status == true).Select(entry => entry.Check);
        foreach (var check in passedChecks.Intersect(HealthFailures.ListUnrecovered(before)))
        {
            yield return new(ChangeImportance.Recovery, $"{check.Type} passes again");
        }
    }

    private static IEnumerable<ReportChange> ListProgress(ClusterReport before, ClusterReport report)
    {
        foreach (var member in report.Members)
        {
            var previous = before.Members.FirstOrDefault(other => other.Name == member.Name);
            if (previous is not null && previous.Healthy != member.Healthy)
            {
                yield return new(member.Healthy ? ChangeImportance.Recovery : ChangeImportance.Warning, DescribeHealth(previous, member));
            }
        }

        var newStep = report.CurrentStep != before.CurrentStep ? report.CurrentStep : null;
        if (report.Drifts.Except(before.Drifts).Any(entry => entry.IsOpen || entry.ResolvedAt is not null))
        {
            yield return new(ChangeImportance.Drift, newStep);
        }

        if (newStep is not null || report.Summary != before.Summary)
        {
            yield return new(ChangeImportance.Progress, newStep);
        }
    }

    private static IEnumerable<HealthCheck> ListFailedChecks(ClusterReport? report) =>
        report?.FailedChecks.Select(entry => entry.Check) ?? [];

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
