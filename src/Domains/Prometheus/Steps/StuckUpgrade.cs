using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Servers.Steps.ServerStep>;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>
/// An upgrade to a release that reads its retention from its files, while no pod of that release can start. Replicas of a shard share their
/// files. The new pod would delete history without the retention in them, and older releases do not start with it.
/// </summary>
internal static class StuckUpgrade
{
    /// <summary>Returns null if the Prometheus is not in that state.</summary>
    public static Blocked? Find(PrometheusComparison context)
    {
        if (context.Live.VersionWithoutFiles is not { } older)
        {
            return null;
        }

        return new(
            PrometheusBlockers.UpgradeStuck,
            $"no pod of Prometheus {context.Live.Version} can start ({Cause(context)}), and the configuration is already for that "
                + $"release: replicas of {older} load no new monitors and rules, and do not come back if they restart",
            $"Make the new pod start, or set spec.version to v{older} and take back spec.image if it changed; until then restart no replica"
        );
    }

    private static string? Cause(PrometheusComparison context) =>
        context
            .Current.Where(entry => entry.Replica.CannotStart)
            .Select(entry => $"{context.Replica(entry.Shard, entry.Replica)}: {entry.Replica.NotReadyReason}")
            .Concat(context.Running.Select(shard => shard.Set!.PodRefusal).OfType<string>())
            .FirstOrDefault("it is not ready");
}
