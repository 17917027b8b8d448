using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Selects AlertmanagerConfigs by the rules of prometheus-operator. A missing label selector matches no resources, and an empty label
/// selector matches all resources. A missing namespace selector matches only the Alertmanager's namespace, and an empty namespace selector
/// matches all namespaces.
/// </summary>
internal static class ConfigSelection
{
    /// <param name="namespaceLabels">The labels of the resource's namespace, or null if only the built-in labels are known.</param>
    /// <returns>Whether the resource is selected, and a human-readable reason.</returns>
    public static (bool IsSelected, string Reason) Evaluate(
        AlertmanagerDocument alertmanager,
        AlertmanagerConfigDocument config,
        IReadOnlyDictionary<string, string>? namespaceLabels
    )
    {
        var byLabels = alertmanager.Spec["alertmanagerConfigSelector"];
        if (!byLabels.Exists)
        {
            return (false, "alertmanagerConfigSelector is not set, so no resources are selected. Set it to {} to select all resources");
        }

        if (NamespaceMismatch(alertmanager, config.Key.Namespace, namespaceLabels) is { } wrongNamespace)
        {
            return (false, wrongNamespace);
        }

        if (new LabelSelector(byLabels).Mismatch(config.Labels) is { } condition)
        {
            return (false, $"the resource's labels do not match alertmanagerConfigSelector ({condition})");
        }

        return (
            true,
            byLabels.IsBlank
                ? "alertmanagerConfigSelector is empty, so it selects all resources"
                : "the resource's labels match alertmanagerConfigSelector"
        );
    }

    /// <summary>
    /// Returns true if the namespace selector uses custom labels, rather than only the built-in labels that every namespace has.
    /// </summary>
    public static bool NeedsNamespaceLabels(AlertmanagerDocument alertmanager) =>
        alertmanager.Spec["alertmanagerConfigNamespaceSelector"] is { Exists: true, IsBlank: false } selector
        && !NamespaceLabels.Suffice(new(selector));

    private static string? NamespaceMismatch(
        AlertmanagerDocument alertmanager,
        string @namespace,
        IReadOnlyDictionary<string, string>? labels
    )
    {
        var byNamespace = alertmanager.Spec["alertmanagerConfigNamespaceSelector"];
        if (!byNamespace.Exists)
        {
            return @namespace == alertmanager.Key.Namespace
                ? null
                : $"the resource is in namespace {@namespace}. Without alertmanagerConfigNamespaceSelector, only resources in "
                    + $"namespace {alertmanager.Key.Namespace} are selected";
        }

        if (byNamespace.IsBlank)
        {
            return null;
        }

        var selector = new LabelSelector(byNamespace);
        if (labels is null && !NamespaceLabels.Suffice(selector))
        {
            return $"cannot evaluate alertmanagerConfigNamespaceSelector, because the labels on namespace {@namespace} cannot be read";
        }

        return selector.Mismatch(labels ?? NamespaceLabels.Known(@namespace)) is { } condition
            ? $"the labels on namespace {@namespace} do not match alertmanagerConfigNamespaceSelector ({condition})"
            : null;
    }
}
