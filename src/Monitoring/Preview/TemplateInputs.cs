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
    private readonly HashSet<string> _variableNames = [];
    private readonly HashSet<string> _includedPartNames = [];
    private readonly ILookup<string, string> _textsByPartName;

    /// <param name="templates">The text of the rules and routes that no reader compares.</param>
    public TemplateInputs(IEnumerable<string> templates, IReadOnlyCollection<CheckoutFile> files)
    {
        _textsByPartName = files.SelectMany(ListIncludableParts).ToLookup(part => part.Name, part => part.Text);
        foreach (var template in templates)
        {
            AddInputs(MetadataRegex().Replace(template, ""));
        }
    }

    public bool ContainsField(string field)
    {
        // Helm values can be nested in a release, or under the name of a subchart.
        var keys = ValuesPrefixRegex().Replace(field, "").Split('.');
        for (var keyCount = 1; keyCount <= keys.Length; keyCount++)
        {
            var pathInChart = string.Join('.', keys[..keyCount]);
            var pathInSubchart = string.Join('.', keys[1..keyCount]);
            if (_rootFields.Contains(pathInChart) || _rootFields.Contains(pathInSubchart))
            {
                return true;
            }
        }

        return _variableNames.Overlaps(keys);
    }

    /// <summary>Returns the parts of a file that a template includes.</summary>
    public IEnumerable<FileValue> ListIncludedValues(CheckoutFile file) =>
        ListIncludableParts(file)
            .Where(part => _includedPartNames.Contains(part.Name))
            .SelectMany(part => FileValues.ListLineValues(part.Text, ""));

    private static IEnumerable<IncludablePart> ListIncludableParts(CheckoutFile file)
    {
        var helpers = HelperRegex().Matches(file.Text).Select(helper => new IncludablePart(Name: helper.Groups[1].Value, helper.Value));
        return helpers.Append(new IncludablePart(file.Name, file.Text));
    }

    private void AddInputs(string templateText)
    {
        var jinjaNames = ListCapturedNames(JinjaBlockRegex(), templateText).SelectMany(block => ListCapturedNames(JinjaNameRegex(), block));
        _rootFields.UnionWith(ListCapturedNames(HelmValueRegex(), templateText).Concat(jinjaNames.Except(Keywords)));
        _variableNames.UnionWith(ListCapturedNames(VariableRegex(), templateText));
        foreach (var partName in ListCapturedNames(ReferenceRegex(), templateText))
        {
            AddInputsOfIncludedPart(partName);
        }
    }

    private void AddInputsOfIncludedPart(string partName)
    {
        var isNewReference = _includedPartNames.Add(partName);
        if (!isNewReference)
        {
            return;
        }

        foreach (var partText in _textsByPartName[partName].Distinct())
        {
            AddInputs(partText);
        }
    }

    private static IEnumerable<string> ListCapturedNames(Regex pattern, string text) =>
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

    /// <summary>A Helm helper or a whole file, which a template includes by its name.</summary>
    private sealed record IncludablePart(string Name, string Text);
}
