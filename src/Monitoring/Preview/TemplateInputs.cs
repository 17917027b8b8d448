using System.Text.RegularExpressions;
using GitOpsOperator.Preview;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>The variables, Helm helpers and imported files from which templates generate rules and routes.</summary>
internal sealed partial class TemplateInputs
{
    private static readonly string[] Keywords =
    [
        "if",
        "else",
        "end",
        "for",
        "in",
        "range",
        "with",
        "template",
        "include",
        "define",
        "default",
    ];

    private readonly HashSet<string> _rootFields = [];
    private readonly HashSet<string> _names = [];
    private readonly HashSet<string> _references = [];
    private readonly ILookup<string, string> _referencedTexts;

    /// <param name="templates">The text of the rules and routes that no reader compares.</param>
    public TemplateInputs(IEnumerable<string> templates, IReadOnlyCollection<CheckoutFile> files)
    {
        _referencedTexts = files.SelectMany(ListParts).ToLookup(part => part.Name, part => part.Text);
        foreach (var template in templates)
        {
            AddInputs(MetadataRegex().Replace(template, ""));
        }
    }

    public bool Includes(string field)
    {
        // Helm values can be nested in a release, or under the name of a subchart.
        var fromRoot = ValuesPrefixRegex().Replace(field, "");
        var keys = fromRoot.Split('.');
        var prefixes = keys.SelectMany(
            (_, index) => (string[])[string.Join('.', keys[..(index + 1)]), string.Join('.', keys[1..(index + 1)])]
        );
        return _rootFields.Overlaps(prefixes) || _names.Overlaps(keys);
    }

    /// <summary>Returns the parts of a file that a template includes.</summary>
    public IEnumerable<FileValue> ListIncluded(CheckoutFile file) =>
        ListParts(file).Where(part => _references.Contains(part.Name)).SelectMany(part => FileValues.ListLines(part.Text, ""));

    private static IEnumerable<(string Name, string Text)> ListParts(CheckoutFile file) =>
        HelperRegex().Matches(file.Text).Select(helper => (helper.Groups[1].Value, helper.Value)).Append((file.Name, file.Text));

    private void AddInputs(string text)
    {
        var jinjaNames = FindAll(JinjaBlockRegex(), text).SelectMany(block => FindAll(JinjaNameRegex(), block));
        _rootFields.UnionWith(FindAll(HelmValueRegex(), text).Concat(jinjaNames.Except(Keywords)));
        _names.UnionWith(FindAll(VariableRegex(), text));
        foreach (var name in FindAll(ReferenceRegex(), text).Where(_references.Add))
        {
            _referencedTexts[name].Distinct().ToList().ForEach(AddInputs);
        }
    }

    private static IEnumerable<string> FindAll(Regex pattern, string text) =>
        pattern.Matches(text).Select(match => match.Groups[1].Value).Where(name => name.Length > 0);

    /// <summary>The labels of a chart's objects depend on the image tag, which does not affect alerts.</summary>
    [GeneratedRegex(@"^metadata:(?:\n .*|\n\{\{.*indent.*)*", RegexOptions.Multiline)]
    private static partial Regex MetadataRegex();

    [GeneratedRegex(@"\A.*?\b(?:values(?:Object|Inline|Content|\.yaml)?|parameters|vars)\.")]
    private static partial Regex ValuesPrefixRegex();

    [GeneratedRegex("""\.Values[. ]"?([\w-]+(?:\.\w+)*)""")]
    private static partial Regex HelmValueRegex();

    [GeneratedRegex(@"\{[{%](.*?)[}%]\}")]
    private static partial Regex JinjaBlockRegex();

    /// <summary>The first alternatives skip strings and filters.</summary>
    [GeneratedRegex("""'[^']*'|"[^"]*"|\| *\w+|(?<![\w.$])([A-Za-z_]\w*)""")]
    private static partial Regex JinjaNameRegex();

    /// <summary>Matches the variables of Flux, shells, Terraform and Jsonnet.</summary>
    [GeneratedRegex(@"(?:\$[{(](?:var\.|local\.)?|\$(?=[A-Z])|\bvar\.|\blocal\.|[cC]onfig\.|%\()([A-Za-z_]\w*)")]
    private static partial Regex VariableRegex();

    [GeneratedRegex("""\b(?:include|template|import|importstr|Files\.Get|file)[ (]+["'](?:[^"'\n]*/)?([^"'/\n]+)["']""")]
    private static partial Regex ReferenceRegex();

    [GeneratedRegex("""\bdefine "([^"]+)".*?(?=\bdefine "|\z)""", RegexOptions.Singleline)]
    private static partial Regex HelperRegex();
}
