namespace GitOpsOperator.Domains.Prometheus.Spec;

internal static class ThanosReleases
{
    /// <summary>Thanos 0.41 has the flag for delayed compaction, but never becomes ready with it.</summary>
    public static readonly (int Major, int Minor) FirstWithDelayedCompaction = (0, 42);
}
