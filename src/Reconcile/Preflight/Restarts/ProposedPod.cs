namespace GitOpsOperator.Reconcile.Preflight.Restarts;

/// <summary>The pod of a manifest that the operator has not accepted yet.</summary>
/// <param name="Current">The StatefulSet before the change, or null for a new cluster.</param>
public sealed record ProposedPod(NewPod Next, V1StatefulSet? Current)
{
    public static ProposedPod Replacing(NewPod next, KubernetesView? view) =>
        new(next, view?.StatefulSets.Find(next.Set.Namespace(), next.Set.Name()));
}
