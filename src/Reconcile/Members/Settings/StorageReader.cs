using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Members.Settings;

public static class StorageReader
{
    private static readonly string[] ClaimFields = ["size", "storageClassName"];

    public static MemberStorage? Read(SpecSection spec)
    {
        if (spec.GetSection("storage") is not { } storage)
        {
            return null;
        }

        if (storage["ephemeral"].Boolean == true)
        {
            RejectClaimFields(storage);
            return new MemberStorage.Ephemeral();
        }

        if (storage.Mapping["size"] is null)
        {
            storage.ReportMissing("size", spec.GetAdvice("storage"));
        }

        return storage.GetQuantity("size") is { } size ? new MemberStorage.Persistent(size, storage["storageClassName"].Text) : null;
    }

    private static void RejectClaimFields(SpecSection storage)
    {
        foreach (var field in ClaimFields.Where(storage.Has))
        {
            storage.AddError(
                field,
                "cannot be combined with ephemeral: true, because ephemeral storage does not use a PVC. Remove one of the two fields",
                MemberRules.StorageContradiction
            );
        }
    }
}
