using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Reconcile.Status.History;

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
    /// <param name="previousReport">The previous report, or null if this is the first report.</param>
    public static ReportChange FindMostImportant(ClusterReport? previousReport, ClusterReport report)
    {
        var changes = ListNewProblems(previousReport, report);
        if (previousReport is not null)
        {
            changes = changes
                .Concat(ListRecoveries(previousReport, report))
                .Concat(ListMemberHealthChanges(previousReport, report))
                .Concat(ListDriftAndProgress(previousReport, report));
        }

        return changes.MaxBy(change => change.Importance) ?? new(ChangeImportance.None, Text: null);
    }

    private static IEnumerable<ReportChange> ListNewProblems(ClusterReport? previousReport, ClusterReport report)
    {
        if (report.Outage is { } outage && outage.Message != previousReport?.Outage?.Message)
        {
            var importance = previousReport?.Outage is null ? ChangeImportance.Outage : ChangeImportance.Failure;
            yield return new(importance, $"{outage.Type}: {outage.Message}");
        }

        if (report.DataRisk is { } risk && previousReport?.DataRisk is null)
        {
            yield return new(ChangeImportance.DataRisk, $"{risk.Type}: {risk.Message}");
        }

        if (FindNewOpenIncident(previousReport, report) is { } incident)
        {
            yield return new(ChangeImportance.Failure, $"{incident.Member} is lost: {incident.Because}");
        }

        var newlyFailedChecks = report.FailedChecks.ExceptBy(ListFailedChecks(previousReport), failure => failure.Check);
        foreach (var (check, condition) in newlyFailedChecks)
        {
            var importance = check.IsAdvisory ? ChangeImportance.Warning : ChangeImportance.Failure;
            yield return new(importance, condition.Message);
        }

        if (report.BackupFailure is { } backupFailure && previousReport?.BackupFailure is null)
        {
            yield return new(ChangeImportance.Failure, $"not backed up: {backupFailure.Message}");
        }

        if (report.Blocker is { } blocker && blocker.Rule != previousReport?.Blocker?.Rule)
        {
            yield return new(ChangeImportance.Blocker, $"{blocker.Rule}: {blocker.Reason}");
        }

        var newlySkippedResources = report.Skipped.Except(previousReport?.Skipped ?? []);
        if (newlySkippedResources.FirstOrDefault() is { } skippedResource)
        {
            yield return new(ChangeImportance.Warning, skippedResource.Message);
        }
    }

    private static Incident? FindNewOpenIncident(ClusterReport? previousReport, ClusterReport report)
    {
        if (previousReport is null || report.LastIncident is not { Ended: null } incident)
        {
            return null;
        }

        var isAlreadyReported = incident.Lost == previousReport.LastIncident?.Lost;
        return isAlreadyReported ? null : incident;
    }

    private static IEnumerable<ReportChange> ListRecoveries(ClusterReport previousReport, ClusterReport report)
    {
        if (previousReport.Outage is not null && report.Conditions.Any(condition => condition is { Type: "Ready", Status: true }))
        {
            yield return new(ChangeImportance.Recovery, "available again");
        }

        if (previousReport.Blocker is { } blocker && report.Blocker is null)
        {
            yield return new(ChangeImportance.Recovery, $"no longer blocked by {blocker.Rule}");
        }

        var passedChecks = report.Checks.Where(outcome => outcome.Condition.Status == true).Select(outcome => outcome.Check);
        foreach (var check in passedChecks.Intersect(HealthFailures.ListUnrecoveredChecks(previousReport)))
        {
            yield return new(ChangeImportance.Recovery, $"{check.Type} passes again");
        }
    }

    private static IEnumerable<ReportChange> ListMemberHealthChanges(ClusterReport previousReport, ClusterReport report)
    {
        foreach (var member in report.Members)
        {
            var previousMember = previousReport.Members.FirstOrDefault(candidate => candidate.Name == member.Name);
            if (previousMember is not null && previousMember.Healthy != member.Healthy)
            {
                var importance = member.Healthy ? ChangeImportance.Recovery : ChangeImportance.Warning;
                yield return new(importance, DescribeHealthChange(previousMember, member));
            }
        }
    }

    private static IEnumerable<ReportChange> ListDriftAndProgress(ClusterReport previousReport, ClusterReport report)
    {
        var newStep = report.CurrentStep != previousReport.CurrentStep ? report.CurrentStep : null;
        var changedDrifts = report.Drifts.Except(previousReport.Drifts);
        if (changedDrifts.Any(drift => drift.IsOpen || drift.ResolvedAt is not null))
        {
            yield return new(ChangeImportance.Drift, newStep);
        }

        if (newStep is not null || report.Summary != previousReport.Summary)
        {
            yield return new(ChangeImportance.Progress, newStep);
        }
    }

    private static IEnumerable<HealthCheck> ListFailedChecks(ClusterReport? report) =>
        report?.FailedChecks.Select(failure => failure.Check) ?? [];

    private static string DescribeHealthChange(MemberReport previousMember, MemberReport member)
    {
        if (!member.Healthy)
        {
            return $"{member.Name}: {member.Detail}";
        }

        // If a member's health has never changed, the member is new. Do not describe a new member as healthy "again".
        var isNew = previousMember.Since == previousMember.FirstSeen;
        return isNew ? $"{member.Name} is healthy" : $"{member.Name} is healthy again";
    }
}
