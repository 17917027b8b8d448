using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects;
using k8s.Models;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// Recognizes objects that are applied by Flux or Argo CD. Those tools usually apply the same manifest that the operator reads from Git.
/// </summary>
internal static class DeliveryTools
{
    public const string LastApplied = "kubectl.kubernetes.io/last-applied-configuration";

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
    /// Returns true if a mirror must keep its spec, because a tool applies it or because it will define the cluster after a move from Git.
    /// An object that the operator has labeled but not yet mirrored is moving in the other direction.
    /// </summary>
    public static bool HasOwnSpec(CustomObject live) =>
        IsFromFluxOrArgo(live)
        || (AsksToDefineCluster(live) && (UserCreatedObjects.IsMirror(live) || live.GetLabel(ObjectLabels.Owner) is null));

    /// <summary>
    /// Returns the spec that the operator must apply to remove only its own additions from a mirror. Kubernetes removes the omitted fields
    /// that have no other manager, and a client-side apply manages only the fields that it has changed.
    /// </summary>
    /// <returns>Null if a server-side apply manages the spec.</returns>
    public static JsonObject? FindSpecToKeep(CustomObject live)
    {
        if (ListSpecAppliers(live).Any(manager => manager != ObjectLabels.FieldManager))
        {
            return null;
        }

        // The operator has reverted any other client-side apply.
        var lastApplied = StoredJson.TryDeserialize<CustomObject>(live.GetAnnotation(LastApplied) ?? "{}");
        var isCurrent =
            lastApplied is { Metadata: not null, Spec: not null } && (IsManagedByFluxOrArgo(live) || AsksToDefineCluster(lastApplied));
        return isCurrent ? lastApplied!.Spec : live.Spec;
    }

    public static IEnumerable<string> ListSpecAppliers(CustomObject live) =>
        from entry in live.Metadata.ManagedFields ?? []
        where entry is { Operation: "Apply", FieldsV1: JsonElement fields } && fields.TryGetProperty("f:spec", out _)
        select entry.Manager;

    private static bool AsksToDefineCluster(CustomObject live) => live.GetAnnotation(AppliedSource.Annotation) == AppliedSource.Applied;
}
