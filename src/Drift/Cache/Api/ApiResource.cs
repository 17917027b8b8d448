namespace GitOpsOperator.Drift.Cache.Api;

/// <param name="Group">The API group, which is empty for the core group.</param>
/// <param name="Plural">The plural name of the kind, as used in URLs.</param>
public sealed record ApiResource(string Kind, string Group, string Version, string Plural)
{
    /// <summary>
    /// True if the operator can work without this kind. For a required kind, a 404 response is an error, because it can mean that the
    /// configured address is not an API server.
    /// </summary>
    public bool MayBeMissing { get; init; }

    /// <summary>
    /// True if the operator can work without the permission to list this kind. The API server checks permissions before it looks up the
    /// kind, so an installation that has neither the CRD nor its RBAC rule returns 403 instead of 404.
    /// </summary>
    public bool MayBeForbidden { get; init; }

    public bool IsClusterScoped { get; init; }

    /// <summary>How long to wait before listing a kind again whose CRD is missing.</summary>
    public TimeSpan MissingRetryDelay { get; init; } = TimeSpan.FromMinutes(5);

    /// <param name="namespace">The namespace, or null for all namespaces or a cluster-scoped kind.</param>
    /// <param name="name">The name of the object, or null for the collection.</param>
    internal string GetPath(string? @namespace, string? name = null)
    {
        var root = Group.Length == 0 ? $"api/{Version}" : $"apis/{Group}/{Version}";
        var scope = @namespace is null ? "" : $"/namespaces/{Uri.EscapeDataString(@namespace)}";
        var nameSuffix = name is null ? "" : $"/{Uri.EscapeDataString(name)}";
        return $"{root}{scope}/{Plural}{nameSuffix}";
    }
}

public static class ApiResources
{
    public static readonly ApiResource StatefulSets = new("StatefulSet", "apps", "v1", "statefulsets");
    public static readonly ApiResource DaemonSets = new("DaemonSet", "apps", "v1", "daemonsets");
    public static readonly ApiResource Pods = new("Pod", "", "v1", "pods");
    public static readonly ApiResource Claims = new("PersistentVolumeClaim", "", "v1", "persistentvolumeclaims");
    public static readonly ApiResource ConfigMaps = new("ConfigMap", "", "v1", "configmaps");
    public static readonly ApiResource Secrets = new("Secret", "", "v1", "secrets");
    public static readonly ApiResource Services = new("Service", "", "v1", "services");
    public static readonly ApiResource NetworkPolicies = new("NetworkPolicy", "networking.k8s.io", "v1", "networkpolicies");
    public static readonly ApiResource Namespaces = new("Namespace", "", "v1", "namespaces") { IsClusterScoped = true };

    /// <summary>
    /// The PodDisruptionBudget kind. policy/v1 requires Kubernetes 1.21 or later. On older Kubernetes versions, the operator creates no
    /// PodDisruptionBudgets.
    /// </summary>
    public static readonly ApiResource DisruptionBudgets = new("PodDisruptionBudget", "policy", "v1", "poddisruptionbudgets")
    {
        MayBeMissing = true,
    };

    /// <summary>Describes a custom resource kind. The kind is optional, because its CRD may not be installed.</summary>
    public static ApiResource CreateCustom(string kind, string group, string version, string plural) =>
        new(kind, group, version, plural) { MayBeMissing = true };
}
