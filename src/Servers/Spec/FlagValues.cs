using System.Text.RegularExpressions;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Servers.Spec;

/// <summary>Checks fields that take any text and become the value of a flag, where the program ends at its start on a wrong one.</summary>
/// <param name="read">The spec with the API server's defaults.</param>
/// <param name="container">The name of the program's container.</param>
/// <param name="rule">The rule of the findings.</param>
public sealed partial class FlagValues(Fields spec, SpecNode read, string container, Rule rule)
{
    /// <summary>The document gives all arguments of the container itself, so that no field becomes one.</summary>
    private bool AreReplaced => read["containers"].Items.Any(given => given["name"].Text == container && given["args"].Count > 0);

    /// <summary>Returns whether Go's <c>url.Parse</c> may take a text. It finds only what that certainly refuses.</summary>
    public static bool MayBeUrl(string text) => !NoUrl().IsMatch(text);

    /// <summary>Reports a text, or each text of a list, that the program does not start with.</summary>
    /// <param name="path">The field below <c>spec</c>, with dots.</param>
    /// <param name="remedy">What to give instead.</param>
    public void Require(string path, Func<string, bool> isValid, string remedy)
    {
        var node = path.Split('.').Aggregate((YamlNode?)spec.Mapping, (parent, name) => (parent as YamlMapping)?[name]);
        var value = path.Split('.').Aggregate(read, (parent, name) => parent[name]);
        if (node is null || AreReplaced)
        {
            return;
        }

        // An empty field gives no flag, and an empty item of a list does. Kubernetes replaces $(NAME) by a variable of the container.
        IEnumerable<string> texts = value.NonEmptyText is { } single ? [single] : value.Texts;
        foreach (var text in texts.Where(text => !text.Contains("$(", StringComparison.Ordinal) && !isValid(text)))
        {
            spec.Findings.Error(node.Location, $"spec.{path}", $"the server does not start with {Shown.Quoted(text)}; {remedy}", rule);
        }
    }

    /// <summary>A control character or a wrong escape before the query, a space in the host, or a port without a scheme.</summary>
    [GeneratedRegex(
        @"\A[^#]*[\x00-\x1f\x7f]|\A(?:[a-zA-Z][a-zA-Z0-9+.-]*://)?[^:?#]*%(?![0-9a-fA-F]{2})"
            + @"|\A[a-zA-Z][a-zA-Z0-9+.-]*://[^/?#]* |\A[0-9][^/?#]*:",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex NoUrl();
}
