using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Planning;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Adds the configuration changes and warnings of a Prometheus to the shared forecast.</summary>
public static class PrometheusForecast
{
    public static PlanForecast ComputeForecast(PrometheusDesired desired, PrometheusLive live) =>
        ComputeForecast(desired, live, PrometheusHashes.Rendered);

    internal static PlanForecast ComputeForecast(PrometheusDesired desired, PrometheusLive live, PrometheusHashes hashes)
    {
        var forecast = CreateServerForecast(desired, live, hashes);
        var plan = forecast.ComputePlan(
            desired.Kind,
            () => ConfigurationChanges.ListChanges(live.Confirmed!, live.Rendered.Files!),
            ListWarnings(desired, live),
            [.. ShardingAdvice.ListScrapeGaps(desired, live), .. ReceiverAdvice.ListLostSenders(desired, live)]
        );
        plan = RestartAdvice.AddFindings(plan, desired, live);
        var createsVolumes = !plan.Steps.IsEmpty && !live.Shards.Any(shard => shard.Set?.Claim is not null);
        var hadLimit = live.Shards.SelectMany(shard => shard.Replicas).Any(replica => replica.GetProcess()?.Retention?.Bytes is not null);
        var needsAdvice = (createsVolumes || hadLimit) && desired.Tombstone is null;
        return needsAdvice && VolumeLimit.FindAdvice(desired.Cluster, desired.Spec) is { } advice
            ? plan with
            {
                Notes = plan.Notes.Add(advice),
            }
            : plan;
    }

    private static List<string> ListWarnings(PrometheusDesired desired, PrometheusLive live) =>
        [.. UpgradeAdvice.ListWarnings(desired, live), .. ThanosAdvice.ListWarnings(desired, live), .. ListSupportWarnings(desired)];

    private static string[] ListSupportWarnings(PrometheusDesired desired)
    {
        var version = PrometheusRendering.GetVersion(desired);
        return PrometheusSupport.RunsUnsupportedDefault(desired.Spec, version)
            ? [$"the manifest has no version, so the server runs {PrometheusSupport.DescribeUnsupported(version)}"]
            : [];
    }

    public static PlanForecast AddDiffs(PlanForecast forecast, PrometheusLive live) =>
        live is { Confirmed: { } confirmed, Rendered.Files: { } files }
            ? forecast with
            {
                Diffs = ConfigurationDiff.ComputeDiffs(confirmed, files),
            }
            : forecast;

    internal static ServerFacts CaptureFacts(PrometheusDesired desired, PrometheusLive live, Decision<ServerStep> decision) =>
        CreateServerForecast(desired, live, PrometheusHashes.Rendered)
            .CaptureFacts(decision, replica => replica.GetProcess()!.ConfigurationDigest, FormatRuleDigests);

    private static ServerForecast<PrometheusLive> CreateServerForecast(
        PrometheusDesired desired,
        PrometheusLive initialLive,
        PrometheusHashes hashes
    ) => new(new PrometheusModel(desired, hashes), initialLive, PrometheusPlanner.Create(desired, hashes));

    private static string? FormatRuleDigests(PrometheusLive live) =>
        live.RuleDigests.Any(digest => digest is not null) ? string.Join(' ', live.RuleDigests.Select(digest => digest ?? "-")) : null;
}
