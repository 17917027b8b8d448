using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Domains.Etcd.Rendering;

internal static class EtcdDesiredChanges
{
    /// <summary>Returns the differences between the latest manifest in Git and the manifest that the operator last accepted.</summary>
    public static IEnumerable<DriftFact> Find(EtcdDesired desired, AcceptedSpec accepted)
    {
        var was = accepted.Spec;
        var spec = desired.Spec;
        return
        [
            .. DesiredChange("spec.size", $"{was.Size}", $"{spec.Size}"),
            .. DesiredChange("spec.version", $"{was.Version}", $"{spec.Version}"),
            .. DesiredChange("spec.image.repository", was.ImageRepository, spec.ImageRepository),
            .. DesiredChange("spec.storage", Storage(was.Storage), Storage(spec.Storage)),
        ];

        IEnumerable<DriftFact> DesiredChange(string path, string old, string @new)
        {
            if (old == @new)
            {
                return [];
            }

            return [new($"EtcdCluster/{desired.Cluster.Name}", path, DriftClass.Intent, @new, old, null, false, "applied as planned")];
        }
    }

    private static string Storage(EtcdStorage storage) =>
        storage is EtcdStorage.Persistent persistent ? $"{persistent.Size} {persistent.StorageClassName}".TrimEnd() : "ephemeral";
}
