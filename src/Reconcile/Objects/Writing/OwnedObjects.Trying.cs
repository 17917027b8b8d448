namespace GitOpsOperator.Reconcile.Objects.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>
    /// Deletes a StatefulSet but keeps its pods and PVCs, so that a replacement with different immutable fields can adopt them. A later
    /// step creates the replacement.
    /// </summary>
    /// <param name="uid">The UID of the current StatefulSet.</param>
    /// <exception cref="KubernetesCallException">
    /// The API server would reject the replacement. The StatefulSet is kept, because its pods would otherwise have no controller.
    /// </exception>
    public async Task OrphanStatefulSetAsync(V1StatefulSet replacement, string uid, OwnerId owner, CancellationToken cancellationToken)
    {
        var key = ObjectKey.From(replacement);
        await DryRunReplacementAsync(replacement, cancellationToken);
        for (var ordinal = 0; ordinal < replacement.Spec.Replicas; ordinal++)
        {
            await ProtectPodFromPruningAsync(new(key.Namespace, $"{key.Name}-{ordinal}"), owner, cancellationToken);
        }

        await DeleteAsync(Kinds.StatefulSets, key, owner, uid, cancellationToken, orphanDependents: true);
    }

    /// <summary>
    /// Validates a replacement StatefulSet with a server-side dry run. The request uses another name, because the current
    /// StatefulSet still exists.
    /// </summary>
    /// <exception cref="KubernetesCallException">
    /// The API server would reject the replacement, so the current StatefulSet must be kept.
    /// </exception>
    public async Task DryRunReplacementAsync(V1StatefulSet replacement, CancellationToken cancellationToken)
    {
        var key = ObjectKey.From(replacement);
        var renamedCopy = ObjectCopy.Rename(ObjectMetadata.Current.AddTo(replacement), $"{key.Name}-next");
        try
        {
            await SendWriteAsync($"replace StatefulSet/{key}", () =>
                client.AppsV1.CreateNamespacedStatefulSetAsync(
                    renamedCopy,
                    key.Namespace,
                    dryRun: "All",
                    fieldManager: ObjectLabels.FieldManager,
                    cancellationToken: cancellationToken
                )
            );
        }
        catch (KubernetesCallException exception) when (exception.Message.Contains("exceeded quota", StringComparison.Ordinal))
        {
            // Ignore quota errors. The current StatefulSet still counts against the quota, but the operator deletes it before creating the
            // replacement.
        }
    }
}
