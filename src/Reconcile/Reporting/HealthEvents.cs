using GitOpsOperator.Reconcile.Health;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>Creates an event when a health check starts to fail and when it recovers. An unknown result ends no failure.</summary>
internal sealed class HealthEvents
{
    private readonly HashSet<HealthCheck> _failing = [];

    /// <summary>Restores the failures that a previous operator process has already reported.</summary>
    public void Restore(ClusterReport storedReport) => _failing.UnionWith(storedReport.FailedChecks.Select(entry => entry.Check));

    public List<ClusterEvent> Update(ClusterReport report)
    {
        List<ClusterEvent> events = [];
        foreach (var check in HealthCheck.All)
        {
            var condition = report.Conditions.FirstOrDefault(candidate => candidate.Type == check.Type);
            var wasFailing = _failing.Contains(check);
            if (!wasFailing && condition is { Status: false })
            {
                _failing.Add(check);
                events.Add(new(report.Cluster, ClusterEventKind.Warning, condition.Reason, condition.Message));
            }
            else if (wasFailing && condition is null or { Status: true })
            {
                _failing.Remove(check);
                var text = condition?.Message ?? $"{check.Type} no longer applies to the manifest";
                events.Add(new(report.Cluster, ClusterEventKind.HealthRecovered, check.RecoveryReason, text));
            }
        }

        return events;
    }
}
