using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Reconcile.Objects.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>
    /// Records on an object how admission changed the operator's write, so that no process mistakes those changes for drift. The method
    /// sends no request if the annotation is already correct. If the operator stops before this method completes, the changes count as
    /// drift until the next revert records them.
    /// </summary>
    /// <param name="stored">The API server's response to the write.</param>
    /// <param name="patchedPaths">The paths that a patch wrote, or null if the whole object was written.</param>
    /// <returns>The annotated object, or null if the annotation was already correct or the object has been deleted.</returns>
    private async Task<T?> AnnotateAdmissionChangesIfNeededAsync<T>(
        WritableKind<T> kind,
        T written,
        T stored,
        IReadOnlySet<string>? patchedPaths,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var newAnnotation = AdmissionChanges.FindInWriteResponse(written, stored, patchedPaths).Annotation;
        var isAlreadyRecorded = newAnnotation == AdmissionChanges.Read(stored).Annotation;
        if (isAlreadyRecorded)
        {
            return null;
        }

        var key = ObjectKey.From(written);
        var ownerLabel = stored.GetLabel(ObjectLabels.Owner);
        var isSetByOtherManager = newAnnotation == stored.GetAnnotation(ObjectLabels.AdmissionChangesAnnotation);
        if (isSetByOtherManager)
        {
            // Another field manager wrote the same value, for example by restoring a backup. A patch takes over a field only if it changes
            // the value.
            await PatchAdmissionAnnotationAsync(kind, key, ownerLabel, annotation: null, cancellationToken);
        }

        return await PatchAdmissionAnnotationAsync(kind, key, ownerLabel, newAnnotation, cancellationToken);
    }

    private Task<T?> PatchAdmissionAnnotationAsync<T>(
        WritableKind<T> kind,
        ObjectKey key,
        string? ownerLabel,
        string? annotation,
        CancellationToken cancellationToken
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        var annotations = new Dictionary<string, string?> { [ObjectLabels.AdmissionChangesAnnotation] = annotation };
        var patch = new { metadata = new { annotations } };
        return PatchOwnedAsync(kind, key, ownerLabel, patch, V1Patch.PatchType.MergePatch, cancellationToken);
    }
}
