using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Values;
using static GitOpsOperator.Domains.Etcd.Spec.Pods.EtcdVolumeSizing;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Warns if a member would run out of disk space or memory before its database reaches the quota.</summary>
internal static class EtcdSizingAdvice
{
    private const string EphemeralStorage = "ephemeral-storage";
    private const string Memory = "memory";

    /// <summary>Checks the manifest with the automatic quota of a new cluster, because validation cannot read the cluster.</summary>
    public static void AddWarnings(Fields spec, EtcdSpec etcdSpec)
    {
        var quota = GetQuota(etcdSpec, isFitted: true);
        if (GetVolumeSize(etcdSpec) is { } volumeSize)
        {
            WarnIfVolumeTooSmall(EtcdAdvice.GetSection(spec, "storage"), "size", volumeSize, quota);
        }
        else if (etcdSpec.Resources.Limits.TryGetValue(EphemeralStorage, out var storageLimit))
        {
            WarnIfVolumeTooSmall(GetLimits(spec), EphemeralStorage, (long)storageLimit.Units, quota);
        }

        // Kubernetes treats a limit of zero as no limit.
        if (etcdSpec.Resources.Limits.TryGetValue(Memory, out var memoryLimit) && memoryLimit.IsPositive)
        {
            WarnIfMemoryLimitTooLow(spec, memoryLimit, quota);
        }
    }

    /// <summary>Lists the limits that a change leaves too small for an explicit quota, although they fitted before.</summary>
    public static IEnumerable<string> ListNewRisks(EtcdSpec? accepted, EtcdSpec desired) =>
        accepted is null || desired.Options.QuotaBackendBytes is null ? [] : ListRisks(desired).Except(ListRisks(accepted));

    private static IEnumerable<string> ListRisks(EtcdSpec spec)
    {
        var quota = GetQuota(spec, isFitted: true);
        if (GetVolumeSize(spec) < GetVolumeForQuota(quota))
        {
            yield return "the volume is too small for the database quota, so it can fill up before etcd raises the NOSPACE alarm";
        }

        if (spec.Resources.Limits.TryGetValue(Memory, out var limit) && limit.IsPositive && (long)limit.Units < GetMemoryForQuota(quota))
        {
            yield return "the memory limit is too low for the database quota, so members can be killed as the database grows";
        }
    }

    private static void WarnIfMemoryLimitTooLow(Fields spec, Quantity memoryLimit, long quota)
    {
        var limitBytes = (long)memoryLimit.Units;
        var requiredBytes = GetMemoryForQuota(quota);
        if (limitBytes >= requiredBytes)
        {
            return;
        }

        var message =
            $"{memoryLimit} is too little memory for the database quota ({Format(quota)}). A member can be OOMKilled before etcd raises "
            + $"the NOSPACE alarm. Increase the limit to {Format(requiredBytes)}"
            + SuggestQuota(GetQuotaForMemory(limitBytes));
        GetLimits(spec).Warn(Memory, message, EtcdValidationRules.MemoryLimit);
    }

    /// <summary>
    /// Returns a warning for a cluster whose record does not have <c>FitsQuota</c>, or null if its automatic quota fits the volume.
    /// </summary>
    public static string? FindOversizedQuotaWarning(EtcdSpec spec)
    {
        var legacyQuota = GetQuota(spec, isFitted: false);
        var quotaThatFitsVolume = GetQuota(spec, isFitted: true);
        if (legacyQuota == quotaThatFitsVolume)
        {
            return null;
        }

        if (GetVolumeSize(spec) is not { } volumeSize)
        {
            return null;
        }

        return $"the automatic database quota ({Format(legacyQuota)}) is too large for a volume of {Format(volumeSize)}, "
            + "so the volume can fill up "
            + "before etcd raises the NOSPACE alarm. The operator does not lower the quota of existing data. Increase storage.size to "
            + $"{Format(GetVolumeForQuota(legacyQuota))} and set options.quotaBackendBytes to {Format(legacyQuota)}"
            + SuggestQuota(GetQuotaForVolume(volumeSize));
    }

    private static void WarnIfVolumeTooSmall(Fields fields, string fieldName, long volumeSize, long quota)
    {
        if (volumeSize > 0 && volumeSize < GetVolumeForQuota(quota))
        {
            fields.Warn(
                fieldName,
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
