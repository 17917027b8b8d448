using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// The spec of another operator's manifest, translated to this operator's fields. <c>EtcdClusterKind</c> validates the translated spec, so
/// the same rules apply to both formats. Errors and warnings refer to the fields of the original manifest.
/// </summary>
internal sealed class TranslatedSpec(Fields foreignSpec)
{
    private const string Root = "spec";

    private static readonly EtcdClusterKind NativeKind = new();

    private readonly YamlMapping _spec = CreateMapping(foreignSpec.Location);

    /// <summary>The path of each field in the original manifest, keyed by its translated path.</summary>
    private readonly Dictionary<string, string> _originByTranslatedPath = new(StringComparer.Ordinal);

    /// <summary>Copies a field that has the same meaning in both formats. A null field counts as absent, as it does in Go.</summary>
    /// <param name="path">The path of the target field, relative to <c>spec</c>.</param>
    public void CopyField(Fields fields, string name, params string[] path)
    {
        if (fields.Has(name))
        {
            SetField(fields.Mapping[name]!, fields.GetPath(name), path);
        }
    }

    /// <param name="origin">The path of the source field in the original manifest.</param>
    /// <param name="path">The path of the target field, relative to <c>spec</c>.</param>
    public void SetField(YamlNode value, string origin, params string[] path)
    {
        var mapping = _spec;
        var parentPath = Root;
        foreach (var name in path[..^1])
        {
            parentPath = FindingList.JoinPath(parentPath, name);
            if (mapping[name] is not YamlMapping child)
            {
                child = CreateMapping(value.Location);
                SetEntry(mapping, name, child);
            }

            mapping = child;
        }

        SetEntry(mapping, path[^1], value);
        SetOriginPath(FindingList.JoinPath(parentPath, path[^1]), origin);
    }

    public void SetOriginPath(string path, string origin) => _originByTranslatedPath[path] = origin;

    public static YamlMapping CreateMapping(SourceLocation location, params IEnumerable<(string Key, YamlNode Value)> entries)
    {
        var mapping = new YamlMapping(location) { IsComplete = true };
        mapping.Entries.AddRange(entries.Select(entry => new YamlEntry(CreateText(location, entry.Key), entry.Value)));
        return mapping;
    }

    public static YamlSequence CreateList(SourceLocation location, params IEnumerable<YamlNode> items)
    {
        var list = new YamlSequence(location);
        list.Items.AddRange(items);
        return list;
    }

    public static YamlScalar CreateText(SourceLocation location, string text) => new(location, text, plain: false);

    /// <summary>Creates an unquoted scalar, whose YAML type is inferred from its text.</summary>
    public static YamlScalar CreateScalar(SourceLocation location, string text) => new(location, text, plain: true);

    public EtcdClusterManifest? ReadAsNativeManifest(Metadata? metadata, string operatorName)
    {
        var findings = new FindingList();
        var manifest = NativeKind.Read(metadata, new(_spec, Root, findings)) as EtcdClusterManifest;
        foreach (var finding in findings.ListFindings(null, int.MaxValue))
        {
            foreignSpec.Findings.Add(MapToOriginalField(finding));
        }

        return manifest is null ? null : manifest with { WrittenFor = operatorName };
    }

    private Finding MapToOriginalField(Finding finding)
    {
        var originalField = GetOriginalFieldPath(finding.Field);
        if (originalField == finding.Field)
        {
            return finding;
        }

        return finding with
        {
            Field = originalField,
            Message = $"{finding.Message} (this field maps to {finding.Field} in {NativeKind.ApiVersion})",
        };
    }

    private string GetOriginalFieldPath(string translatedPath)
    {
        var closestAncestorPath = _originByTranslatedPath.Keys.Where(path => IsWithin(translatedPath, path)).MaxBy(path => path.Length);
        if (closestAncestorPath is null)
        {
            return Root;
        }

        var relativePath = translatedPath[closestAncestorPath.Length..];
        return _originByTranslatedPath[closestAncestorPath] + relativePath;
    }

    private static bool IsWithin(string fieldPath, string ancestorPath) =>
        fieldPath == ancestorPath
        || fieldPath.StartsWith($"{ancestorPath}.", StringComparison.Ordinal)
        || fieldPath.StartsWith($"{ancestorPath}[", StringComparison.Ordinal);

    private static void SetEntry(YamlMapping mapping, string name, YamlNode value)
    {
        mapping.Entries.RemoveAll(entry => entry.Key.Text == name);
        mapping.Entries.Add(new(CreateText(value.Location, name), value));
    }
}
