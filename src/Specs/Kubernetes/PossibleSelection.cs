using System.Collections.Immutable;

namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// Determines from Git which resources a cluster might select by label. Namespace labels are not available in Git. A resource therefore
/// counts as selected if the result depends on those labels, so that its changes are not missed.
/// </summary>
public static class PossibleSelection
{
    /// <param name="selector">The label selector for resources. An absent selector matches no resources.</param>
    /// <param name="namespaces">The label selector for namespaces. An absent selector matches only <paramref name="home"/>.</param>
    /// <param name="home">The cluster's own namespace.</param>
    public static bool Includes(SpecNode selector, SpecNode namespaces, string home, ClusterDocument document)
    {
        if (!selector.Exists || new LabelSelector(selector).Mismatch(document.Labels) is not null)
        {
            return false;
        }

        if (!namespaces.Exists)
        {
            return document.Key.Namespace == home;
        }

        var byNamespace = new LabelSelector(namespaces);
        return !NamespaceLabels.Suffice(byNamespace) || byNamespace.Mismatch(NamespaceLabels.Known(document.Key.Namespace)) is null;
    }

    /// <summary>
    /// Combines the fields of a cluster's manifest with the fields of its selected resources. Each resource's fields are prefixed with its
    /// name.
    /// </summary>
    /// <param name="parts">The selected resources, keyed by kind and name, such as <c>PrometheusRule monitoring/main</c>.</param>
    public static ImmutableSortedDictionary<string, string> Join(
        ImmutableSortedDictionary<string, string> own,
        IEnumerable<KeyValuePair<string, ClusterDocument>> parts
    ) =>
        own.Concat(
                parts.SelectMany(part =>
                    part.Value.DesiredFields.Select(field => KeyValuePair.Create($"{part.Key} {field.Key}", field.Value))
                )
            )
            .ToImmutableSortedDictionary(StringComparer.Ordinal);
}
