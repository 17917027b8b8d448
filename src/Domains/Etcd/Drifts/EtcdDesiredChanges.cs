using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Etcd.Drifts;

internal static class EtcdDesiredChanges
{
    /// <summary>Returns the differences between the latest manifest in Git and the manifest that the operator last accepted.</summary>
    public static IEnumerable<DriftFact> Find(EtcdDesired desired, AcceptedSpec accepted)
    {
        var oldSpec = accepted.Spec;
        var newSpec = desired.Spec;
        var cluster = desired.Cluster;
        return
        [
            .. ReportIfChanged(cluster, "spec.size", $"{oldSpec.Size}", $"{newSpec.Size}"),
            .. ReportIfChanged(cluster, "spec.version", $"{oldSpec.Version}", $"{newSpec.Version}"),
            .. ReportIfChanged(cluster, "spec.image.repository", oldSpec.ImageRepository, newSpec.ImageRepository),
            .. ReportIfChanged(cluster, "spec.storage", DescribeStorage(oldSpec.Storage), DescribeStorage(newSpec.Storage)),
        ];
    }

    private static IEnumerable<DriftFact> ReportIfChanged(ClusterKey cluster, string path, string oldValue, string newValue)
    {
        if (oldValue != newValue)
        {
            yield return new DriftFact(
                Target: $"EtcdCluster/{cluster.Name}",
                path,
                DriftClass.Intent,
                Git: newValue,
                Live: oldValue,
                Actor: null,
                Reverts: false,
                Action: "applied as planned"
            );
        }
    }

    private static string DescribeStorage(MemberStorage storage) =>
        storage is MemberStorage.Persistent persistent ? $"{persistent.Size} {persistent.StorageClassName}".TrimEnd() : "ephemeral";
}
