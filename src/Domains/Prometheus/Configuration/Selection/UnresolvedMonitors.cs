using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Handles monitors that refer to a missing or unreadable Secret or ConfigMap. If the Secret or ConfigMap is missing, the monitor keeps its
/// last known good version for a grace period of a few minutes. If the API server denies access, the monitor keeps that version until
/// access is granted.
/// </summary>
/// <param name="AtWork">The last known good files, or null if no files have been loaded yet.</param>
internal sealed record UnresolvedMonitors(ClusterKey Prometheus, PrometheusFiles? AtWork, IncompleteResources Incomplete)
{
    /// <summary>Records whether the Secret and ConfigMap values that a monitor refers to are available.</summary>
    /// <param name="monitor">The monitor's name, in the format <c>Kind namespace/name</c>.</param>
    /// <param name="lack">The problem with the monitor's references, or null if all values are available.</param>
    /// <returns>
    /// The monitor's last known good version and the reason to keep that version. Null if all values are available, if the grace period has
    /// expired, or if the monitor has no last known good version.
    /// </returns>
    public (KeptMonitor Monitor, string Why)? Judge(string monitor, MissingReference? lack)
    {
        var isMissing = lack is { IsMissing: true };
        if (
            Incomplete.IsOverdue(Prometheus, monitor, isMissing)
            || lack is null
            || !LastKnownGoodMonitors.FromFiles(AtWork).TryGetValue(monitor, out var kept)
        )
        {
            return null;
        }

        return (kept, isMissing ? $"{lack.Reason}. The resource will be skipped {IncompleteResources.Deadline}" : lack.Reason);
    }
}

/// <summary>Describes an unavailable Secret or ConfigMap value that a monitor refers to.</summary>
/// <param name="IsMissing">True if the value does not exist. False if the operator cannot determine whether the value exists.</param>
internal sealed record MissingReference(string Reason, bool IsMissing);
