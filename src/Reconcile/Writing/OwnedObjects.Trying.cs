using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>
    /// Validates a replacement StatefulSet with a server-side dry run. The dry run uses a different name, because the current StatefulSet
    /// still exists.
    /// </summary>
    /// <exception cref="KubernetesCallException">
    /// The API server would reject the replacement, so the current StatefulSet must be kept.
    /// </exception>
    public async Task DryRunReplacementAsync(V1StatefulSet replacement, CancellationToken cancellationToken)
    {
        var key = ObjectKey.From(replacement);
        replacement.Metadata.Name += "-next";
        try
        {
            await SendWriteAsync(
                $"replace StatefulSet/{key}",
                () =>
                    client.AppsV1.CreateNamespacedStatefulSetAsync(
                        replacement,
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
