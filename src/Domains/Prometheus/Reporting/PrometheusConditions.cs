using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Prometheus.Reporting;

/// <summary>Builds the Kubernetes-style status conditions of a Prometheus.</summary>
internal static class PrometheusConditions
{
    /// <summary>The maximum number of objects that a message lists by name. The rest are reported as a count.</summary>
    private const int MaxNamed = 3;

    public static IEnumerable<Condition> Create(PrometheusComparison situation, Decision<ServerStep> decision)
    {
        var live = situation.Live;
        var (serves, files, objects) = situation.Desired.IsAgent
            ? ("sends samples", "the configuration", "monitors")
            : ("serves queries", "the configuration and rules", "monitors and rules");
        var silent = situation
            .ActiveShards.Where(shard => live.Shard(shard)?.Replicas.Any(ServerComparison.Serves) != true)
            .Select(situation.Names.Shard)
            .ToArray();
        yield return new(
            "Ready",
            silent.Length == 0,
            silent.Length == 0 ? "EveryShardServes" : "ShardsDown",
            silent.Length == 0
                ? $"Every shard has a replica that scrapes targets and {serves}"
                : $"No replica is serving in {string.Join(", ", silent)}"
        );
        var faults = live.Rendered.Selection.Where(item => item.Fault is not null).ToArray();
        yield return Degraded(situation, faults);
        var confirmed = live.Confirmed is { } atWork && atWork.Digest == live.Rendered.Files?.Digest;
        yield return situation.Desired.ListensLocally
            ? new(
                "Confirmed",
                Status: null,
                "NotConfirmable",
                "The operator cannot verify the loaded configuration, because the replicas listen only on localhost (spec.listenLocal). "
                    + "The replicas still reload automatically, but reload errors appear only in the config-reloader container's log"
            )
            : new(
                "Confirmed",
                confirmed,
                confirmed ? "AtWork" : "NotYet",
                DescribeConfirmation(confirmed, live.Confirmed is not null, files)
            );
        var isIn = live.Rendered.Selection.Count(item => item.IsIn);
        var all = live.Rendered.Selection.Length;
        yield return faults.Length > 0
            ? new("Selected", false, "ObjectsWithFaults", Named(faults))
            : new("Selected", isIn > 0, isIn > 0 ? "Selected" : "NothingSelected", $"{isIn} of {all} {objects} are selected");
        yield return new(
            "Accepted",
            decision is not Decision<ServerStep>.Refused,
            decision is Decision<ServerStep>.Refused refused ? refused.By.Rule : "Accepted",
            decision is Decision<ServerStep>.Refused why ? why.By.Reason : "The manifest in Git passed all checks"
        );
    }

    private static string DescribeConfirmation(bool isConfirmed, bool wasAnyConfirmed, string files)
    {
        if (isConfirmed)
        {
            return $"Every replica has loaded {files} from Git";
        }

        return wasAnyConfirmed
            ? "The replicas are either running the last known good configuration or still loading the new one from Git"
            : "The operator has not yet confirmed that the replicas have loaded a configuration";
    }

    /// <summary>
    /// Builds the Degraded condition. The condition is true if a replica is down or a selected resource is invalid, even if no targets or
    /// alerts are affected.
    /// </summary>
    private static Condition Degraded(PrometheusComparison situation, SelectedObject[] faults)
    {
        var missing = situation
            .ActiveShards.SelectMany(shard =>
                Enumerable
                    .Range(0, situation.Desired.Replicas)
                    .Where(ordinal =>
                        situation.Live.Shard(shard)?.Replicas.Any(one => one.Ordinal == ordinal && ServerComparison.Serves(one)) != true
                    )
                    .Select(ordinal => situation.Live.PodOf(shard, ordinal))
            )
            .ToArray();
        if (missing.Length > 0)
        {
            return new("Degraded", true, "ReplicasDown", $"Not serving: {string.Join(", ", missing.Take(MaxNamed))}{More(missing.Length)}");
        }

        return faults.Length > 0
            ? new("Degraded", true, "ObjectsWithFaults", Named(faults))
            : new("Degraded", false, "AllHealthy", "All replicas are serving, and all selected monitors and rules are valid");
    }

    private static string Named(SelectedObject[] faults) =>
        string.Join("; ", faults.Take(MaxNamed).Select(item => item.LeftOut)) + More(faults.Length);

    private static string More(int all) => all > MaxNamed ? $" and {all - MaxNamed} more" : "";
}
