using GitOpsOperator.Reconcile.Plans.Text;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Monitoring.Reporting;

/// <summary>Reports the state of a monitor, rule or AlertmanagerConfig, so that its author can see which version is loaded.</summary>
public static class ResourceState
{
    /// <param name="isLoaded">Whether the last known good configuration contains the resource as it is rendered now.</param>
    public static SelectedResourceReport CreateReport(ServersDesired desired, SelectedObject resource, bool isLoaded)
    {
        var commit = FindCommit(desired, resource.Location);
        var isActive = isLoaded && resource is { IsIncluded: true, Error: null };
        return new(resource.Name, resource.Location, isActive, Describe(resource, isLoaded, commit))
        {
            IsIncluded = resource.IsIncluded,
            IsRefused = resource.Error is not null,
            Commit = commit,
            RunningCommit = isActive ? commit : null,
        };
    }

    private static string Describe(SelectedObject resource, bool isLoaded, string? commit) =>
        resource switch
        {
            { IsIncluded: false, Error: null } => $"not selected: {resource.Reason}",
            { IsIncluded: false } => $"skipped: {resource.Reason}",
            { Error: not null } => resource.Reason,
            _ when !isLoaded => "not loaded yet",
            _ => commit is null ? "active" : $"active since {PlanText.ShortenCommit(commit)}",
        };

    /// <param name="location">A path with a line number, or only the path if the manifest is unreadable.</param>
    private static string? FindCommit(ServersDesired desired, string location) =>
        desired.ResourceCommits.GetValueOrDefault(location)
        ?? desired.ResourceCommits.GetValueOrDefault(location[..Math.Max(0, location.LastIndexOf(':'))]);
}
