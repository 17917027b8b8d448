namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// Provides the <c>kubernetes.io/metadata.name</c> label, which the API server sets on every namespace
/// (https://kubernetes.io/docs/reference/labels-annotations-taints/). Any other namespace label must be read from the API server.
/// </summary>
public static class NamespaceLabels
{
    public const string Name = "kubernetes.io/metadata.name";

    public static IReadOnlyDictionary<string, string> GetBuiltIn(string @namespace) =>
        new Dictionary<string, string> { [Name] = @namespace };

    /// <summary>Returns true if the name of a namespace is sufficient to evaluate the selector.</summary>
    public static bool UsesOnlyName(LabelSelector selector) => selector.Labels.All(label => label == Name);

    /// <summary>Returns the namespaces that a namespace selector selects by name.</summary>
    public static IEnumerable<string> ListNamed(SpecNode selector) =>
        selector["matchExpressions"]
            .Items.Where(expression => expression["key"].Text == Name && expression["operator"].Text == "In")
            .SelectMany(expression => expression["values"].Texts)
            .Prepend(selector["matchLabels"][Name].Text)
            .OfType<string>();
}
