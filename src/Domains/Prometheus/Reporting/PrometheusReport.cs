using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Prometheus.Health;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Reporting;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.Caching;
using GitOpsOperator.Reconcile.Status;
using GitOpsOperator.Specs.Text;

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
                CreateReadyCondition(context),
                ServerConditions.CreateDegradedCondition(context),
                ServerConditions.CreateConfirmedCondition(context),
                CreateSelectedCondition(context),
            ],
            Health = new(desired, live, PrometheusHealth.ListChecks(desired)),
            GetRole = shard => shard.Index < desired.Shards ? "scraping" : removedRole,
            DescribeProcess = (shard, replica) => DescribeProcess(context, shard, replica),
        };
        var resources = ResultCache
            .For(desired.Manifest)
            .GetOrCompute(nameof(SelectedResourceReports), (desired.ResourceCommits, live.Confirmed?.Digest, live.Rendered), () =>
                SelectedResourceReports.CreateReports(desired, live).ToImmutableArray()
            );
        return report.Create(decision, note) with
        {
            SelectedResources = resources,
            VolumeGrowthPeriod = desired.IsAgent ? null : VolumeLimit.FindGrowthPeriod(desired.Spec),
        };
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
            if (desired.Spec[field].NonEmptyText is { } limit)
            {
                summary[field] = limit;
            }
        }

        return summary;
    }

    private static Condition CreateReadyCondition(PrometheusComparison context)
    {
        var downShardNames = ListShardsLackingReplica(context, replica => ProcessComparison.GetAvailability(replica) != Availability.Down);
        if (downShardNames.Count > 0)
        {
            return new("Ready", false, "ShardsDown", $"No replica is serving in {string.Join(", ", downShardNames)}");
        }

        if (ListShardsLackingReplica(context, ProcessComparison.IsServing).Count > 0)
        {
            return ServerConditions.ReadyUnknown;
        }

        var activity = context.Desired.IsAgent ? "sends samples" : "serves queries";
        return new("Ready", true, "EveryShardServes", $"Every shard has a replica that scrapes targets and {activity}");
    }

    private static List<string> ListShardsLackingReplica(PrometheusComparison context, Func<ReplicaLive, bool> isMatch)
    {
        var shardNames = new List<string>();
        foreach (var shardIndex in context.Pods.DesiredShardIndexes)
        {
            var replicas = context.Live.FindShard(shardIndex)?.Replicas ?? [];
            if (!replicas.Any(isMatch))
            {
                shardNames.Add(context.Names.GetShardName(shardIndex));
            }
        }

        return shardNames;
    }

    private static Condition CreateSelectedCondition(PrometheusComparison context)
    {
        var rendered = context.Live.Rendered;
        if (ServerConditions.DescribeInvalidResources(rendered) is { } errorMessage)
        {
            return new("Selected", false, "ObjectsWithFaults", errorMessage);
        }

        var selectedCount = rendered.Selection.Count(resource => resource.IsIncluded);
        var reason = selectedCount > 0 ? "Selected" : "NothingSelected";
        var resourceNoun = context.Desired.IsAgent ? "monitors" : "monitors and rules";
        return new("Selected", selectedCount > 0, reason, $"{selectedCount} of {rendered.Selection.Length} {resourceNoun} are selected");
    }

    private static string DescribeProcess(PrometheusComparison context, ShardLive shard, ReplicaLive replica)
    {
        var process = replica.GetProcess()!;
        if (!process.Ready)
        {
            return context.Desired.IsAgent ? "replaying unsent samples" : "replaying the write-ahead log";
        }

        if (context.Processes.HasLoadedEdit(shard, replica))
        {
            return "runs a manually edited configuration";
        }

        return context.Desired.IsAgent
            ? "runs the published configuration"
            : $"runs the published configuration, {Plural.Format(process.RuleGroups, "rule group")}";
    }
}
