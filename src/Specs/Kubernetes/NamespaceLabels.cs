namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// What the API server itself labels every namespace with (https://kubernetes.io/docs/reference/labels-annotations-taints/). No other label
/// of a namespace is known without asking.
/// </summary>
public static class NamespaceLabels
{
    public const string Name = "kubernetes.io/metadata.name";

    public static IReadOnlyDictionary<string, string> Known(string @namespace) => new Dictionary<string, string> { [Name] = @namespace };

    /// <summary>Returns whether a selector of namespaces asks for no label but these.</summary>
    public static bool Suffice(LabelSelector selector) => selector.Labels.All(label => label == Name);

    /// <summary>Returns the namespaces that a selector of namespaces asks for by name.</summary>
    public static IEnumerable<string> ListNamed(SpecNode selector) =>
        selector["matchExpressions"]
            .Items.Where(expression => expression["key"].Text == Name && expression["operator"].Text == "In")
            .SelectMany(expression => expression["values"].Texts)
            .Prepend(selector["matchLabels"][Name].Text)
            .OfType<string>();
}
