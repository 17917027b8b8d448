namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// Determines which resources a cluster might select by label, using only the manifests in Git. Namespace labels are not available in Git.
/// If a match depends on namespace labels, the resource counts as selected, so that changes to the resource are not missed.
/// </summary>
public static class PossibleSelection
{
    /// <param name="resourceSelectorNode">The label selector for resources. An absent selector matches no resources.</param>
    /// <param name="namespaceSelectorNode">
    /// The label selector for namespaces. An absent selector matches only <paramref name="clusterNamespace"/>.
    /// </param>
    public static bool MaySelect(
        SpecNode resourceSelectorNode,
        SpecNode namespaceSelectorNode,
        string clusterNamespace,
        ClusterManifest manifest
    )
    {
        var matchesLabels = resourceSelectorNode.Exists && new LabelSelector(resourceSelectorNode).FindMismatch(manifest.Labels) is null;
        if (!matchesLabels)
        {
            return false;
        }

        if (!namespaceSelectorNode.Exists)
        {
            return manifest.Key.Namespace == clusterNamespace;
        }

        var namespaceSelector = new LabelSelector(namespaceSelectorNode);
        var dependsOnUnknownLabels = !NamespaceLabels.UsesOnlyName(namespaceSelector);
        return dependsOnUnknownLabels || namespaceSelector.FindMismatch(NamespaceLabels.GetBuiltInLabels(manifest.Key.Namespace)) is null;
    }

    /// <summary>
    /// Combines the fields of a cluster's manifest with the fields of the resources that the cluster selects. The field paths of each
    /// resource are prefixed with the resource's kind and name.
    /// </summary>
    /// <param name="resources">The selected resources, keyed by kind and name, such as <c>PrometheusRule monitoring/main</c>.</param>
    public static ImmutableSortedDictionary<string, string> MergeFields(
        ImmutableSortedDictionary<string, string> clusterFields,
        IEnumerable<KeyValuePair<string, ClusterManifest>> resources
    )
    {
        var allFields = clusterFields.ToList();
        foreach (var (kindAndName, resource) in resources)
        {
            foreach (var (path, value) in resource.DesiredFields)
            {
                allFields.Add(new($"{kindAndName} {path}", value));
            }
        }

        return allFields.ToImmutableSortedDictionary(StringComparer.Ordinal);
    }
}
