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
    /// <param name="restrictions">Fields that restrict what is selected. They are copied with changed selectors.</param>
    public static SpecNode CopyFromGit(SpecNode former, SpecNode git, IEnumerable<string> prefixes, IEnumerable<string> restrictions)
    {
        string[] selectors = [.. prefixes.SelectMany(prefix => new[] { $"{prefix}Selector", $"{prefix}NamespaceSelector" })];
        if (selectors.All(field => former[field] == git[field]))
        {
            return former;
        }

        var changed = new JsonObject();
        foreach (var field in selectors.Concat(restrictions).Where(field => former[field] != git[field]))
        {
            changed[field] = git[field].Exists ? JsonNode.Parse(git[field].ToString()) : null;
        }

        return former.With(changed);
    }
}
