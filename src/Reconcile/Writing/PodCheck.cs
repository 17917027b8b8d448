using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Reconcile.Writing;

/// <summary>A problem with a new pod, which is either a rejection or a warning.</summary>
/// <param name="Doubt">The cause of the warning.</param>
public sealed record PodCheck(Blocker? Rejection, string? Warning, PodDoubt Doubt = PodDoubt.MayFail)
{
    public static PodCheck CreateUnchecked(string reason, PodDoubt doubt) =>
        new(null, $"the new pod was not checked by the API server: {reason}", doubt);

    public static string[] ListWarnings(PodCheck? check) => check?.Warning is { } warning ? [warning] : [];
}

public enum PodDoubt
{
    /// <summary>A quota, a policy or a missing volume may keep the pod from starting.</summary>
    MayFail,

    /// <summary>The check has no result yet, and can be repeated.</summary>
    NoResponse,

    /// <summary>The account may not create pods, as in a CI job. This says nothing about the pod.</summary>
    NoPermission,
}
