using GitOpsOperator.Reconcile.Engine.Loop;

namespace GitOpsOperator.Operator.ChangeControl;

/// <summary>
/// Decides when the clusters of a repository may be disrupted. A cluster that matches no window may be disrupted at any time.
/// </summary>
internal sealed class MaintenanceWindows(IEnumerable<MaintenanceWindow> windows, TimeProvider time)
{
    private readonly ImmutableArray<MaintenanceWindow> _windows = [.. windows];

    public IEnumerable<string> Patterns => _windows.SelectMany(window => window.Clusters);

    /// <returns>The reason to wait, or null if the cluster may be disrupted now.</returns>
    public Denied? FindDenial(ClusterKey cluster)
    {
        var now = time.GetUtcNow();
        var clusterWindows = _windows.Where(window => window.AppliesTo(cluster)).ToArray();
        if (clusterWindows.Length == 0 || clusterWindows.Any(window => window.IsOpen(now)))
        {
            return null;
        }

        var openings = clusterWindows.Select(window => (Window: window, At: window.NextOpening(now)));
        var (nextWindow, opensAt) = openings.Where(opening => opening.At is not null).OrderBy(opening => opening.At).FirstOrDefault();
        if (opensAt is null)
        {
            return new(
                ChangeControlBlockers.MaintenanceWindow,
                "this cluster has no upcoming maintenance window",
                "Add a future maintenance window to maintenanceWindows in the operator's configuration"
            );
        }

        return new(
            ChangeControlBlockers.MaintenanceWindow,
            "running members can be restarted, moved or removed only during the maintenance window, "
                + $"which opens at {nextWindow.FormatLocalTime(opensAt.Value)}",
            "The operator resumes automatically when the window opens"
        );
    }
}
