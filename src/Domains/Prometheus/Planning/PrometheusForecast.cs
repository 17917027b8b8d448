using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Adds the configuration changes and warnings of a Prometheus to the shared forecast.</summary>
public static class PrometheusForecast
{
    public static PlanForecast ComputeForecast(PrometheusDesired desired, PrometheusLive live) =>
        ComputeForecast(desired, live, PrometheusHashes.Rendered);

    internal static PlanForecast ComputeForecast(PrometheusDesired desired, PrometheusLive live, PrometheusHashes hashes) =>
        Create(desired, live, hashes)
            .ComputePlan(
                desired.Kind,
                () => ConfigurationChanges.ListChanges(live.Confirmed!, live.Rendered.Files!),
                steps =>
                    [
                        .. UpgradeAdvice.ListWarnings(desired, live),
                        .. UpgradeRules.ListDowngradeWarnings(new(desired, live, hashes)),
                        .. RestartAdvice.ListWarnings(desired, live, steps),
                        .. ThanosAdvice.ListWarnings(desired, live),
                        .. ShardingAdvice.ListZoneChangeWarnings(desired, live),
                    ]
            );

    public static PlanForecast AddDiffs(PlanForecast plan, PrometheusLive live) =>
        live is { Confirmed: { } confirmed, Rendered.Files: { } files }
            ? plan with
            {
                Diffs = ConfigurationDiff.ComputeDiffs(confirmed, files),
            }
            : plan;

    internal static ServerFacts CaptureFacts(PrometheusDesired desired, PrometheusLive live, Decision<ServerStep> decision) =>
        Create(desired, live, PrometheusHashes.Rendered)
            .CaptureFacts(decision, replica => replica.GetProcess()!.ConfigurationDigest, DescribeRules);

    private static ServerForecast<PrometheusLive> Create(PrometheusDesired desired, PrometheusLive start, PrometheusHashes hashes) =>
        new(new PrometheusModel(desired, hashes), start, live => PrometheusPlanner.Decide(desired, live, hashes).Decision);

    private static string? DescribeRules(PrometheusLive live) =>
        live.RuleDigests.Any(digest => digest is not null) ? string.Join(' ', live.RuleDigests.Select(digest => digest ?? "-")) : null;
}
