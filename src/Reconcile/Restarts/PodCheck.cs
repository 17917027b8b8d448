using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Reconcile.Restarts;

/// <summary>The result of <see cref="PodPreflight.CheckManifestAsync"/> for a pod that did not pass every check.</summary>
/// <param name="Rejection">The reason to refuse the whole manifest, or null if the manifest can be accepted.</param>
/// <param name="IsPending">True if the manifest may still be rejected, because a check has no result yet.</param>
public sealed record PodCheck(Blocker? Rejection, string? Warning, bool IsPending = false)
{
    public static PodCheck CreatePending(string reason) => new(null, $"the new pod was not checked: {reason}", IsPending: true);

    public static string[] ListWarnings(PodCheck? check) => check?.Warning is { } warning ? [warning] : [];
}
