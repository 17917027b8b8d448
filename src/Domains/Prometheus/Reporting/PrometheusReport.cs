using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Access;
using GitOpsOperator.Monitoring.Reporting;
using GitOpsOperator.Reconcile.Caching;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Prometheus.Reporting;

public static class PrometheusReport
{
    public static ClusterReport Create(PrometheusDesired desired, PrometheusLive live, Decision<ServerStep> decision, string? note)
    {
        var context = new PrometheusComparison(desired, live, PrometheusHashes.Rendered);
        var removedRole = desired.IsAgent ? "leaving" : "kept for queries";
        var report = new ServerReport(context)
        {
            Spec = SummarizeSpec(desired),
            Conditions =
            [
                ComputeReady(context),
                ServerConditions.CreateDegraded(context),
                ServerConditions.CreateConfirmed(context),
                ComputeSelected(context),
            ],
            Health = new(desired, live, PrometheusHealth.ListChecks(desired)),
            GetRole = shard => shard.Index < desired.Shards ? "scraping" : removedRole,
            DescribeProcess = (shard, replica) => DescribeProcess(context, shard, replica),
        };
        var resources = ResultCache
            .For(desired.Manifest)
            .GetOrCompute(
                nameof(SelectedResourceReports),
                (desired.ResourceCommits, live.Confirmed?.Digest, live.Rendered),
                () => SelectedResourceReports.CreateReports(desired, live).ToImmutableArray()
            );
        return report.Create(decision, note) with { SelectedResources = resources };
    }

    private static JsonObject SummarizeSpec(PrometheusDesired desired)
    {
        var summary = new JsonObject
        {
            ["version"] = PrometheusRendering.GetVersion(desired).ToString(),
            ["shards"] = desired.Shards,
            ["replicas"] = desired.Replicas,
            ["paused"] = desired.Paused,
        };
        foreach (var field in (string[])["retention", "retentionSize"])
        {
            if (desired.Spec[field].NonEmptyText is { } text)
            {
                summary[field] = text;
            }
        }

        return summary;
    }

    private static Condition ComputeReady(PrometheusComparison context)
    {
        var activity = context.Desired.IsAgent ? "sends samples" : "serves queries";
        var downShards = ListShardsWithout(replica => ProcessComparison.GetAvailability(replica) != Availability.Down);
        if (downShards.Count > 0)
        {
            return new("Ready", false, "ShardsDown", $"No replica is serving in {string.Join(", ", downShards)}");
        }

        return ListShardsWithout(ProcessComparison.IsServing).Count == 0
            ? new("Ready", true, "EveryShardServes", $"Every shard has a replica that scrapes targets and {activity}")
            : ServerConditions.ReadyUnknown;

        List<string> ListShardsWithout(Func<ReplicaLive, bool> matches) =>
            [
                .. context
                    .Pods.ActiveShards.Where(shard => context.Live.FindShard(shard)?.Replicas.Any(matches) != true)
                    .Select(context.Names.GetShardName),
            ];
    }

    private static Condition ComputeSelected(PrometheusComparison context)
    {
        var rendered = context.Live.Rendered;
        var count = rendered.Selection.Count(item => item.IsIncluded);
        var reason = count > 0 ? "Selected" : "NothingSelected";
        var countText = $"{count} of {rendered.Selection.Length} {(context.Desired.IsAgent ? "monitors" : "monitors and rules")}";
        return ServerConditions.DescribeInvalidResources(rendered) is { } errorMessage
            ? new("Selected", false, "ObjectsWithFaults", errorMessage)
            : new("Selected", count > 0, reason, $"{countText} are selected");
    }

    private static string DescribeProcess(PrometheusComparison context, ShardLive shard, ReplicaLive replica) =>
        replica.GetProcess()! switch
        {
            { Ready: false } => context.Desired.IsAgent ? "replaying unsent samples" : "replaying the write-ahead log",
            _ when context.Processes.HasLoadedEdit(shard, replica) => "runs a manually edited configuration",
            _ when context.Desired.IsAgent => "runs the published configuration",
            { RuleGroups: var groups } => $"runs the published configuration, {Plural.Format(groups, "rule group")}",
        };
}
