using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Warns if a rolling restart can resolve alerts that are still firing.</summary>
internal static class RestartAdvice
{
    public static IEnumerable<string> ListWarnings(PrometheusDesired desired, PrometheusLive live, IEnumerable<ServerStep> steps)
    {
        var restartedUids = steps.OfType<ServerStep.Restart>().Select(step => step.PodUid).ToHashSet();
        var replicas = live.Shards.SelectMany(shard => shard.Replicas).Where(replica => restartedUids.Contains(replica.PodUid)).ToList();
        if (!replicas.Exists(ProcessComparison.IsServing) || live.Rendered.Files is not { } files)
        {
            yield break;
        }

        var delays = ListFiringDelays(desired, files, hasVolumes: !replicas.Exists(replica => replica.DataInPod));
        var seconds = (long)Math.Ceiling(delays.DefaultIfEmpty().Max().TotalSeconds);
        var keepsFiring = desired.Replicas >= 2 && (desired.Spec["minReadySeconds"].WholeNumber ?? 0) >= seconds;
        if (seconds > 0 && !keepsFiring)
        {
            yield return $"the restart can resolve firing alerts, because a restarted replica needs up to {seconds} seconds to fire them "
                + $"again. To keep them firing, {(desired.Replicas < 2 ? "run two replicas and " : "")}set spec.minReadySeconds to "
                + $"{seconds} or more";
        }
    }

    /// <summary>
    /// Returns the time that each alerting rule needs to fire again after a restart. Prometheus restores an alert's state from its volume
    /// after two evaluations, but only if the rule's <c>for</c> is at least the grace period (rules/group.go).
    /// </summary>
    private static IEnumerable<TimeSpan> ListFiringDelays(PrometheusDesired desired, PrometheusFiles files, bool hasVolumes)
    {
        var grace = ParseDuration(desired.Spec["rules"]["alert"]["forGracePeriod"].Text) ?? TimeSpan.FromMinutes(10);
        var interval = ParseDuration(desired.Spec["evaluationInterval"].Text) ?? TimeSpan.FromSeconds(30);
        return from text in ConfigurationChanges.GetRuleFiles(files).Values
            from ruleGroup in ListItems(ConfigParser.Parse(text), "groups")
            from rule in ListItems(ruleGroup, "rules")
            where rule["alert"] is not null
            let pendingPeriod = ParseDuration((rule["for"] as ConfigScalar)?.Text) ?? TimeSpan.Zero
            let evaluation = ParseDuration((ruleGroup["interval"] as ConfigScalar)?.Text) ?? interval
            select (hasVolumes && pendingPeriod >= grace ? TimeSpan.Zero : pendingPeriod) + (2 * evaluation);
    }

    private static IEnumerable<ConfigMapping> ListItems(ConfigNode? parent, string key) =>
        (parent as ConfigMapping)?[key] is ConfigSequence items ? items.OfType<ConfigMapping>() : [];

    private static TimeSpan? ParseDuration(string? text) => PrometheusDuration.TryParse(text, out var duration) ? duration : null;
}
