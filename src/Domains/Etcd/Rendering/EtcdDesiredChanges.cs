using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Rendering;

internal static class EtcdDesiredChanges
{
    /// <summary>Returns the differences between the latest manifest in Git and the manifest that the operator last accepted.</summary>
    public static IEnumerable<DriftFact> Find(EtcdDesired desired, AcceptedSpec accepted)
    {
        var previous = accepted.Spec;
        var spec = desired.Spec;
        return
        [
            .. CompareField("spec.size", $"{previous.Size}", $"{spec.Size}"),
            .. CompareField("spec.version", $"{previous.Version}", $"{spec.Version}"),
            .. CompareField("spec.image.repository", previous.ImageRepository, spec.ImageRepository),
            .. CompareField("spec.storage", DescribeStorage(previous.Storage), DescribeStorage(spec.Storage)),
        ];

        IEnumerable<DriftFact> CompareField(string path, string oldValue, string newValue)
        {
            if (oldValue == newValue)
            {
                return [];
            }

            return
            [
                new($"EtcdCluster/{desired.Cluster.Name}", path, DriftClass.Intent, newValue, oldValue, null, false, "applied as planned"),
            ];
        }
    }

    private static string DescribeStorage(MemberStorage storage) =>
        storage is MemberStorage.Persistent persistent ? $"{persistent.Size} {persistent.StorageClassName}".TrimEnd() : "ephemeral";
}
