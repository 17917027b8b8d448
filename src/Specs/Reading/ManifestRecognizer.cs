using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>
/// Uses the API group and kind to determine whether a manifest is meant for this operator. The decision is made as early in parsing as
/// possible, so that the manifests of other tools are not validated.
/// </summary>
public sealed partial class ManifestRecognizer(ImmutableArray<ManifestKind> kinds)
{
    /// <summary>The <c>apiVersion</c> of the Kubernetes core group, which includes the generic <c>List</c> kind.</summary>
    private const string CoreApiVersion = "v1";

    private readonly ImmutableArray<string> _ownNames =
    [
        .. kinds.Where(kind => kind.ApiGroup == ManifestKind.Group).Select(kind => kind.Name),
    ];

    private readonly ImmutableArray<RelatedKind> _related = [.. kinds.SelectMany(kind => kind.Related)];

    /// <summary>
    /// Returns true if the parser must read <c>kind</c> before it can skip a document with an unrelated <c>apiVersion</c>. The kind is
    /// needed if the text might contain a Kubernetes list, or a kind that the operator warns about.
    /// </summary>
    public bool NeedsKind(string text) =>
        text.Contains("List", StringComparison.Ordinal)
        || _ownNames.Any(name => text.Contains(name, StringComparison.Ordinal))
        || _related.Any(related => text.Contains(related.Group, StringComparison.Ordinal));

    /// <summary>
    /// Returns whether a malformed document certainly belongs to another tool. The text must have an <c>apiVersion</c> and must not mention
    /// the operator's groups or kinds. Without an <c>apiVersion</c>, the text could be a damaged manifest of this operator.
    /// </summary>
    public bool IsForeign(string text) =>
        ApiVersionRegex().IsMatch(text)
        && !text.Contains("gitops", StringComparison.OrdinalIgnoreCase)
        && !_ownNames.Any(name => text.Contains(name, StringComparison.OrdinalIgnoreCase))
        && !kinds.Any(kind => text.Contains(kind.ApiGroup, StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Returns true if the fields that were parsed so far show that the manifest belongs to another tool. In a third-party API group, such
    /// as <c>monitoring.coreos.com</c>, unsupported kinds count as belonging to another tool.
    /// </summary>
    /// <param name="needsKind">The result of <see cref="NeedsKind"/> for the manifest's text.</param>
    public bool IsForeign(YamlMapping root, bool needsKind)
    {
        if (root["apiVersion"] is not YamlScalar version || IsOwnGroup(version.Text))
        {
            return false;
        }

        var group = GetGroup(version.Text);
        var groupKinds = kinds.Where(kind => kind.ApiGroup == group);
        if (!groupKinds.Any() && IsMisspelledGroup(version.Text))
        {
            return false;
        }

        if ((root["kind"] as YamlScalar)?.Text is not { } name)
        {
            return !needsKind && !groupKinds.Any();
        }

        var concernsOperator =
            IsList(version.Text, name) || IsMisplaced(version.Text, name) || groupKinds.Any(kind => MatchesKind(kind, name));
        return !concernsOperator;
    }

    /// <summary>
    /// Returns true if <c>name</c> is the name of <c>kind</c>, spelled correctly or with a likely typo. If misspelled kinds were ignored,
    /// the operator would silently treat the resource as removed from Git.
    /// </summary>
    private bool MatchesKind(ManifestKind kind, string name)
    {
        var isRelatedKind = _related.Any(related => related.Group == kind.ApiGroup && related.Kinds.Contains(name));
        bool IsTypo() => !isRelatedKind && NearestName.Find(name, [kind.Name]) is not null;
        return kind.Name == name || IsTypo();
    }

    /// <summary>
    /// Returns a warning for a manifest that this operator ignores although users might expect it to be applied. Returns null for other
    /// manifests.
    /// </summary>
    public (string Message, Rule Rule)? FindWarning(YamlMapping root)
    {
        var group = GetGroup(GetText(root, "apiVersion"));
        var kind = GetText(root, "kind");
        if (_related.FirstOrDefault(related => related.Group == group && related.Kinds.Contains(kind)) is { } related)
        {
            return (
                $"this operator ignores {kind} resources, which belong to {related.Project}. "
                    + $"{DisplayText.AsSentence(related.MigrationHint)}",
                ManifestRules.OtherOperator
            );
        }

        if (kinds.FirstOrDefault(other => other.ApiGroup == group && !other.KindsOfGroup.IsEmpty) is { } groupKind)
        {
            if (groupKind.KindsOfGroup.Contains(kind))
            {
                return null;
            }

            return (
                $"unknown kind {DisplayText.Quote(kind)} in API group {group}, so the manifest is ignored. Use one of "
                    + string.Join(", ", groupKind.KindsOfGroup),
                ManifestRules.UnknownKind
            );
        }

        return _ownNames.Contains(kind)
            ? (
                $"{kind} in API group {DisplayText.Shorten(group)} belongs to another operator and is ignored. "
                    + $"This operator uses apiVersion {GetApiVersion(kind)}",
                ManifestRules.OtherOperator
            )
            : null;
    }

    /// <summary>Returns whether the document is a list of objects, such as the output of <c>kubectl get -o yaml</c>.</summary>
    public bool IsList(YamlMapping root) => IsList(GetText(root, "apiVersion"), GetText(root, "kind"));

    /// <summary>If such manifests were ignored, the operator would silently treat the cluster as removed from Git.</summary>
    public static bool IsMisspelledGroup(string apiVersion)
    {
        var group = GetGroup(apiVersion);
        if (group.Length >= 60 || group == ManifestKind.Group)
        {
            return false;
        }

        var productName = ExtractLetters(ManifestKind.Group.Split('.')[0]);
        var isTypo = NearestName.ComputeDistance(group.ToLowerInvariant(), ManifestKind.Group) <= 2;
        return isTypo || ExtractLetters(group).StartsWith(productName, StringComparison.Ordinal);
    }

    public static bool IsOwnGroup(string apiVersion) => GetGroup(apiVersion) == ManifestKind.Group;

    public static string GetGroup(string apiVersion) => apiVersion.IndexOf('/') is >= 0 and var slash ? apiVersion[..slash] : apiVersion;

    public bool IsMisplaced(string apiVersion, string kind)
    {
        var group = GetGroup(apiVersion);
        var isBuiltInGroup = !group.Contains('.', StringComparison.Ordinal) || group.EndsWith(".k8s.io", StringComparison.Ordinal);
        return isBuiltInGroup && _ownNames.Contains(kind);
    }

    private bool IsList(string apiVersion, string kind) =>
        (apiVersion == CoreApiVersion && kind == "List")
        || kinds.Any(other => other.ApiGroup == GetGroup(apiVersion) && kind == $"{other.Name}List");

    private string GetApiVersion(string kind) => kinds.First(other => other.Name == kind).ApiVersion;

    private static string GetText(YamlMapping root, string name) => (root[name] as YamlScalar)?.Text ?? "";

    private static string ExtractLetters(string text) =>
        text.Where(char.IsAsciiLetter)
            .Aggregate(new StringBuilder(), (builder, letter) => builder.Append(char.ToLowerInvariant(letter)))
            .ToString();

    [GeneratedRegex(@"^[ \t]*apiVersion:\s*[""']?[a-z]", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex ApiVersionRegex();
}
