using System.Numerics;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Reads typed values from one YAML mapping of a manifest and reports invalid fields. Reading a field marks it as known, and
/// <see cref="Close"/> reports all other fields as unknown. The fields of each kind's spec are defined in a <c>FieldTable</c>.
/// </summary>
public class Fields(YamlMapping mapping, string path, FindingList findings)
{
    private readonly HashSet<string> _known = new(StringComparer.Ordinal);

    public YamlMapping Mapping => mapping;

    public string Path => path;

    public SourceLocation Location => mapping.Location;

    public FindingList Findings => findings;

    public string PathOf(string name) => FindingList.Below(path, name);

    public SourceLocation LocationOf(string name) => mapping.Entries.Find(entry => entry.Key.Text == name)?.Key.Location ?? Location;

    public bool Has(string name) => mapping[name] is not (null or YamlScalar { Type: ScalarType.Null });

    public void Error(string name, string message, Rule rule) =>
        findings.ErrorOf(mapping[name], ValueLocation(name), PathOf(name), message, rule);

    public void Warn(string name, string message, Rule rule) => findings.Warn(ValueLocation(name), PathOf(name), message, rule);

    public void Missing(string name, string allowed) =>
        findings.Error(
            LocationOf(name),
            PathOf(name),
            $"missing required field. {DisplayText.AsSentence(allowed)}",
            DocumentRules.MissingField
        );

    public BigInteger? Integer(string name, string allowed)
    {
        if (Scalar(name, allowed) is not { } scalar)
        {
            return null;
        }

        if (scalar.Type == ScalarType.Integer && !CoreSchema.IsAmbiguous(scalar.Text))
        {
            return CoreSchema.IntegerOf(scalar.Text);
        }

        if (scalar.Plain && CoreSchema.IsAmbiguous(scalar.Text))
        {
            Ambiguous(scalar, PathOf(name), allowed);
        }
        else
        {
            WrongType(scalar, PathOf(name), allowed);
        }

        return null;
    }

    public bool? Boolean(string name)
    {
        const string Allowed = "use true or false, without quotes";
        switch (Scalar(name, Allowed))
        {
            case null:
                return null;
            case { Type: ScalarType.Boolean } scalar:
                return scalar.Text[0] is 't' or 'T';
            case var scalar:
                WrongType(scalar, PathOf(name), Allowed);
                return null;
        }
    }

    public string? Text(string name, string allowed) => Scalar(name, allowed) is { } scalar ? TextOf(scalar, PathOf(name), allowed) : null;

    /// <summary>Returns a number or string as written. Used for versions and quantities, which have their own syntax checks.</summary>
    public string? NumberOrText(string name, string allowed)
    {
        if (Scalar(name, allowed) is not { } scalar)
        {
            return null;
        }

        if (scalar.Type is ScalarType.Text or ScalarType.Integer or ScalarType.Number)
        {
            return scalar.Text;
        }

        WrongType(scalar, PathOf(name), allowed);
        return null;
    }

    /// <summary>
    /// Returns a nested mapping, or null if the field is absent or null. If the field has any other type, reports an error and returns
    /// null.
    /// </summary>
    public Fields? Nested(string name, string allowed)
    {
        _known.Add(name);
        switch (mapping[name])
        {
            case YamlMapping nested:
                return new(nested, PathOf(name), findings);
            case null or YamlRefused or YamlScalar { Type: ScalarType.Null }:
                return null;
            case var other:
                WrongType(other, PathOf(name), allowed);
                return null;
        }
    }

    /// <summary>
    /// Returns a list, or null if the field is absent or null. If the field has any other type, reports an error and returns null.
    /// </summary>
    public YamlSequence? List(string name, string allowed)
    {
        _known.Add(name);
        var node = mapping[name];
        if (node is not (null or YamlSequence or YamlRefused or YamlScalar { Type: ScalarType.Null }))
        {
            WrongType(node, PathOf(name), allowed);
        }

        return node as YamlSequence;
    }

    public string? TextOf(YamlNode node, string field, string allowed)
    {
        switch (node)
        {
            case YamlRefused:
                return null;
            case YamlScalar { Plain: true } scalar when CoreSchema.IsAmbiguous(scalar.Text):
                Ambiguous(scalar, field, "put the value in quotes");
                return null;
            case YamlScalar { Type: ScalarType.Text } scalar:
                return scalar.Text;
            case YamlScalar { Type: not ScalarType.Null } scalar:
                WrongType(scalar, field, $"{allowed}. To specify a string, put the value in quotes");
                return null;
            case YamlScalar:
                findings.Error(node.Location, field, $"missing value. {DisplayText.AsSentence(allowed)}", DocumentRules.WrongType);
                return null;
            default:
                WrongType(node, field, allowed);
                return null;
        }
    }

    /// <summary>Marks fields as known without reading them.</summary>
    public void Ignore(IEnumerable<string> names) => _known.UnionWith(names);

    /// <summary>Reports each field that was neither read nor ignored as unknown.</summary>
    /// <param name="wordsOfOthers">
    /// Returns a hint for a field name that users may know from another project, or null. The hint is appended to the error message.
    /// </param>
    public void Close(Func<string, string?>? wordsOfOthers = null)
    {
        foreach (var entry in mapping.Entries.Where(entry => !_known.Contains(entry.Key.Text)))
        {
            if (entry.Value is not YamlRefused)
            {
                findings.Error(
                    entry.Key.Location,
                    PathOf(entry.Key.Text),
                    $"unknown field. "
                        + $"{DisplayText.AsSentence(wordsOfOthers?.Invoke(entry.Key.Text) ?? NearestName.Hint(entry.Key.Text, _known))}",
                    DocumentRules.UnknownField
                );
            }
        }
    }

    private SourceLocation ValueLocation(string name) => mapping[name]?.Location ?? Location;

    private YamlScalar? Scalar(string name, string allowed)
    {
        _known.Add(name);
        switch (mapping[name])
        {
            case YamlScalar { Type: not ScalarType.Null } scalar:
                return scalar;
            case null or YamlRefused:
                return null;
            case YamlScalar empty:
                findings.Error(
                    LocationOf(name),
                    PathOf(name),
                    $"missing value. {DisplayText.AsSentence(allowed)}. Alternatively, remove the line",
                    DocumentRules.WrongType
                );
                return null;
            case var other:
                WrongType(other, PathOf(name), allowed);
                return null;
        }
    }

    private void WrongType(YamlNode node, string field, string allowed) =>
        findings.ErrorOf(
            node,
            node.Location,
            field,
            $"wrong type: found {node.Description}. {DisplayText.AsSentence(allowed)}",
            DocumentRules.WrongType
        );

    private void Ambiguous(YamlScalar scalar, string field, string allowed) =>
        findings.Error(
            scalar.Location,
            field,
            $"the unquoted value {DisplayText.Shorten(scalar.Text)} has different meanings in YAML 1.1 and 1.2. "
                + $"{DisplayText.AsSentence(allowed)}",
            DocumentRules.AmbiguousValue
        );
}
