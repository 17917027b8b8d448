using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Migration;

/// <summary>
/// The spec of another operator's manifest, translated to this operator's fields. <c>EtcdClusterKind</c> validates the translated spec, so
/// the same rules apply to both formats. Errors and warnings refer to the fields of the original manifest.
/// </summary>
internal sealed class TranslatedSpec(Fields theirs)
{
    private const string Root = "spec";

    private static readonly EtcdClusterKind Own = new();

    private readonly YamlMapping _spec = Mapping(theirs.Location);

    /// <summary>The path of each field in the original manifest, keyed by its translated path.</summary>
    private readonly Dictionary<string, string> _origins = new(StringComparer.Ordinal);

    /// <summary>Copies a field that has the same meaning in both formats. A null field counts as absent, as it does in Go.</summary>
    /// <param name="path">The path of the target field, relative to <c>spec</c>.</param>
    public void Take(Fields fields, string name, params string[] path)
    {
        if (fields.Has(name))
        {
            Put(fields.Mapping[name]!, fields.PathOf(name), path);
        }
    }

    /// <param name="origin">The path of the source field in the original manifest.</param>
    /// <param name="path">The path of the target field, relative to <c>spec</c>.</param>
    public void Put(YamlNode value, string origin, params string[] path)
    {
        var mapping = _spec;
        var below = Root;
        foreach (var name in path[..^1])
        {
            below = FindingList.Below(below, name);
            if (mapping[name] is not YamlMapping next)
            {
                next = Mapping(value.Location);
                Set(mapping, name, next);
            }

            mapping = next;
        }

        Set(mapping, path[^1], value);
        SetOriginPath(FindingList.Below(below, path[^1]), origin);
    }

    /// <summary>
    /// Maps a translated field path to a path in the original manifest, so that errors and warnings refer to the original path.
    /// </summary>
    public void SetOriginPath(string path, string origin) => _origins[path] = origin;

    public static YamlMapping Mapping(SourceLocation location, params IEnumerable<(string Key, YamlNode Value)> entries)
    {
        var mapping = new YamlMapping(location) { IsWhole = true };
        mapping.Entries.AddRange(entries.Select(entry => new YamlEntry(Text(location, entry.Key), entry.Value)));
        return mapping;
    }

    public static YamlSequence List(SourceLocation location, params IEnumerable<YamlNode> items)
    {
        var list = new YamlSequence(location);
        list.Items.AddRange(items);
        return list;
    }

    public static YamlScalar Text(SourceLocation location, string text) => new(location, text, plain: false);

    /// <summary>Creates an unquoted scalar, whose YAML type is inferred from its text.</summary>
    public static YamlScalar Value(SourceLocation location, string text) => new(location, text, plain: true);

    /// <param name="project">The display name of the operator that the manifest was written for.</param>
    public EtcdClusterDocument? Read(Metadata? metadata, string project)
    {
        var found = new FindingList();
        var read = Own.Read(metadata, new(_spec, Root, found)) as EtcdClusterDocument;
        foreach (var finding in found.Take(null, int.MaxValue))
        {
            theirs.Findings.Add(MapToOriginalField(finding));
        }

        return read is null ? null : read with { WrittenFor = project };
    }

    private Finding MapToOriginalField(Finding finding)
    {
        var (path, origin) = _origins
            .Where(known => IsWithin(finding.Field, known.Key))
            .OrderByDescending(known => known.Key.Length)
            .FirstOrDefault();
        var field = path is null ? Root : origin + finding.Field[path.Length..];
        return field == finding.Field
            ? finding
            : finding with
            {
                Field = field,
                Message = $"{finding.Message} (this field maps to {finding.Field} in {Own.ApiVersion})",
            };
    }

    private static bool IsWithin(string field, string path) =>
        field.StartsWith(path, StringComparison.Ordinal) && field.AsSpan(path.Length) is [] or ['.' or '[', ..];

    private static void Set(YamlMapping mapping, string name, YamlNode value)
    {
        mapping.Entries.RemoveAll(entry => entry.Key.Text == name);
        mapping.Entries.Add(new(Text(value.Location, name), value));
    }
}
