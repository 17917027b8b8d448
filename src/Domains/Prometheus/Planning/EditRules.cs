using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Monitoring.Steps;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Monitoring.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Rules that undo a manual edit of the configuration that a server has loaded.</summary>
internal static class EditRules
{
    /// <summary>
    /// Republishes the configuration if a server has loaded a manually edited copy. The republished files carry a new generation ID, so the
    /// operator can distinguish them from the edited files.
    /// </summary>
    public static Act? DecideRepublishAfterEdit(PrometheusComparison context)
    {
        if (context.FilePlan.FilesToLoad is not { } files)
        {
            return null;
        }

        var hasLoadedEdit = context.Pods.UpToDateReplicas.Any(pod => context.Processes.HasLoadedEdit(pod.Shard, pod.Replica));
        if (!hasLoadedEdit)
        {
            return null;
        }

        var shards = context.Live.Shards.Select(shard => shard.Index).Where(shard => shard < files.ShardCount);
        return new(new ServerStep.Publish(files, [.. shards], PublishReason.EditLoaded));
    }
}
