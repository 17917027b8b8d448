namespace GitOpsOperator.Specs.Manifests;

/// <summary>A custom resource kind through which Kubernetes users can view the clusters of one type of workload, such as etcd.</summary>
/// <param name="Domain">The value of <see cref="ClusterKey.Domain"/> for these clusters.</param>
/// <param name="Name">The value of the resources' <c>kind</c> field.</param>
/// <param name="Plural">The plural resource name in API URLs.</param>
public sealed record ProjectedKind(string Domain, string Name, string Plural)
{
    /// <summary>
    /// The custom resources always use this operator's API group. If they used the API group of another project, that project's controllers
    /// would reconcile them.
    /// </summary>
    public const string Group = ManifestKind.Group;

    public const string Version = "v1alpha1";

    public const string ApiVersion = $"{Group}/{Version}";
}
