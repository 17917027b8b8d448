namespace GitOpsOperator.Specs;

/// <summary>The custom resource kind that displays the clusters of one type of workload, such as etcd, to Kubernetes users.</summary>
/// <param name="Domain">The value of <see cref="ClusterKey.Domain"/> for these clusters.</param>
/// <param name="Name">The value of the resources' <c>kind</c> field.</param>
/// <param name="Plural">The plural resource name in API URLs.</param>
public sealed record ProjectedKind(string Domain, string Name, string Plural)
{
    /// <summary>
    /// The custom resources always use this operator's API group. In another project's group, that project's controllers would reconcile
    /// them.
    /// </summary>
    public const string Group = DocumentKind.Group;

    public const string Version = "v1alpha1";

    public const string ApiVersion = $"{Group}/{Version}";
}
