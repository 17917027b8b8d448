namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Determines whether a text contains manifests for this operator. Most files in a GitOps repository belong to other tools. Such files must
/// not cause an error, even if they are large or malformed.
/// </summary>
public sealed partial class ManifestFilter
{
    private static readonly ReadingLimits Limits = new();

    private readonly ManifestRecognizer _recognizer;
    private readonly ImmutableArray<string> _groups;
    private readonly ImmutableHashSet<string> _kindNames;
    private readonly ImmutableHashSet<string> _clusterKinds;
    private readonly ImmutableArray<string> _markers;

    public ManifestFilter(ImmutableArray<ManifestKind> kinds)
    {
        _recognizer = new(kinds);
        MigratableCharts = [.. kinds.SelectMany(kind => kind.HelmCharts).Distinct()];
        var relatedGroups = kinds.SelectMany(kind => kind.Related).Select(relatedKind => relatedKind.Group);
        _groups = [.. kinds.Select(kind => kind.ApiGroup).Union(relatedGroups)];
        _kindNames = [.. kinds.Select(kind => kind.Name)];
        _clusterKinds = [.. kinds.Where(kind => kind.DefinesCluster).Select(kind => kind.Name)];
        _markers = [.. _groups, .. kinds.Where(kind => kind.ApiGroup == ManifestKind.Group).Select(kind => kind.Name)];
    }

    public ImmutableArray<string> MigratableCharts { get; }

    public bool IsOwnKind(string kind) => _kindNames.Contains(kind);

    public bool IsClusterKind(string kind) => _clusterKinds.Contains(kind);

    public bool MentionsOwnKind(string text) => _markers.Any(marker => text.Contains(marker, StringComparison.Ordinal));

    /// <summary>Also counts malformed manifests, and manifests that the operator only warns about.</summary>
    public bool ContainsOwnManifest(string text) => MentionsOwnKind(text) && DocumentSplitter.Split(text).Exists(IsOwnManifest);

    public bool IsForeignHelmTemplate(string path, string text)
    {
        if (!text.Contains("{{", StringComparison.Ordinal))
        {
            return false;
        }

        var isHelmTemplate = $"/{path}".Contains("/templates/", StringComparison.Ordinal) || HelmExpressionRegex().IsMatch(text);
        return isHelmTemplate && !DeclaresOwnKind(text);
    }

    private bool IsOwnManifest(DocumentSplitter.Part part)
    {
        if (!DeclaresOwnKind(part.Text))
        {
            return false;
        }

        // The search for apiVersion and kind can also match text that is nested in a CRD or a JSON schema, so check the top-level fields.
        var document = YamlDocument.Read(path: "", part, Limits, IsIdentifiedAsSingleManifest);
        if (document.Root is YamlMapping root)
        {
            return IsOwnManifestRoot(root, document.IsComplete);
        }

        var mayBeMalformedManifest = document.Root is null;
        return mayBeMalformedManifest;
    }

    private bool IsOwnManifestRoot(YamlMapping root, bool isDocumentComplete)
    {
        if (_recognizer.IsForeign(root, requiresKindToDecide: true))
        {
            return _recognizer.FindIgnoredManifestWarning(root) is not null;
        }

        if (_recognizer.IsList(root) && root["items"] is YamlSequence list && isDocumentComplete)
        {
            return list.Items.OfType<YamlMapping>().Any(item => !_recognizer.IsForeign(item, requiresKindToDecide: false));
        }

        var hasTypeField = root["apiVersion"] is not null || root["kind"] is not null;
        var mayHaveUnparsedTypeField = !isDocumentComplete;
        return hasTypeField || mayHaveUnparsedTypeField;
    }

    private bool IsIdentifiedAsSingleManifest(YamlMapping root) =>
        root["apiVersion"] is not null && root["kind"] is not null && !_recognizer.IsList(root);

    private bool DeclaresOwnKind(string text)
    {
        if (!MentionsOwnKind(text))
        {
            return false;
        }

        var declaredNames = DeclarationRegex().Matches(text).Select(match => match.Groups["value"].Value);
        return declaredNames.Any(name => _kindNames.Contains(name) || _groups.Contains(name) || ManifestRecognizer.IsMisspelledGroup(name));
    }

    [GeneratedRegex("""\b(?:apiVersion|kind)["']?[ \t]*:[ \t]*["']?(?<value>[A-Za-z0-9.-]+)""", RegexOptions.CultureInvariant)]
    private static partial Regex DeclarationRegex();

    [GeneratedRegex("""\.(?:Values|Release|Chart|Capabilities|Files)\b|\{\{-? *include """, RegexOptions.CultureInvariant)]
    private static partial Regex HelmExpressionRegex();
}
