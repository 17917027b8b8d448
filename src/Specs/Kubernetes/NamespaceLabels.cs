namespace GitOpsOperator.Specs.Kubernetes;

/// <summary>
/// Provides the <c>kubernetes.io/metadata.name</c> label, which the API server sets on every namespace
/// (https://kubernetes.io/docs/reference/labels-annotations-taints/). Any other namespace label must be read from the API server.
/// </summary>
public static class NamespaceLabels
{
    public const string Name = "kubernetes.io/metadata.name";

    public static IReadOnlyDictionary<string, string> GetBuiltInLabels(string @namespace) =>
        new Dictionary<string, string> { [Name] = @namespace };

    public static bool UsesOnlyName(LabelSelector selector) => selector.Labels.All(label => label == Name);

    public static IEnumerable<string> ListNamespacesSelectedByName(SpecNode selector)
    {
        if (selector["matchLabels"][Name].Text is { } matchedNamespace)
        {
            yield return matchedNamespace;
        }

        var nameExpressions = selector["matchExpressions"]
            .Items.Where(expression => expression["key"].Text == Name && expression["operator"].Text == "In");
        foreach (var listedNamespace in nameExpressions.SelectMany(expression => expression["values"].Texts))
        {
            yield return listedNamespace;
        }
    }
}
