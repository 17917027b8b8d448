using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Decides what becomes of monitors that refer to a Secret or ConfigMap which is missing, or which the API server does not show. They stay
/// as they were last at work: those that lack something for some minutes, the others until it can be read.
/// </summary>
/// <param name="AtWork">What was last at work; null where nothing was.</param>
internal sealed record LackingMonitors(ClusterKey Prometheus, PrometheusFiles? AtWork, IncompleteParts Incomplete)
{
    /// <summary>Notes what a monitor lacks now.</summary>
    /// <param name="monitor"><c>Kind namespace/name</c>.</param>
    /// <param name="lack">Null where it has all that it refers to.</param>
    /// <returns>The monitor as it stays, with the reason. Null where it does not, or lacks nothing.</returns>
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

/// <summary>What a monitor refers to and does not get.</summary>
/// <param name="IsMissing">Otherwise whether it exists is not known.</param>
internal sealed record Lack(string Reason, bool IsMissing);
