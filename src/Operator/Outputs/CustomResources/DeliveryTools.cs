using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>
/// Recognizes objects that are applied by Flux or Argo CD. Those tools usually apply the same manifest that the operator reads from Git.
/// </summary>
internal static class DeliveryTools
{
    /// <summary>The field managers of Flux and Argo CD. A change by any other field manager counts as a manual edit.</summary>
    private static readonly string[] FieldManagers = ["kustomize-controller", "argocd-controller", "argocd-application-controller"];

    public static bool IsManagedByFluxOrArgo(CustomObject live) =>
        live.Metadata.ManagedFields?.Any(entry => FieldManagers.Contains(entry.Manager)) is true;
}
