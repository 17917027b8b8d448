using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Monitoring.Upstream;

/// <summary>Renders a report in the format of prometheus-operator, which kubectl shows in its columns.</summary>
internal sealed class UpstreamStatus(ManifestKind kind, ServersDesired desired, CustomObject resource, DateTimeOffset now)
{
    /// <param name="context">The observation, or null if the pass failed.</param>
    public JsonObject Render(ServerComparison? context, ClusterReport report)
    {
        var status = context is null ? [] : RenderReplicaCounts(context, context.Live.Shards);
        status["paused"] = desired.Paused;
        status["conditions"] = new JsonArray(RenderAvailableCondition(context, report), RenderReconciledCondition(report));
        if (context is not null && desired.SupportsShards)
        {
            status["shardStatuses"] = new JsonArray([.. context.Live.Shards.Select(shard => RenderShardStatus(context, shard))]);
        }

        return status;
    }

    private static JsonObject RenderShardStatus(ServerComparison context, ShardLive shard)
    {
        var shardStatus = RenderReplicaCounts(context, [shard]);
        shardStatus["shardID"] = shard.Index.ToString(CultureInfo.InvariantCulture);
        return shardStatus;
    }

    private static JsonObject RenderReplicaCounts(ServerComparison context, IReadOnlyCollection<ShardLive> shards)
    {
        var replicas = shards.SelectMany(shard => shard.Replicas).ToList();
        var readyCount = replicas.Count(ProcessComparison.IsReady);
        var updatedCount = context.Pods.UpToDateReplicas.Count(replica =>
            shards.Contains(replica.Shard) && context.Pods.IsTemplateAsDesired(replica.Shard)
        );
        return new()
        {
            ["replicas"] = replicas.Count,
            ["availableReplicas"] = readyCount,
            ["unavailableReplicas"] = replicas.Count - readyCount,
            ["updatedReplicas"] = updatedCount,
        };
    }

    private JsonObject RenderAvailableCondition(ServerComparison? context, ClusterReport report)
    {
        var lowestReadyCount = context?.Pods.DesiredShardIndexes.Min(shardIndex =>
            context.Live.FindShard(shardIndex)?.Replicas.Count(ProcessComparison.IsReady) ?? 0
        );
        static bool IsUnknownReadiness(Condition condition) => condition is { Type: "Ready", Status: null };

        if (context is null || report.Conditions.Any(IsUnknownReadiness))
        {
            return RenderCondition("Available", "Unknown", "NotObserved", "The operator cannot observe the replicas");
        }

        if (lowestReadyCount >= context.Desired.Replicas)
        {
            return RenderCondition("Available", "True", "AllPodsReady", report.Summary);
        }

        return lowestReadyCount == 0
            ? RenderCondition("Available", "False", "NoPodReady", report.Summary)
            : RenderCondition("Available", "Degraded", "SomePodsNotReady", report.Summary);
    }

    private JsonObject RenderReconciledCondition(ClusterReport report)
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

        var ignoredFields = desired.SpecOrigin is null ? ListIgnoredFields() : [];
        if (ignoredFields.Length > 0)
        {
            var message =
                $"The pods follow {desired.Source.Entry.Path} in Git, which differs from this object in "
                + $"{string.Join(", ", ignoredFields)}. Edit that manifest, or set {ClusterManifest.SpecFromAnnotation}: Cluster in it";
            return RenderCondition("Reconciled", "False", "SpecIgnored", message);
        }

        var isConverged = report.Phase == ClusterPhase.Converged;
        var unknownFields = desired.Source.UnknownFields;
        if (isConverged && !unknownFields.IsEmpty)
        {
            return RenderCondition(
                "Reconciled",
                "False",
                "SpecIgnored",
                $"The operator does not support {string.Join(", ", unknownFields)}"
            );
        }

        var reason = report.Wait.AwaitsUser ? "ActionRequired" : $"{report.Phase}";
        var conditionStatus = isConverged ? "True" : "False";
        return RenderCondition("Reconciled", conditionStatus, reason, report.Activity);
    }

    private string[] ListIgnoredFields()
    {
        if (ObjectSpec.ReadIgnoringPaused(kind, desired.Source, resource.Spec?.ToJsonString()).Manifest is not { } manifest)
        {
            return ["spec"];
        }

        var objectSpec = desired.WithManifest(manifest).Spec;
        var fieldNames = objectSpec
            .Fields.Concat(desired.Spec.Fields)
            .Select(entry => entry.Key)
            .Except(["paused", .. ClusterManifest.DeletionFields]);
        return [.. fieldNames.Where(name => objectSpec[name] != desired.Spec[name]).Select(name => $"spec.{name}")];
    }

    private JsonObject RenderCondition(string type, string status, string reason, string message)
    {
        var previousConditions = (resource.Status?["conditions"] as JsonArray)?.OfType<JsonObject>() ?? [];
        var unchangedCondition = previousConditions.FirstOrDefault(condition =>
            $"{condition["type"]}" == type && $"{condition["status"]}" == status
        );
        var transitionTime = unchangedCondition?["lastTransitionTime"]?.DeepClone();
        transitionTime ??= now.UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z";
        return new()
        {
            ["type"] = type,
            ["status"] = status,
            ["reason"] = reason,
            ["message"] = message,
            ["observedGeneration"] = desired.SpecOrigin?.Generation ?? resource.Generation(),
            ["lastTransitionTime"] = transitionTime,
        };
    }
}
