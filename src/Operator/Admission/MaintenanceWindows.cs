using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Admission;

/// <summary>
/// Decides when the clusters of a repository may be disrupted. A cluster that matches no window may be disrupted at any time.
/// </summary>
internal sealed class MaintenanceWindows(IEnumerable<MaintenanceWindow> windows, TimeProvider time)
{
    private readonly ImmutableArray<MaintenanceWindow> _windows = [.. windows];

    /// <summary>The patterns that the windows use to select clusters.</summary>
    public IEnumerable<string> Patterns => _windows.SelectMany(window => window.Clusters);

    /// <returns>The reason to wait, or null if the cluster may be disrupted now.</returns>
    public Denied? State(ClusterKey cluster)
    {
        var now = time.GetUtcNow();
        var windows = _windows.Where(window => window.IsAbout(cluster)).ToArray();
        if (windows.Length == 0 || windows.Any(window => window.IsOpen(now)))
        {
            return null;
        }

        var next = windows
            .Select(window => (Window: window, At: window.NextOpening(now)))
            .Where(entry => entry.At is not null)
            .OrderBy(entry => entry.At)
            .FirstOrDefault();
        return next.Window is { } opens
            ? new(
                AdmissionBlockers.MaintenanceWindow,
                "nothing that serves is restarted, moved or removed before the maintenance window, "
                    + $"which opens at {opens.Local(next.At!.Value)}",
                "It resumes automatically then"
            )
            : new(
                AdmissionBlockers.MaintenanceWindow,
                "no maintenance window of this cluster opens ever again",
                "Have the operator's configuration name one that does (repositories.maintenanceWindows)"
            );
    }
}
