namespace GitOpsOperator.Monitoring.Selection;

/// <param name="Reason">A message for users. The message names the matching selector or the failed condition.</param>
public sealed record SelectionResult(bool IsSelected, string Reason);

/// <summary>
/// Selects resources of one kind in the same way as prometheus-operator (https://prometheus-operator.dev/docs/api-reference/api/). A
/// missing label selector matches no resources, and an empty one matches all resources. A missing namespace selector matches only the
/// server's namespace, and an empty one matches all namespaces.
/// </summary>
/// <param name="prefix">The prefix of the two selector fields, such as <c>rule</c> for <c>ruleSelector</c>.</param>
public sealed class ResourceSelector(SpecNode spec, string serverNamespace, string prefix)
{
    private readonly SpecNode _labelSelector = spec[$"{prefix}Selector"];
    private readonly SpecNode _namespaceSelector = spec[$"{prefix}NamespaceSelector"];

    /// <summary>A warning for a namespace-scoped operator, or null if the built-in namespace labels are sufficient.</summary>
    public string? NamespaceScopeWarning =>
        NeedsNamespaceLabels
            ? $"{prefix}NamespaceSelector matches no namespaces, because a namespace-scoped operator cannot read namespace labels. "
                + "Select namespaces by name (kubernetes.io/metadata.name) instead"
            : null;

    public static string GetPrefix(string kind) => kind == "PrometheusRule" ? "rule" : char.ToLowerInvariant(kind[0]) + kind[1..];

    private bool NeedsNamespaceLabels =>
        _namespaceSelector is { Exists: true, IsBlank: false } && !NamespaceLabels.UsesOnlyName(new(_namespaceSelector));

    /// <param name="namespaceLabels">The labels of the resource's namespace, or null if only the built-in labels are known.</param>
    public SelectionResult Evaluate(
        string @namespace,
        IReadOnlyDictionary<string, string> labels,
        IReadOnlyDictionary<string, string>? namespaceLabels
    )
    {
        if (!_labelSelector.Exists)
        {
            return new(
                IsSelected: false,
                $"{prefix}Selector is not set, so no resources are selected. Set it to {{}} to select all resources"
            );
        }

        if (FindNamespaceMismatch(@namespace, namespaceLabels) is { } namespaceMismatch)
        {
            return new(IsSelected: false, namespaceMismatch);
        }

        if (new LabelSelector(_labelSelector).FindMismatch(labels) is { } failedCondition)
        {
            return new(IsSelected: false, $"the resource's labels do not match {prefix}Selector ({failedCondition})");
        }

        var reason = _labelSelector.IsBlank
            ? $"{prefix}Selector is empty, so it selects all resources"
            : $"the resource's labels match {prefix}Selector";
        return new(IsSelected: true, reason);
    }

    private string? FindNamespaceMismatch(string @namespace, IReadOnlyDictionary<string, string>? namespaceLabels)
    {
        if (!_namespaceSelector.Exists)
        {
            return @namespace == serverNamespace
                ? null
                : $"the resource is in namespace {@namespace}. Without {prefix}NamespaceSelector, only resources in "
                    + $"namespace {serverNamespace} are selected";
        }

        if (_namespaceSelector.IsBlank)
        {
            return null;
        }

        if (namespaceLabels is null && NeedsNamespaceLabels)
        {
            return $"cannot evaluate {prefix}NamespaceSelector, because the labels on namespace {@namespace} cannot be read";
        }

        var failedCondition = new LabelSelector(_namespaceSelector).FindMismatch(
            namespaceLabels ?? NamespaceLabels.GetBuiltInLabels(@namespace)
        );
        return failedCondition is null
            ? null
            : $"the labels on namespace {@namespace} do not match {prefix}NamespaceSelector ({failedCondition})";
    }
}
