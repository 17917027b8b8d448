using GitOpsOperator.Specs.Reading;
using static GitOpsOperator.Domains.Etcd.Spec.EtcdVolumeSizing;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Warns if a member would run out of disk space or memory before its database reaches the quota.</summary>
internal static class EtcdSizingAdvice
{
    private const string EphemeralStorage = "ephemeral-storage";
    private const string Memory = "memory";

    /// <summary>Checks the manifest with the automatic quota of a new cluster, because validation cannot read the cluster.</summary>
    public static void AddWarnings(Fields spec, EtcdSpec parsed)
    {
        var quota = GetQuota(parsed, isFitted: true);
        if (GetVolumeSize(parsed) is { } volumeSize)
        {
            WarnIfVolumeTooSmall(EtcdAdvice.GetSection(spec, "storage"), "size", volumeSize, quota);
        }
        else if (parsed.Resources.Limits.TryGetValue(EphemeralStorage, out var storageLimit))
        {
            WarnIfVolumeTooSmall(GetLimits(spec), EphemeralStorage, (long)storageLimit.Units, quota);
        }

        // Kubernetes treats a limit of zero as no limit.
        if (parsed.Resources.Limits.TryGetValue(Memory, out var limit) && limit.IsPositive && (long)limit.Units < GetMemoryForQuota(quota))
        {
            GetLimits(spec)
                .Warn(
                    Memory,
                    $"{limit} is too little memory for the database quota ({Format(quota)}). A member can be OOMKilled before etcd raises "
                        + $"the NOSPACE alarm. Increase the limit to {Format(GetMemoryForQuota(quota))}"
                        + SuggestQuota(GetQuotaForMemory((long)limit.Units)),
                    EtcdValidationRules.MemoryLimit
                );
        }
    }

    /// <summary>
    /// Returns a warning for a cluster whose record does not have <c>FitsQuota</c>, or null if its automatic quota fits the volume.
    /// </summary>
    public static string? DescribeUnfittedQuota(EtcdSpec spec)
    {
        var quota = GetQuota(spec, isFitted: false);
        return quota != GetQuota(spec, isFitted: true) && GetVolumeSize(spec) is { } volumeSize
            ? $"the automatic database quota ({Format(quota)}) is too large for a volume of {Format(volumeSize)}, "
                + "so the volume can fill up "
                + "before etcd raises the NOSPACE alarm. The operator does not lower the quota of existing data. Increase storage.size to "
                + $"{Format(GetVolumeForQuota(quota))} and set options.quotaBackendBytes to {Format(quota)}"
                + SuggestQuota(GetQuotaForVolume(volumeSize))
            : null;
    }

    private static void WarnIfVolumeTooSmall(Fields fields, string name, long volumeSize, long quota)
    {
        if (volumeSize > 0 && volumeSize < GetVolumeForQuota(quota))
        {
            fields.Warn(
                name,
                $"{Format(volumeSize)} is too small for the database quota ({Format(quota)}), a second copy of the database and the "
                    + $"write-ahead log ({Format(WalBytes)}). A member stops when its volume is full. Increase the size to "
                    + $"{Format(GetVolumeForQuota(quota))}{SuggestQuota(GetQuotaForVolume(volumeSize))}",
                EtcdValidationRules.StorageSize
            );
        }
    }

    private static string SuggestQuota(long quota) => quota < MinQuota ? "" : $", or set options.quotaBackendBytes to {Format(quota)}";

    private static Fields GetLimits(Fields spec) => EtcdAdvice.GetSection(EtcdAdvice.GetSection(spec, "resources"), "limits");
}
