using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.storage</c>.</summary>
internal static class EtcdStorageReader
{
    private const string StorageAllowed = "give {size: 8Gi} for a claim per member, or {ephemeral: true}";
    private const string ClassAllowed = "give the name of a StorageClass, or leave it out for the cluster's default";

    private static readonly string[] ClaimFields = ["size", "storageClassName"];

    public static EtcdStorage? Read(Fields spec)
    {
        if (spec.Nested("storage", StorageAllowed) is not { } storage)
        {
            if (!spec.Has("storage"))
            {
                spec.Missing("storage", StorageAllowed);
            }

            return null;
        }

        var size = ResourcesReader.ReadQuantity(storage, "size", ofBytes: true, zeroAllowed: false);
        var storageClass = storage.Text(
            "storageClassName",
            ClassAllowed,
            MetadataStyle.Object.IsName,
            "is no name",
            EtcdRules.StorageClass
        );
        var ephemeral = storage.Boolean("ephemeral");
        storage.Close(EtcdWordsOfOthers.Here);
        if (ephemeral == true)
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

        storage.Require("size", StorageAllowed);
        if (size is { } volume && volume.Units < EtcdRoom.Least)
        {
            storage.Error(
                "size",
                $"{volume} is too little for a member, whose log alone takes {EtcdRoom.Least >> 20}Mi; {StorageAllowed}",
                EtcdRules.StorageSize
            );
        }

        return size is null ? null : new EtcdStorage.Persistent(size.Value, storageClass);
    }
}
