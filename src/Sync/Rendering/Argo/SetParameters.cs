using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Argo;

/// <summary>The parameters that a generator produces for one Application.</summary>
/// <param name="Charge">Receives the size of all generated data, and throws if it exceeds a limit.</param>
internal sealed partial record SetParameters(bool IsGoTemplate, Action<long> Charge)
{
    private const int NodeSize = 32;

    /// <inheritdoc cref="DeliveryManifest.Obstacle"/>
    public string? Obstacle { get; init; }

    private ImmutableDictionary<string, string> Values { get; init; } = ImmutableDictionary<string, string>.Empty;

    /// <summary>Adds a value and its nested fields. As in a matrix generator, an earlier value takes precedence.</summary>
    public SetParameters Add(string name, YamlNode? value)
    {
        Charge(NodeSize + name.Length);
        return value switch
        {
            YamlMapping mapping => mapping.Entries.Aggregate(
                this,
                (parameters, entry) => parameters.Add($"{name}.{entry.Key.Text}".TrimStart('.'), entry.Value)
            ),
            YamlSequence list => list
                .Items.Index()
                .Aggregate(this, (parameters, entry) => parameters.Add($"{name}[{entry.Index}]", entry.Item)),
            YamlScalar { Type: not ScalarType.Null } scalar => Add(name, scalar.Text),
            _ => this,
        };
    }

    public SetParameters AddFolder(string prefix, string folder)
    {
        var name = $"{prefix}.path".TrimStart('.');
        var basename = TreePath.GetName(folder);
        var normalized = FolderClaims.IsTemplated(basename) ? basename : string.Concat(basename.Select(NormalizeLetter)).Trim('-', '.');
        var withNames = Add(IsGoTemplate ? $"{name}.path" : name, folder)
            .Add($"{name}.basename", basename)
            .Add($"{name}.basenameNormalized", normalized);
        var listName = IsGoTemplate ? $"{name}.segments" : name;
        var segments = TreePath.Split(folder).Index();
        return segments.Aggregate(withNames, (parameters, segment) => parameters.Add($"{listName}[{segment.Index}]", segment.Item));
    }

    /// <param name="unresolved">Receives the expressions that are not plain references to parameters. They stay in the result.</param>
    public YamlNode Render(YamlNode node, HashSet<string> unresolved)
    {
        Charge(NodeSize + node.GetText().Length);
        return node switch
        {
            YamlMapping mapping => YamlTrees.ToMapping(
                node.Location,
                mapping.Entries.Select(entry => (Render(entry.Key, unresolved).GetText(), (YamlNode?)Render(entry.Value, unresolved)))
            ),
            YamlSequence list => YamlTrees.ToSequence(node.Location, list.Items.Select(item => Render(item, unresolved))),
            YamlScalar scalar when ExpressionPattern().IsMatch(scalar.Text) => YamlTrees.ToScalar(
                node.Location,
                ExpressionPattern().Replace(scalar.Text, Evaluate)
            ),
            _ => node,
        };

        string Evaluate(Match expression)
        {
            var value = Values.GetValueOrDefault(ToParameterName(expression.Groups["body"].Value.Trim()), expression.Value);
            Charge(value.Length);
            unresolved.UnionWith(ExpressionPattern().Matches(value).Select(match => match.Value));
            return value;
        }
    }

    private SetParameters Add(string name, string value)
    {
        Charge(NodeSize);
        return Values.ContainsKey(name) ? this : this with { Values = Values.Add(name, value) };
    }

    private static char NormalizeLetter(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || letter == '.' ? char.ToLowerInvariant(letter) : '-';

    private string ToParameterName(string expression) =>
        expression.Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
        {
            _ when !IsGoTemplate => expression,
            [['.', .. var name]] => name,
            ["index", ['.', .. var name], ['"', .. var key, '"']] => $"{name}.{key}".TrimStart('.'),
            ["index", ['.', .. var name], var position] => $"{name}[{position}]",
            _ => "",
        };

    /// <summary>Also matches the start of an expression that is unclosed or contains braces.</summary>
    [GeneratedRegex(@"\{\{(?:(?<body>[^{}]*)\}\})?", RegexOptions.CultureInvariant)]
    private static partial Regex ExpressionPattern();
}
