using System.Text.Json.Nodes;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Servers.Spec;

/// <summary>The fields of a spec that select monitors, rules or receivers.</summary>
public static class Selectors
{
    /// <summary>
    /// Returns a former spec with the selectors that git has now. Labels change together with selectors, so the former ones may select
    /// nothing of git's documents.
    /// </summary>
    /// <param name="prefixes">One for each kind that is selected: <c>rule</c> for <c>ruleSelector</c> and that of its namespaces.</param>
    public static SpecNode CopyFromGit(SpecNode former, SpecNode git, IEnumerable<string> prefixes)
    {
        var changed = new JsonObject();
        var fields = prefixes.SelectMany(prefix => new[] { $"{prefix}Selector", $"{prefix}NamespaceSelector" });
        foreach (var field in fields.Where(field => former[field] != git[field]))
        {
            changed[field] = git[field].Exists ? JsonNode.Parse(git[field].ToString()) : null;
        }

        return changed.Count == 0 ? former : former.With(changed);
    }
}
