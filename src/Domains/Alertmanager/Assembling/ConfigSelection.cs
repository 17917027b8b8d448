using GitOpsOperator.Monitoring.Selection;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

internal static class ConfigSelection
{
    public static ResourceSelector CreateSelector(AlertmanagerManifest alertmanager) =>
        new(alertmanager.Spec, alertmanager.Key.Namespace, "alertmanagerConfig");

    /// <param name="namespaceLabels">The labels of the resource's namespace, or null if only the built-in labels are known.</param>
    public static (bool IsSelected, string Reason) Evaluate(
        AlertmanagerManifest alertmanager,
        AlertmanagerConfigManifest config,
        IReadOnlyDictionary<string, string>? namespaceLabels
    )
    {
        var (isSelected, reason) = CreateSelector(alertmanager).Evaluate(config.Key.Namespace, config.Labels, namespaceLabels);
        return (isSelected, reason);
    }
}
