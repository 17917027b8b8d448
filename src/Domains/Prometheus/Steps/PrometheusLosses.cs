using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>Detects whether a change would irreversibly affect the data that a Prometheus stores. This class has no side effects.</summary>
internal static class PrometheusLosses
{
    /// <summary>Returns the data losses that the change would cause. Agents store no queryable data.</summary>
    public static ImmutableArray<DataEffect> FindDataLosses(PrometheusComparison context) =>
        context.Desired.IsAgent
            ? [.. context.Takeover.Losses, .. UnsentSamples.FindLosses(context)]
            :
            [
                .. context.Takeover.Losses,
                .. FindRetentionLosses(context),
                .. FindScaleDownLosses(context),
                .. FindStorageLosses(context),
                .. FindDowngradeLosses(context),
                .. FindMountLosses(context),
                .. UnsentSamples.FindLosses(context),
            ];

    public static bool ShortensRetention(PrometheusComparison context) => !context.Desired.IsAgent && FindRetentionLosses(context).Any();

    private static IEnumerable<DataEffect> FindRetentionLosses(PrometheusComparison context)
    {
        var desiredRetention = context.Desired.Retention;
        var liveRetentions = context.Live.Shards.SelectMany(shard => ListRetentionsInUse(context, shard));
        var orphanedRetentions = ListOrphanedHistory(context)
            .Select(shard => new RetentionInUse(shard.ShardName, shard.History.Retention, History: null));
        var longerRetentions = liveRetentions
            .Concat(orphanedRetentions)
            .Where(usage => desiredRetention.IsShorterThan(usage.Retention))
            .Where(usage => context.Live.KeptHistory?.RevertsRecentRaise(usage.Retention, desiredRetention) != true)
            .ToArray();
        if (longerRetentions.Length == 0)
        {
            yield break;
        }

        // Compare with the longest retention in use, so that the reported data loss does not change until the last process has applied the
        // new retention.
        var oldRetention = longerRetentions
            .Select(usage => usage.Retention)
            .OrderByDescending(retention => retention.Time ?? TimeSpan.MaxValue)
            .ThenByDescending(retention => retention.Bytes ?? long.MaxValue)
            .First();
        var estimates = longerRetentions
            .Where(usage => usage.History is not null && desiredRetention.Percentage is null)
            .Select(usage => DescribeEstimatedLoss(usage.Name, usage.History!, desiredRetention))
            .Distinct()
            .ToArray();
        var verb = oldRetention == Live.Retention.Unknown ? "changing" : "reducing";
        var details = estimates.Length > 0 ? $". {string.Join("; ", estimates)}" : "";
        var message =
            $"{verb} the retention from {oldRetention.Text} to {desiredRetention.Text} deletes all data beyond the new limit{details}";
        yield return new(desiredRetention.Effect, oldRetention.Text, message);
    }

    /// <summary>
    /// Estimates how much data would be deleted. The estimate assumes a constant size per day and ignores that Prometheus deletes whole
    /// blocks.
    /// </summary>
    private static string DescribeEstimatedLoss(string podName, HistoryLive history, Retention desiredRetention)
    {
        var excessAge = desiredRetention.Time is { } time && history.Age > time ? history.Age - time : TimeSpan.Zero;
        var expiredBytes = (long)(history.Bytes * (excessAge / history.Age));
        var excessBytes = desiredRetention.Bytes is { } maxBytes ? history.Bytes - maxBytes : 0;
        var bytes = Math.Max(expiredBytes, excessBytes);
        return $"{podName} stores {FormatAge(history.Age)} of data ({FormatSize(history.Bytes)}) and {DescribeLoss(excessAge, bytes)}";
    }

    private static string DescribeLoss(TimeSpan time, long bytes)
    {
        if (time > TimeSpan.Zero)
        {
            return $"would lose {FormatAge(time)}, or about {FormatSize(bytes)}";
        }

        return bytes > 0 ? $"would lose about {FormatSize(bytes)}" : "would not lose any data yet";
    }

    private static RetentionInUse[] ListRetentionsInUse(PrometheusComparison context, ShardLive shard)
    {
        var reportedRetentions = new List<RetentionInUse>();
        foreach (var replica in shard.Replicas)
        {
            if (replica.GetProcess() is { Retention: { } reportedRetention } process)
            {
                reportedRetentions.Add(new(context.GetPodName(shard, replica), reportedRetention, process.History));
            }
        }

        if (reportedRetentions.Count > 0)
        {
            return [.. reportedRetentions];
        }

        var knownRetention = FindTemplateRetentionInUse(context, shard) ?? FindRecordedHistory(context, shard)?.Retention;
        var retention = knownRetention ?? (IsReadyOrReachableUpstream(shard) ? Live.Retention.Unknown : null);

        if (retention is null || !MayHaveData(shard))
        {
            return [];
        }

        return [new(context.Names.GetShardName(shard.Index), retention, History: null)];
    }

