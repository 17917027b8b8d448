using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// The desired state for a cluster's reconcile passes. The reconcile loop replaces this object atomically, so that a pass never mixes two
/// manifests.
/// </summary>
/// <param name="desired">The desired state from the active manifest.</param>
/// <param name="newer">The reason why a newer manifest in Git is not active yet, or null if there is no newer manifest.</param>
internal sealed class PassTarget<TDesired>(TDesired desired, Blocker? newer)
{
    public TDesired Desired => desired;

    public Blocker? Newer => newer;

    /// <summary>
    /// The repository's policy, against which each step is checked. Set only if the manifest was read from Kubernetes instead of Git.
    /// </summary>
    public DocumentPolicy? Policy { get; init; }
}
