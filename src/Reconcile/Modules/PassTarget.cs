using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>The state that passes work towards. It is replaced as a whole, so that no pass mixes two documents.</summary>
/// <param name="desired">Made from the document in force.</param>
/// <param name="newer">Why a newer document in git is not in force yet. Null if there is none.</param>
internal sealed class PassTarget<TDesired>(TDesired desired, Blocker? newer)
{
    public TDesired Desired => desired;

    public Blocker? Newer => newer;

    /// <summary>Judges each step for a document that was recalled from the cluster. Null for one that was read from git.</summary>
    public DocumentPolicy? Policy { get; init; }
}
