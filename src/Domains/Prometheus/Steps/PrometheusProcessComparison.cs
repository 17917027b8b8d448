using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.Domains.Prometheus.Steps;

public sealed class PrometheusProcessComparison(PrometheusComparison context) : ProcessComparison
{
    /// <summary>
    /// The digest of the configuration and rules that each replica reports, keyed by pod name. A replica is included only after it has
    /// loaded the files that the operator last wrote.
    /// </summary>
    public ImmutableSortedDictionary<string, ReplicaReportedDigest> ReportedDigests
    {
        get
        {
            var digestsByPodName = ImmutableSortedDictionary.CreateBuilder<string, ReplicaReportedDigest>(StringComparer.Ordinal);
            foreach (var (shard, replica) in context.Pods.UpToDateReplicas)
            {
                if (FindReportedDigest(shard, replica) is { } digest)
                {
                    digestsByPodName.Add(context.GetPodName(shard, replica), digest);
                }
            }

            return digestsByPodName.ToImmutable();
        }
    }

    public override bool RunsPublishedFiles(ShardLive shard, ReplicaLive replica) =>
        replica.GetProcess() is { ReloadSucceeded: true, Ready: true } server
        && HasPublishedMarks(shard, server)
        && server.JobMarks.SetEquals(shard.ListJobMarks());

    public override string? DescribeLag(ReplicaLive replica) =>
        replica.GetProcess() is { AwaitedAlerts: { IsEmpty: false } names } ? $"to fire {HealthText.FormatNames(names)}" : null;

    public override bool IsLoading(ShardLive shard, ReplicaLive replica) =>
        replica.GetProcess() is { } server && HasPublishedMarks(shard, server);

    /// <summary>Prometheus 3.11 and later fall back to their flags or to 15 days if they reload files without a retention.</summary>
    public override bool CanLoadSafely(ReplicaLive replica, ServerFiles files) =>
        !context.Live.NeedsRetentionInFiles(replica) || ((PrometheusFiles)files).SetsRetention;

    /// <summary>
    /// An unfinished rollout may have been a downgrade that published files without a retention. The stored state does not record which
    /// rollout it was.
    /// </summary>
    public override bool MayMountUnsafeFiles(ReplicaLive replica) =>
        context.Live is { ReachedHash: null, KeptHistory: not null }
        && context.Live.NeedsRetentionInFiles(replica)
        && context.Desired.Retention.ExceedsFlags(replica.Arguments)
        && Retention.FromArguments(replica.Arguments) is null;

    public override bool KeepsTargetsCovered(ShardLive shard, ReplicaLive replica, ServerFiles files) =>
        TargetShares.CanLoadWithoutDroppingTargets(context, shard, replica, (PrometheusFiles)files);

    /// <summary>
    /// Returns true if a process has loaded a manual edit that was undone before the operator observed it. Such a process reports the
    /// expected digest markers, but the configuration or rules that it reports have changed.
    /// </summary>
    public bool HasLoadedEdit(ShardLive shard, ReplicaLive replica)
    {
        if (FindReportedDigest(shard, replica) is not { } currentDigest)
        {
            return false;
        }

        var storedDigest = context.Live.ReportedDigests.GetValueOrDefault(context.GetPodName(shard, replica));
        return storedDigest is not null
            && storedDigest.InputDigest == currentDigest.InputDigest
            && storedDigest.Digest != currentDigest.Digest;
    }

    private bool HasPublishedMarks(ShardLive shard, PrometheusProcess server) =>
        shard.GetConfigurationMark() is { } publishedMark
        && server.ConfigurationMark == publishedMark
        && server.RuleMarks.SetEquals(context.Live.RuleMarks);

    private ReplicaReportedDigest? FindReportedDigest(ShardLive shard, ReplicaLive replica)
    {
        var process = replica.GetProcess();
        if (process?.ReportedDigest is null || !RunsPublishedFiles(shard, replica))
        {
            return null;
        }

        var inputDigest = Digests.HashParts([
            shard.GetConfigurationMark()!,
            .. context.Live.RuleMarks,
            replica.TemplateHash ?? "",
            process.Version,
        ]);
        return new(inputDigest, process.ReportedDigest);
    }
}
