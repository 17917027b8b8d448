using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Monitoring.Reporting;

/// <summary>Builds the status conditions that Prometheus and Alertmanager share.</summary>
public static class ServerConditions
{
    private const int MaxListed = 3;

    private const string Unreachable = "ReplicasUnreachable";

    /// <summary>The <c>Ready</c> condition if it depends on replicas that are ready but do not respond to the operator.</summary>
    public static Condition ReadyUnknown { get; } =
        new("Ready", null, Unreachable, "The operator cannot query the replicas that Kubernetes reports as ready");

    /// <summary>
    /// The condition is true if a replica is down or unreachable, or if a selected resource is invalid, even if clients are unaffected.
    /// </summary>
    public static Condition CreateDegraded(ServerComparison context)
    {
        var unverified = ListUnverifiedReplicas(context).ToLookup(entry => entry.State, entry => entry.Text);
        if (unverified.Count > 0)
        {
            var sentences = unverified
                .OrderBy(group => group.Key != Availability.Down)
                .Select(group =>
                    $"{(group.Key == Availability.Down ? "Not serving" : "Ready, but unreachable from the operator")}: "
                    + Abbreviate(", ", [.. group])
                );
            return new(
                "Degraded",
                true,
                unverified.Contains(Availability.Down) ? "ReplicasDown" : Unreachable,
                string.Join(". ", sentences)
            );
        }

        return DescribeInvalidResources(context.Live.Outcome) is { } errors
            ? new("Degraded", true, "ObjectsWithFaults", errors)
            : new("Degraded", false, "AllHealthy", "No replica is down, and all selected resources are valid");
    }

    public static Condition CreateConfirmed(ServerComparison context)
    {
        // The pods keep their listen address until they restart, so the manifest decides only if no replica serves.
        var serving = context.Live.Shards.SelectMany(shard => shard.Replicas).Where(ProcessComparison.IsServing).ToList();
        var listensLocally = serving.Count == 0 ? context.Desired.ListensLocally : serving.Exists(replica => replica.Server!.IsAssumed);
        if (listensLocally)
        {
            return new(
                "Confirmed",
                Status: null,
                "NotConfirmable",
                "The operator cannot verify the loaded configuration, because the replicas listen only on localhost (spec.listenLocal). "
                    + "The replicas still reload automatically, but reload errors appear only in the pod logs"
            );
        }

        if (context.Live.Confirmed is not { } confirmed)
        {
            return new("Confirmed", false, "NotYet", "The operator has not yet confirmed that the replicas have loaded a configuration");
        }

        return confirmed.Digest == context.FilePlan.Desired?.Digest
            ? new("Confirmed", true, "AtWork", DescribeLoadedReplicas(context))
            : new("Confirmed", false, "NotYet", "The configuration from Git differs from the last known good configuration");
    }

    public static Condition CreateAccepted(Decision<ServerStep> decision) =>
        decision is Decision<ServerStep>.Refused { Cause: var blocker }
            ? new("Accepted", false, blocker.Rule, blocker.Reason)
            : new("Accepted", true, "Accepted", "The manifest in Git passed all checks");

    /// <summary>Lists the errors of the selected resources, or returns null if all selected resources are valid.</summary>
    public static string? DescribeInvalidResources(RenderingOutcome outcome) =>
        outcome.SkippedResources is { IsEmpty: false } errors ? Abbreviate("; ", [.. errors.Select(item => item.Message)]) : null;

    private static string DescribeLoadedReplicas(ServerComparison context)
    {
        var loadStates = context
            .Live.Shards.SelectMany(shard => shard.Replicas, (shard, replica) => (shard, replica))
            .Where(entry => ProcessComparison.IsServing(entry.replica))
            .Select(entry => context.Processes.RunsPublished(entry.shard, entry.replica))
            .ToList();
        var isLoadedEverywhere = loadStates.Count > 0 && !loadStates.Contains(false) && !ListUnverifiedReplicas(context).Any();
        return isLoadedEverywhere
            ? "Every replica has loaded the configuration from Git"
            : $"The configuration from Git is the last known good configuration. "
                + $"Replicas serving with it: {loadStates.Count(isLoaded => isLoaded)}";
    }

    private static IEnumerable<(Availability State, string Text)> ListUnverifiedReplicas(ServerComparison context) =>
        from shard in context.Pods.ActiveShards
        let liveShard = context.Live.FindShard(shard)
        let replicas = (liveShard?.Replicas ?? []).ToLookup(replica => replica.Ordinal)
        let replicaCount = Math.Max(context.Desired.Replicas, liveShard?.Set?.Replicas ?? 0)
        from ordinal in Enumerable.Range(0, replicaCount)
        let replica = replicas[ordinal].FirstOrDefault()
        let state = replica is null ? Availability.Down : ProcessComparison.GetAvailability(replica)
        where state != Availability.Serving
        select (state, context.Live.GetPodName(shard, ordinal) + (replica?.DescribeDenial() is { } denial ? $" ({denial})" : ""));

    private static string Abbreviate(string separator, List<string> items) =>
        string.Join(separator, items.Take(MaxListed)) + (items.Count > MaxListed ? $" and {items.Count - MaxListed} more" : "");
}
