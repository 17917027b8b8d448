using System.Text.Json.Nodes;

namespace GitOpsOperator.Monitoring.Spec;

public static class Selectors
{
    /// <summary>
    /// Returns a copy of a previous spec in which the selectors are replaced with the current selectors from Git. Users often change labels
    /// and selectors together, so the previous selectors may no longer match any manifest in Git.
    /// </summary>
    /// <param name="prefixes">
    /// The field prefix for each selected kind. For example, <c>rule</c> covers <c>ruleSelector</c> and <c>ruleNamespaceSelector</c>.
    /// </param>
    /// <param name="restrictionFields">
    /// The fields that restrict the selected resources. These fields are copied from Git only if a selector changed.
    /// </param>
    public static SpecNode CopyFromGit(
        SpecNode previousSpec,
        SpecNode gitSpec,
        IEnumerable<string> prefixes,
        IEnumerable<string> restrictionFields
    )
    {
        bool HasChanged(string field) => previousSpec[field] != gitSpec[field];

        string[] selectorFields = [.. prefixes.SelectMany(prefix => new[] { $"{prefix}Selector", $"{prefix}NamespaceSelector" })];
        if (!selectorFields.Any(HasChanged))
        {
            return previousSpec;
        }

        var changedFields = new JsonObject();
        foreach (var field in selectorFields.Concat(restrictionFields).Where(HasChanged))
        {
            changedFields[field] = gitSpec[field].Exists ? JsonNode.Parse(gitSpec[field].ToString()) : null;
        }

        return previousSpec.WithFields(changedFields);
    }
}
