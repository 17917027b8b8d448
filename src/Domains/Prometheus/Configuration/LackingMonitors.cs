using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Handles monitors that refer to a missing or unreadable Secret or ConfigMap. If the object is missing, the monitor keeps its last known
/// good version for a grace period of a few minutes. If the API server denies access, the monitor keeps that version until the object is
/// readable.
/// </summary>
/// <param name="AtWork">The last known good files, or null if no files have been loaded yet.</param>
internal sealed record LackingMonitors(ClusterKey Prometheus, PrometheusFiles? AtWork, IncompleteParts Incomplete)
{
    /// <summary>Records whether the values that a monitor refers to are available.</summary>
    /// <param name="monitor">The monitor's name, in the format <c>Kind namespace/name</c>.</param>
    /// <param name="lack">The problem with the monitor's references, or null if all values are available.</param>
    /// <returns>
    /// The last known good version to keep, with the reason. Null if all values are available, the grace period has expired, or no earlier
    /// version exists.
    /// </returns>
    public (KeptMonitor Monitor, string Why)? Judge(string monitor, Lack? lack)
    {
        var isMissing = lack is { IsMissing: true };
        if (
            Incomplete.IsOverdue(Prometheus, monitor, isMissing)
            || lack is null
            || !MonitorsAtWork.FromFiles(AtWork).TryGetValue(monitor, out var kept)
        )
        {
            return null;
        }

        return (kept, isMissing ? $"{lack.Reason}, and it is left out {IncompleteParts.Deadline}" : lack.Reason);
    }
}

/// <summary>Describes a value that a monitor refers to but that is unavailable.</summary>
/// <param name="IsMissing">True if the value is missing. False if the operator cannot determine whether it exists.</param>
internal sealed record Lack(string Reason, bool IsMissing);
