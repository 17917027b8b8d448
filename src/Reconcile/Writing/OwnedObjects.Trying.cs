using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Writing;

public sealed partial class OwnedObjects
{
    /// <summary>
    /// Has the API server judge a StatefulSet that is to take the place of another one, without making it. It is tried under another name,
    /// since the one before is still there.
    /// </summary>
    /// <exception cref="KubernetesCallException">It would be refused, so the one before has to stay.</exception>
    public async Task TryAsync(V1StatefulSet next, CancellationToken cancellationToken)
    {
        var key = ObjectKey.From(next);
        next.Metadata.Name += "-next";
        try
        {
            await ChangeAsync(
                $"replace StatefulSet/{key}",
                () =>
                    client.AppsV1.CreateNamespacedStatefulSetAsync(
                        next,
                        key.Namespace,
                        dryRun: "All",
                        fieldManager: ObjectLabels.FieldManager,
                        cancellationToken: cancellationToken
                    )
            );
        }
        catch (KubernetesCallException full) when (full.Message.Contains("exceeded quota", StringComparison.Ordinal))
        {
            // It has no room beside the one before, whose place it takes.
        }
    }
}
