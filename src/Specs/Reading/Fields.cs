using System.Numerics;

namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Reads typed values from one YAML mapping of a manifest and reports invalid fields. Reading a field marks it as known, and
/// <see cref="ReportUnknownFields"/> reports all other fields as unknown. Spec fields are defined in a <c>FieldTable</c>.
/// </summary>
public class Fields(YamlMapping mapping, string path, FindingList findings)
{
    private readonly HashSet<string> _knownNames = new(StringComparer.Ordinal);

    public YamlMapping Mapping => mapping;

    public string Path => path;

    public SourceLocation Location => mapping.Location;

    public FindingList Findings => findings;

    public string GetPath(string name) => FindingList.JoinPath(path, name);

    public SourceLocation GetLocation(string name) => mapping.Entries.Find(entry => entry.Key.Text == name)?.Key.Location ?? Location;

    public bool Has(string name) => mapping[name] is not (null or YamlScalar { Type: ScalarType.Null });

    public void AddError(string name, string message, Rule rule) =>
        findings.AddValueError(mapping[name], GetValueLocation(name), GetPath(name), message, rule);

    public void Warn(string name, string message, Rule rule) => findings.Warn(GetValueLocation(name), GetPath(name), message, rule);

    public void ReportMissing(string name, string advice) =>
        findings.AddError(
            GetLocation(name),
            GetPath(name),
            $"missing required field. {DisplayText.AsSentence(advice)}",
            ManifestRules.MissingField
        );

    public BigInteger? ReadInteger(string name, string advice)
    {
        mapping.ConvertFromYaml11(name, ScalarType.Integer);
        var scalar = ReadScalar(name, advice);
        if (scalar is null || findings.ReportIfAmbiguous(scalar, GetPath(name), advice))
        {
            return null;
        }

        var isInteger = findings.ExpectType(scalar.Type == ScalarType.Integer, scalar, GetPath(name), advice);
        return isInteger ? CoreSchema.ParseInteger(scalar.Text) : null;
    }

    public bool? ReadBoolean(string name)
    {
        mapping.ConvertFromYaml11(name, ScalarType.Boolean);
        return ReadScalar(name, TypeChecker.BooleanAdvice) is { } scalar ? findings.ReadBoolean(scalar, GetPath(name)) : null;
    }

    public string? ReadText(string name, string advice) =>
        ReadScalar(name, advice) is { } scalar ? ReadNodeText(scalar, GetPath(name), advice) : null;

    /// <summary>Returns a number or string as written. Used for versions and quantities, which have their own syntax checks.</summary>
    public string? ReadNumberOrText(string name, string advice)
    {
        if (ReadScalar(name, advice) is not { } scalar)
        {
            return null;
        }

        var isNumberOrText = findings.ExpectType(scalar.Type != ScalarType.Boolean, scalar, GetPath(name), advice);
        return isNumberOrText ? scalar.Text : null;
    }

    /// <summary>Returns null if the field is absent, null or of another type. Another type is reported as an error.</summary>
    public Fields? ReadMapping(string name, string advice) =>
        ReadNodeOfType<YamlMapping>(name, advice) is { } nested ? new(nested, GetPath(name), findings) : null;

    /// <summary>Returns null if the field is absent, null or of another type. Another type is reported as an error.</summary>
    public YamlSequence? ReadList(string name, string advice) => ReadNodeOfType<YamlSequence>(name, advice);

    public string? ReadNodeText(YamlNode node, string field, string advice)
    {
        switch (node)
        {
            case YamlScalar { Type: ScalarType.Null }:
                findings.AddError(node.Location, field, $"missing value. {DisplayText.AsSentence(advice)}", ManifestRules.WrongType);
                return null;
            case YamlScalar scalar:
                return findings.ReadText(scalar, field, $"{advice}. To specify a string, put the value in quotes");
            default:
                findings.ReportWrongType(node, field, advice);
                return null;
        }
    }

    /// <summary>Marks fields as known without reading them.</summary>
    public void Ignore(IEnumerable<string> names) => _knownNames.UnionWith(names);

    /// <summary>Reports each field that was neither read nor ignored as unknown.</summary>
    /// <param name="findHint">
    /// Returns a hint for a field name that users may know from another project, or null. The hint is appended to the error message.
    /// </param>
    public void ReportUnknownFields(Func<string, string?>? findHint = null)
    {
        foreach (var entry in mapping.Entries.Where(entry => !_knownNames.Contains(entry.Key.Text)))
        {
            var hint = findHint?.Invoke(entry.Key.Text) ?? NearestName.FormatHint(entry.Key.Text, _knownNames);
            findings.ReportUnknownField(FindingSeverity.Error, entry, GetPath(entry.Key.Text), hint);
        }
    }

    private SourceLocation GetValueLocation(string name) => mapping[name]?.Location ?? Location;

    private YamlScalar? ReadScalar(string name, string advice)
    {
        if (mapping[name] is YamlScalar { Type: ScalarType.Null })
        {
            var message = $"missing value. {DisplayText.AsSentence(advice)}. Alternatively, remove the line";
            findings.AddError(GetLocation(name), GetPath(name), message, ManifestRules.WrongType);
        }

        return ReadNodeOfType<YamlScalar>(name, advice);
    }

    private T? ReadNodeOfType<T>(string name, string advice)
        where T : YamlNode
    {
        _knownNames.Add(name);
        if (!Has(name))
        {
            return null;
        }

        var node = mapping[name]!;
        if (node is T typedNode)
        {
            return typedNode;
        }

        findings.ReportWrongType(node, GetPath(name), advice);
        return null;
    }
}
