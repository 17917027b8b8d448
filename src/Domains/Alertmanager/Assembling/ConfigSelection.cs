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
            return (false, "alertmanagerConfigSelector is not set, which selects nothing; {} would select all");
        }

        if (NamespaceMismatch(alertmanager, config.Key.Namespace, namespaceLabels) is { } wrongNamespace)
        {
            return (false, wrongNamespace);
        }

        if (new LabelSelector(byLabels).Mismatch(config.Labels) is { } condition)
        {
            return (false, $"alertmanagerConfigSelector wants {condition}");
        }

        return (
            true,
            byLabels.IsBlank ? "alertmanagerConfigSelector is empty, which selects all" : "alertmanagerConfigSelector matches its labels"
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
                : $"it is in namespace {@namespace}, and without alertmanagerConfigNamespaceSelector only {alertmanager.Key.Namespace} is "
                    + "looked into";
        }

        if (byNamespace.IsBlank)
        {
            return null;
        }

        var selector = new LabelSelector(byNamespace);
        if (labels is null && !NamespaceLabels.Suffice(selector))
        {
            return $"the labels of namespace {@namespace} are not known, which alertmanagerConfigNamespaceSelector asks for";
        }

        return selector.Mismatch(labels ?? NamespaceLabels.Known(@namespace)) is { } condition
            ? $"alertmanagerConfigNamespaceSelector wants {condition} of namespace {@namespace}"
            : null;
    }
}