    /// <summary>Returns the retention in the template's flags, unless it is an increase with which no replica has served.</summary>
    private static Retention? FindTemplateRetentionInUse(PrometheusComparison context, ShardLive shard)
    {
        var areFlagsOverridden = context.Live.ReadsRetentionFromConfiguration(shard);
        var templateRetention = areFlagsOverridden ? null : Live.Retention.FromArguments(shard.Set?.Arguments ?? []);
        var recordedRetention = context.Live.KeptHistory?.Retention;
        if (templateRetention is null || recordedRetention is null)
        {
            return templateRetention;
        }

        var isOwnIncrease = !shard.Set!.IsUpstream && recordedRetention.IsShorterThan(templateRetention);
        var isUnusedIncrease = isOwnIncrease && HasServedOnlyWithRetention(context, shard, recordedRetention);
        return isUnusedIncrease ? null : templateRetention;
    }

    /// <summary>
    /// The operator records the retention when all replicas serve. One of several replicas can serve long before that, so its pod must
    /// show a failure. Otherwise, an eviction would remove the need for an approval.
    /// </summary>
    private static bool HasServedOnlyWithRetention(PrometheusComparison context, ShardLive shard, Retention retention)
    {
        var isOnlyReplica = context.Live.Shards.Sum(liveShard => liveShard.Set?.Replicas) == 1;
        bool MayHaveEvictedPod() => shard.Set!.PodRefusal is null && shard.Replicas.Length < shard.Set.Replicas;
        if (!isOnlyReplica && MayHaveEvictedPod())
        {
            return false;
        }

        return shard.Replicas.All(replica =>
            HasNeverServed(replica, isOnlyReplica) || Live.Retention.FromArguments(replica.Arguments) == retention
        );
    }

    private static bool HasNeverServed(ReplicaLive replica, bool isOnlyReplica) =>
        isOnlyReplica ? replica.HasNeverStarted || replica.CannotStart : replica.HasNeverStarted && replica.CannotStart;

    /// <summary>A takeover needs no approval for a replica that is merely unreachable, because it waits for that replica.</summary>
    private static bool IsReadyOrReachableUpstream(ShardLive shard)
    {
        var isAnyReady = shard.Replicas.Any(replica => replica.Server is { Ready: true, IsAssumed: false });
        var isAnyUnresponsive = shard.Replicas.Any(replica => ProcessComparison.GetAvailability(replica) == Availability.Unresponsive);
        var isReachableUpstreamShard = shard.Set is { IsUpstream: true } && !isAnyUnresponsive;
        return isAnyReady || isReachableUpstreamShard;
    }

    /// <summary>Returns the recorded version and retention of a shard's data, or null if the shard has no data.</summary>
    private static KeptHistory? FindRecordedHistory(PrometheusComparison context, ShardLive shard) =>
        MayHaveData(shard) ? context.Live.KeptHistory : null;

    /// <summary>Returns false for a shard that has no volumes and no pod that has ever started.</summary>
    private static bool MayHaveData(ShardLive shard) =>
        shard.Set?.Claim is not null || shard.Replicas.Any(replica => !replica.HasNeverStarted || !replica.DataInPod);

    /// <summary>Returns the recorded version and retention for shards that have no pod or StatefulSet but may still have volumes.</summary>
    private static IEnumerable<OrphanedHistory> ListOrphanedHistory(PrometheusComparison context)
    {
        if (context.Live is not { KeptHistory: { } history, Confirmed: { } confirmedFiles })
        {
            return [];
        }

        if (ServerObjects.GetClaimTemplate(context.Desired) is null)
        {
            return [];
        }

        return context
            .Pods.DesiredShardIndexes.Where(shardIndex => shardIndex < confirmedFiles.Shards.Length)
            .Where(shardIndex => context.Live.FindShard(shardIndex) is null or { Set: null, Replicas.IsEmpty: true })
            .Select(shardIndex => new OrphanedHistory(context.Names.GetShardName(shardIndex), history));
    }

    /// <summary>
    /// Reports the data loss from moving to persistent volumes. The loss is reported until the last replica has a volume, so that the
    /// user's approval remains valid for the whole rollout.
    /// </summary>
    private static IEnumerable<DataEffect> FindStorageLosses(PrometheusComparison context)
    {
        if (ServerObjects.GetClaimTemplate(context.Desired) is null)
        {
            yield break;
        }

        var ephemeralReplicas = (
            from shard in context.Live.Shards
            from replica in shard.Replicas
            where replica is { HoldsData: true, Terminating: false }
            select context.GetPodName(shard, replica)
        ).ToArray();
        if (ephemeralReplicas.Length > 0)
        {
            yield return new(
                "storage on volumes",
                "in the pods",
                $"moving to persistent volumes deletes the data on {string.Join(", ", ephemeralReplicas)}, because the replicas restart "
                    + "one at a time with empty volumes"
            );
        }
    }

