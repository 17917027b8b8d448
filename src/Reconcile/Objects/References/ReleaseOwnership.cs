using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Reconcile.Objects.References;

/// <summary>Finds the release that has installed a live object, from the marks of Helm, Flux and Argo CD.</summary>
public static class ReleaseOwnership
{
    private const string HelmName = "meta.helm.sh/release-name";
    private const string HelmNamespace = "meta.helm.sh/release-namespace";
    private const string ArgoTrackingId = "argocd.argoproj.io/tracking-id";
    private const string FluxName = "kustomize.toolkit.fluxcd.io/name";

    /// <summary>The annotations that a cached object must keep.</summary>
    public static readonly string[] Annotations = [HelmName, HelmNamespace, ArgoTrackingId];

    private static readonly string[] InstanceLabels = ["app.kubernetes.io/instance", "argocd.argoproj.io/instance"];

    /// <returns>Null if the object has no conclusive mark.</returns>
    public static bool? IsInstalledBy(V1ObjectMeta metadata, ReleaseChange release)
    {
        string? GetAnnotation(string name) => metadata.Annotations?.TryGetValue(name, out var value) == true ? value : null;
        if (GetAnnotation(HelmName) == release.Name && release.MayBeIn(GetAnnotation(HelmNamespace) ?? metadata.NamespaceProperty))
        {
            return true;
        }

        // Flux prunes by its own label, and leaves the marks of a previous tool on an object that it adopts.
        if (release.IsKustomization && metadata.Labels?.Contains(new(FluxName, release.SourceName)) == true)
        {
            return true;
        }

        // An ID has the form [NAMESPACE_]APPLICATION:GROUP/KIND:NAMESPACE/NAME.
        if (GetAnnotation(ArgoTrackingId) is { } trackingId)
        {
            return trackingId.Split(':')[0].Split('_')[^1] == release.SourceName;
        }

        var instances = metadata.Labels?.Where(label => InstanceLabels.Contains(label.Key)).Select(label => label.Value).ToList() ?? [];
        if (GetAnnotation(HelmName) is not null)
        {
            // Argo CD can track by label, and leaves Helm's marks on an object that it adopts.
            var mayBeAdopted = release is { IsInstalledByHelm: false, IsKustomization: false } && instances.Contains(release.SourceName);
            return mayBeAdopted ? null : false;
        }

        return instances.Intersect([release.Name, release.SourceName]).Any() ? true : null;
    }
}
