using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// Recognizes objects that are applied by Flux or Argo CD. Those tools usually apply the same manifest that the operator reads from Git.
/// </summary>
internal static class DeliveryTools
{
    /// <summary>The field managers of Flux and Argo CD. A change by any other field manager counts as a manual edit.</summary>
    private static readonly string[] FieldManagers = ["kustomize-controller", "argocd-controller", "argocd-application-controller"];

    private static readonly string[] FluxLabels = ["kustomize.toolkit.fluxcd.io/name", "helm.toolkit.fluxcd.io/name"];

    /// <summary>Also recognizes the object of a HelmRelease, and an object whose field managers were lost in a restore.</summary>
    public static bool IsFromFluxOrArgo(CustomObject live) =>
        IsManagedByFluxOrArgo(live)
        || FluxLabels.Any(label => live.GetLabel(label) is not null)
        || live.GetAnnotation("argocd.argoproj.io/tracking-id") is not null;

    /// <summary>Returns a text that changes when another release, Kustomization or Application adopts the object.</summary>
    public static string IdentifyInstaller(CustomObject live) =>
        string.Join(',', ReleaseOwnership.Annotations.Select(live.GetAnnotation).Concat(FluxLabels.Select(live.GetLabel)))
        + (IsFromFluxOrArgo(live) ? ",pruning" : "");

    public static bool IsManagedByFluxOrArgo(CustomObject live) =>
        live.Metadata.ManagedFields?.Any(entry => FieldManagers.Contains(entry.Manager)) is true;

    /// <summary>
    /// Returns true if a mirror must keep its spec, because a tool applies it, or because a user has written it for a move from Git. An
    /// object that the operator has labeled but not yet mirrored is moving in the other direction.
    /// </summary>
    public static bool HasOwnSpec(CustomObject live) =>
        IsFromFluxOrArgo(live)
        || (
            RequestsOwnership(live)
            && !SpecWriters.IsOperatorLatest(live)
            && (UserCreatedObjects.IsMirror(live) || live.GetLabel(ObjectLabels.Owner) is null)
        );

    public static bool RequestsOwnership(CustomObject live) => live.GetAnnotation(AppliedSource.Annotation) == AppliedSource.Applied;
}
