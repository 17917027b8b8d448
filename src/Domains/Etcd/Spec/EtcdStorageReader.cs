using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.storage</c>.</summary>
internal static class EtcdStorageReader
{
    private static readonly string[] ClaimFields = ["size", "storageClassName"];

    public static EtcdStorage? Read(SpecSection spec)
    {
        if (spec.GetSection("storage") is not { } storage)
        {
            return null;
        }

        if (storage["ephemeral"].Boolean == true)
        {
            foreach (var field in ClaimFields.Where(storage.Has))
            {
                storage.Error(
                    field,
                    "contradicts ephemeral: true, which keeps no claim; remove one of the two",
                    EtcdRules.StorageContradiction
                );
            }

            return new EtcdStorage.Ephemeral();
        }

        var advice = spec.GetAdvice("storage");
        if (storage.Mapping["size"] is null)
        {
            storage.Missing("size", advice);
        }

        var size = storage.GetQuantity("size");
        if (size is { } volume && volume.Units < EtcdVolumeSizing.Least)
        {
            storage.Error(
                "size",
                $"{volume} is too little for a member, whose log alone takes {EtcdVolumeSizing.Least >> 20}Mi; {advice}",
                EtcdRules.StorageSize
            );
        }

        return size is null ? null : new EtcdStorage.Persistent(size.Value, storage["storageClassName"].Text);
    }
}
