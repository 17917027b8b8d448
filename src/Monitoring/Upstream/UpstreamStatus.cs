using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Reporting;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Upstream;

/// <summary>Renders a report in the format of prometheus-operator, which kubectl shows in its columns.</summary>
internal sealed class UpstreamStatus(ManifestKind kind, ServersDesired desired, CustomObject resource, DateTimeOffset now)
{
    /// <param name="context">The observation, or null if the pass failed.</param>
    public JsonObject Render(ServerComparison? context, ClusterReport report)
    {
        var status = context is null ? [] : CountReplicas(context, context.Live.Shards);
        status["paused"] = desired.Paused;
        status["conditions"] = new JsonArray(RenderAvailable(context, report), RenderReconciled(report));
        if (context is not null && desired.SupportsShards)
        {
            status["shardStatuses"] = new JsonArray([.. context.Live.Shards.Select(RenderShard)]);
        }

        return status;

        JsonObject RenderShard(ShardLive shard)
        {
            var counts = CountReplicas(context!, [shard]);
            counts["shardID"] = shard.Index.ToString(CultureInfo.InvariantCulture);
            return counts;
        }
    }

    private static JsonObject CountReplicas(ServerComparison context, IReadOnlyCollection<ShardLive> shards)
    {
        var replicas = shards.SelectMany(shard => shard.Replicas).ToList();
        var readyCount = replicas.Count(ProcessComparison.IsReady);
        return new()
        {
            ["replicas"] = replicas.Count,
            ["availableReplicas"] = readyCount,
            ["unavailableReplicas"] = replicas.Count - readyCount,
            ["updatedReplicas"] = context.Pods.CurrentReplicas.Count(entry =>
                shards.Contains(entry.Shard) && context.Pods.IsTemplateAsDesired(entry.Shard)
            ),
        };
    }

    private JsonObject RenderAvailable(ServerComparison? context, ClusterReport report)
    {
        var fewestReady = context?.Pods.ActiveShards.Min(index =>
            context.Live.FindShard(index)?.Replicas.Count(ProcessComparison.IsReady) ?? 0
        );
        var isUnknown = context is null || report.Conditions.Any(condition => condition is { Type: "Ready", Status: null });
        if (isUnknown)
        {
            return RenderCondition("Available", "Unknown", "NotObserved", "The operator cannot observe the replicas");
        }

        if (fewestReady >= context!.Desired.Replicas)
        {
            return RenderCondition("Available", "True", "AllPodsReady", report.Summary);
        }

        return fewestReady == 0
            ? RenderCondition("Available", "False", "NoPodReady", report.Summary)
            : RenderCondition("Available", "Degraded", "SomePodsNotReady", report.Summary);
    }

    private JsonObject RenderReconciled(ClusterReport report)
    {
        if ((desired.SpecRejection ?? report.Blocker) is { } blocker)
        {
            return RenderCondition(
                "Reconciled",
                "False",
                ConditionReason.FromRule(blocker.Rule),
                $"{blocker.Reason}. {blocker.Remediation}"
            );
        }

        if (desired.SpecOrigin is null && ListIgnoredFields() is [_, ..] fields)
        {
            var message =
                $"The pods follow {desired.Source.Entry.Path} in Git, which differs from this object in "
                + $"{string.Join(", ", fields)}. Edit that manifest, or set {ClusterManifest.SpecFromAnnotation}: Cluster in it";
            return RenderCondition("Reconciled", "False", "SpecIgnored", message);
        }

        if (report.Phase == ClusterPhase.Converged && desired.Source.UnknownFields is [_, ..] unknownFields)
        {
            return RenderCondition(
                "Reconciled",
                "False",
                "SpecIgnored",
                $"The operator does not support {string.Join(", ", unknownFields)}"
            );
        }

        return RenderCondition("Reconciled", report.Phase == ClusterPhase.Converged ? "True" : "False", $"{report.Phase}", report.Activity);
    }

    private string[] ListIgnoredFields()
    {
        if (ObjectSpec.Read(kind, desired.Source, resource.Spec?.ToJsonString()).Manifest is not { } manifest)
        {
            return ["spec"];
        }

        var spec = desired.WithManifest(manifest).Spec;
        var names = spec.Fields.Concat(desired.Spec.Fields).Select(entry => entry.Key).Except(["paused"]);
        return [.. names.Where(name => spec[name] != desired.Spec[name]).Select(name => $"spec.{name}")];
    }

    private JsonObject RenderCondition(string type, string status, string reason, string message)
    {
        var sameCondition = (resource.Status?["conditions"] as JsonArray)
            ?.OfType<JsonObject>()
            .FirstOrDefault(condition => $"{condition["type"]}" == type && $"{condition["status"]}" == status);
        return new()
        {
            ["type"] = type,
            ["status"] = status,
            ["reason"] = reason,
            ["message"] = message,
            ["observedGeneration"] = desired.SpecOrigin?.Generation ?? resource.Generation(),
            ["lastTransitionTime"] =
                sameCondition?["lastTransitionTime"]?.DeepClone() ?? now.UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z",
        };
    }
}
