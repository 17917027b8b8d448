using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Warns if a rolling restart can resolve alerts that are still firing.</summary>
internal static class RestartAdvice
{
    public static IEnumerable<string> ListWarnings(PrometheusDesired desired, PrometheusLive live, IEnumerable<ServerStep> steps)
    {
        var restartedUids = steps.OfType<ServerStep.Restart>().Select(step => step.PodUid).ToHashSet();
        var restartedReplicas = live
            .Shards.SelectMany(shard => shard.Replicas)
            .Where(replica => restartedUids.Contains(replica.PodUid))
            .ToList();
        var files = live.Rendered.Files;
        var restartsServingReplica = restartedReplicas.Exists(ProcessComparison.IsServing);
        if (!restartsServingReplica || files is null)
        {
            yield break;
        }

        var hasVolumes = restartedReplicas.TrueForAll(replica => !replica.DataInPod);
        var delays = ListFiringDelays(desired, files, hasVolumes);
        var maxDelaySeconds = (long)Math.Ceiling(delays.DefaultIfEmpty().Max().TotalSeconds);
        var keepsFiring = desired.Replicas >= 2 && (desired.Spec["minReadySeconds"].WholeNumber ?? 0) >= maxDelaySeconds;
        if (maxDelaySeconds > 0 && !keepsFiring)
        {
            var replicaAdvice = desired.Replicas < 2 ? "run two replicas and " : "";
            yield return $"the restart can resolve firing alerts, because a restarted replica needs up to {maxDelaySeconds} seconds "
                + $"to fire them again. To keep them firing, {replicaAdvice}set spec.minReadySeconds to {maxDelaySeconds} or more";
        }
    }

    /// <summary>
    /// Returns the time that each alerting rule needs to fire again after a restart. Prometheus restores an alert's state from its volume
    /// after two evaluations, but only if the rule's <c>for</c> is at least the grace period (rules/group.go).
    /// </summary>
    private static IEnumerable<TimeSpan> ListFiringDelays(PrometheusDesired desired, PrometheusFiles files, bool hasVolumes)
    {
        const int EvaluationsUntilRestored = 2;
        var gracePeriod = ParseDuration(desired.Spec["rules"]["alert"]["forGracePeriod"].Text) ?? TimeSpan.FromMinutes(10);
        var defaultInterval = ParseDuration(desired.Spec["evaluationInterval"].Text) ?? TimeSpan.FromSeconds(30);
        var ruleGroups = files.ListRuleFiles().Values.SelectMany(text => ListItems(ConfigParser.Parse(text), "groups"));
        foreach (var ruleGroup in ruleGroups)
        {
            foreach (var alertingRule in ListItems(ruleGroup, "rules").Where(rule => rule["alert"] is not null))
            {
                var pendingPeriod = ParseDuration((alertingRule["for"] as ConfigScalar)?.Text) ?? TimeSpan.Zero;
                var interval = ParseDuration((ruleGroup["interval"] as ConfigScalar)?.Text) ?? defaultInterval;
                var isStateRestored = hasVolumes && pendingPeriod >= gracePeriod;
                var repeatedPendingPeriod = isStateRestored ? TimeSpan.Zero : pendingPeriod;
                yield return repeatedPendingPeriod + (EvaluationsUntilRestored * interval);
            }
        }
    }

    private static IEnumerable<ConfigMapping> ListItems(ConfigNode? parent, string key) =>
        (parent as ConfigMapping)?[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];

    private static TimeSpan? ParseDuration(string? text) => PrometheusDuration.TryParse(text, out var duration) ? duration : null;
}
