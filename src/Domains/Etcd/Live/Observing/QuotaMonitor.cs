using GitOpsOperator.Domains.Etcd.Spec.Pods;

namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>
/// Follows the growth of a database, and chooses the revision to compact before the quota is reached. etcd does not report how much space
/// its history takes. Each compaction therefore requires new growth, so that live data cannot cause an endless series of compactions.
/// </summary>
internal sealed class QuotaMonitor
{
    private const double MinUsageToPoll = 0.5;
    private const double MinUsageToCompact = 0.7;
    private const double MinGrowth = 0.01;

    /// <summary>Applies if the manifest chooses a retention, which the operator overrides only to prevent the NOSPACE alarm.</summary>
    private const double MinUsageToOverrideRetention = 0.9;

    /// <summary>The share of the remaining space that the database must consume before a compaction. That much history is kept.</summary>
    private const double KeptShare = 0.2;

    private (long Revision, double Usage)? _baseline;
    private long? _compactionRevision;

    /// <param name="hasHistoryAsync">Queries whether etcd stores revisions before the given one. Returns null if the query fails.</param>
    public async Task<EtcdLive> AddGrowthAsync(EtcdLive live, Func<long, Task<bool?>> hasHistoryAsync)
    {
        var statuses = live.Voters.Select(MemberHealth.GetStatus).OfType<EndpointStatus>().ToArray();
        if (live.Record is not { Accepted.Spec: var spec } record || statuses.Length == 0 || live.Alarms.Any())
        {
            (_baseline, _compactionRevision) = (null, null);
            return live;
        }

        // A larger quota takes effect only after all members have restarted.
        EtcdSpec[] specs = [spec, record.Waiting?.Previous.Spec ?? spec];
        var quota = specs.Min(runningSpec => EtcdVolumeSizing.GetQuota(runningSpec, record.FitsQuota));
        var usage = (double)statuses.Max(status => status.DbSizeInUseBytes) / quota;
        var minUsage = spec.Options.AutoCompaction is null ? MinUsageToCompact : MinUsageToOverrideRetention;
        _compactionRevision ??= TrackGrowthAndChooseRevision(statuses.Max(status => status.Revision), usage, minUsage);
        var hasHistory = _compactionRevision is { } revision ? await hasHistoryAsync(revision) : null;
        _compactionRevision = hasHistory == false ? null : _compactionRevision;
        return live with { CompactionRevision = hasHistory is null ? null : _compactionRevision, IsHalfFull = usage >= MinUsageToPoll };
    }

    private long? TrackGrowthAndChooseRevision(long revision, double usage, double minUsage)
    {
        if (_baseline is not { } baseline || usage < Math.Max(minUsage, baseline.Usage) || revision < baseline.Revision)
        {
            _baseline = (revision, usage);
            return null;
        }

        var (growth, keptGrowth) = (usage - baseline.Usage, Math.Max(MinGrowth, (1 - baseline.Usage) * KeptShare));
        if (growth < keptGrowth)
        {
            return null;
        }

        _baseline = (revision, usage);
        return revision - (long)Math.Ceiling((revision - baseline.Revision) * keptGrowth / growth);
    }
}
