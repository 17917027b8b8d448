using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// The state that reconcile passes work toward. The loop replaces it atomically, so that a pass never mixes two manifests.
/// </summary>
/// <param name="desired">The desired state from the active manifest.</param>
/// <param name="newer">The reason why a newer manifest in Git is not active yet, or null if there is no newer manifest.</param>
internal sealed class PassTarget<TDesired>(TDesired desired, Blocker? newer)
{
    public TDesired Desired => desired;

    public Blocker? Newer => newer;

    /// <summary>
    /// The policy that each step is checked against if the manifest was read from Kubernetes. Null if the manifest was read from Git.
    /// </summary>
    public DocumentPolicy? Policy { get; init; }
}
