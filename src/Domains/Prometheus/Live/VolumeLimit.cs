namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>Relates the retention of a Prometheus to the size of its PVCs.</summary>
internal static class VolumeLimit
{
    /// <summary>Prometheus deletes only whole blocks, and a block spans up to a tenth of the retention.</summary>
    private const double BlockAllowance = 1.1;

    /// <summary>Compaction needs the rest of the volume, so a higher size limit does not protect it.</summary>
    private const int MaxPercentage = 85;

    /// <summary>Returns null if the server has no PVC, or already has a size limit. An agent has no retention.</summary>
    public static string? FindAdvice(ClusterKey server, SpecNode spec)
    {
        var megabytes = (long)(FindVolumeBytes(spec) * 0.8 / (1024 * 1024));
        var needsLimit =
            megabytes > 0 && !PrometheusMode.FromKey(server).IsAgent && Retention.FromSpec(spec) is { Bytes: null, Percentage: null };
        return needsLimit
            ? $"{server} has no size limit, so its volume can fill up. Set spec.retentionSize to {megabytes}MB (80% of the volume). "
                + "A running server needs an approval for that"
            : null;
    }

    /// <inheritdoc cref="Reconcile.Status.ClusterReport.VolumeGrowthPeriod"/>
    public static TimeSpan? FindGrowthPeriod(SpecNode spec)
    {
        var retention = Retention.FromSpec(spec);
        var fitsVolume = retention.Bytes <= FindVolumeBytes(spec) * MaxPercentage / 100 || retention.Percentage <= MaxPercentage;
        return fitsVolume ? TimeSpan.Zero : retention.Time * BlockAllowance;
    }

    private static double FindVolumeBytes(SpecNode spec)
    {
        var storage = spec["storage"];
        var isEphemeral = storage["emptyDir"].Exists || storage["ephemeral"].Exists;
        return isEphemeral ? 0 : storage["volumeClaimTemplate"]["spec"]["resources"]["requests"]["storage"].Quantity ?? 0;
    }
}