    /// <summary>Any team can add monitors and rules, so a restart for more mounts is not a decision of the server's owner.</summary>
    private static IEnumerable<DataEffect> FindMountLosses(PrometheusComparison context)
    {
        var layout = context.Desired.Layout;
        var affectedReplicas = (
            from shard in context.Pods.RetainedShards
            where !shard.Set!.Layout.Covers(layout) && context.Pods.IsRolledOut
            from replica in shard.Replicas
            where replica.HoldsData
            select context.GetPodName(shard, replica)
        ).ToList();
        if (affectedReplicas.Count > 0)
        {
            yield return new(
                $"mounts {layout.RuleMaps} {layout.JobSecrets}",
                "fewer",
                "the selected monitors or rules need more Secrets or ConfigMaps than the pods mount. The required restart deletes the data "
                    + $"on {string.Join(", ", affectedReplicas)}, because the replicas have no persistent volumes"
            );
        }
    }

    /// <summary>Reports the data loss from scaling down. No loss is reported if the volumes of the removed replicas are retained.</summary>
    private static IEnumerable<DataEffect> FindScaleDownLosses(PrometheusComparison context)
    {
        if (KeptVolumes.SurviveScaleDown(context.Desired.Spec))
        {
            yield break;
        }

        // Count terminating pods too, because the scale-down is in progress until they are deleted.
        foreach (var shard in context.Pods.ShardsWithWorkload)
        {
            var replicaCount = Math.Max(shard.Set!.Replicas, shard.Replicas.Select(replica => replica.Ordinal + 1).DefaultIfEmpty(0).Max());
            var removedOrdinals = Enumerable
                .Range(context.Desired.Replicas, Math.Max(0, replicaCount - context.Desired.Replicas))
                .Where(ordinal => MayHaveData(shard, ordinal))
                .ToList();
            if (removedOrdinals.Count > 0)
            {
                var cause = shard.Set.Claim is null
                    ? "the replicas have no persistent volumes"
                    : "persistentVolumeClaimRetentionPolicy.whenScaled is Delete";
                var podNames = string.Join(", ", removedOrdinals.Select(ordinal => context.Names.GetPodName(shard.Index, ordinal)));
                yield return new(
                    $"replicas of {context.Names.GetShardName(shard.Index)} {context.Desired.Replicas}",
                    "more",
                    $"scaling down deletes the data on {podNames}, because {cause}"
                );
            }
        }
    }

    /// <summary>Returns false for a replica without a bound volume whose pod has never started, was refused or was removed.</summary>
    private static bool MayHaveData(ShardLive shard, int ordinal)
    {
        var replica = shard.Replicas.FirstOrDefault(candidate => candidate.Ordinal == ordinal);
        var isPodExpected = ordinal < shard.Set!.Replicas && shard.Set.PodRefusal is null;
        var mayHaveStarted = replica is null ? isPodExpected : !replica.HasNeverStarted;
        var mayHaveBoundVolume = shard.Set.Claim is not null && !shard.HasUnboundClaim(ordinal);
        return mayHaveBoundVolume || mayHaveStarted;
    }

    private static IEnumerable<DataEffect> FindDowngradeLosses(PrometheusComparison context)
    {
        // Compare only major and minor versions, because patch releases do not change the storage format.
        var desiredVersion = PrometheusRendering.GetVersion(context.Desired);
        var unresponsiveShards = context.Live.Shards.Where(shard => shard.Replicas.All(replica => replica.Server is null));
        var replicas = context.Live.Shards.SelectMany(shard => shard.Replicas);
        var runningVersions = replicas.Select(replica => replica.GetProcess()?.Release ?? desiredVersion);
        var orphanedVersions = ListOrphanedHistory(context).Select(shard => shard.History.Version);
        var recordedVersions = unresponsiveShards.Select(shard => FindRecordedHistory(context, shard)?.Version ?? desiredVersion);
        var newerVersions = runningVersions
            .Concat(orphanedVersions)
            .Concat(recordedVersions)
            .Where(version => IsNewerIgnoringPatch(version, desiredVersion))
            .ToArray();
        if (newerVersions.Length > 0)
        {
            yield return new(
                $"version {desiredVersion}",
                newerVersions.Max().ToString(),
                $"Prometheus {desiredVersion} may be unable to read the data written by version {newerVersions.Max()} "
                    + "and could fail to start"
            );
        }
    }

    private static bool IsNewerIgnoringPatch(PrometheusVersion version, PrometheusVersion other) =>
        version.Major == other.Major ? version.Minor > other.Minor : version.Major > other.Major;

    private static string FormatAge(TimeSpan age) =>
        age < TimeSpan.FromDays(2)
            ? string.Create(CultureInfo.InvariantCulture, $"{(int)age.TotalHours} h")
            : string.Create(CultureInfo.InvariantCulture, $"{(int)age.TotalDays} d");

    private static string FormatSize(long bytes)
    {
        string[] units = ["B", "KiB", "MiB", "GiB", "TiB"];
        var unitIndex = bytes < 1024 ? 0 : Math.Min(units.Length - 1, (int)Math.Log(bytes, 1024));
        return string.Create(CultureInfo.InvariantCulture, $"{bytes / Math.Pow(1024, unitIndex):0.#} {units[unitIndex]}");
    }

    /// <param name="Name">The name of the pod, or of the shard if no process reports a retention.</param>
    private sealed record RetentionInUse(string Name, Retention Retention, HistoryLive? History);

    private sealed record OrphanedHistory(string ShardName, KeptHistory History);
}
