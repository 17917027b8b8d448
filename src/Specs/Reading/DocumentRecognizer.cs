using System.Collections.Immutable;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs.Reading;

/// <summary>Tells by group and kind whose a document is, as early as can be: what is not ours is not judged.</summary>
public sealed partial class DocumentRecognizer(ImmutableArray<DocumentKind> kinds)
{
    /// <summary>The core group of Kubernetes, in which lists of objects of any kind are, too.</summary>
    private const string Core = "v1";

    private readonly ImmutableArray<string> _ownNames = [.. kinds.Where(kind => kind.ApiGroup == DocumentKind.Group).Select(k => k.Name)];

    private readonly ImmutableArray<RelatedKind> _related = [.. kinds.SelectMany(kind => kind.Related)];

    /// <summary>
    /// Whether more than a foreign <c>apiVersion</c> has to be read of a text: it names something that would be told of, or holds a list.
    /// </summary>
    public bool NeedsKind(string text) =>
        text.Contains("List", StringComparison.Ordinal)
        || _ownNames.Any(name => text.Contains(name, StringComparison.Ordinal))
        || _related.Any(related => text.Contains(related.Group, StringComparison.Ordinal));

    /// <summary>
    /// Whether a document that broke off is none of ours all the same: it names another group, and nothing of ours anywhere. Of a text that
    /// names no group nobody can say what it was before it was damaged.
    /// </summary>
    public bool IsForeign(string text) =>
        ApiVersion().IsMatch(text)
        && !text.Contains("gitops", StringComparison.OrdinalIgnoreCase)
        && !_ownNames.Any(name => text.Contains(name, StringComparison.OrdinalIgnoreCase))
        && !kinds.Any(kind => text.Contains(kind.ApiGroup, StringComparison.OrdinalIgnoreCase));

    /// <summary>
    /// Nothing to do with us, as far as was read. In a group of another project only the kinds that are registered concern us.
    /// </summary>
    /// <param name="needsKind">As <see cref="NeedsKind"/> says of the document's text.</param>
    public bool IsForeign(YamlMapping root, bool needsKind)
    {
        if (root["apiVersion"] is not YamlScalar version || IsOurs(version.Text) || LooksLikeOurs(version.Text))
        {
            return false;
        }

        if ((root["kind"] as YamlScalar)?.Text is not { } name)
        {
            return !needsKind && kinds.All(kind => kind.ApiGroup != GroupOf(version.Text));
        }

        return !IsList(version.Text, name)
            && !IsMisplaced(version.Text, name)
            && kinds.All(kind => kind.ApiGroup != GroupOf(version.Text) || !IsMeant(kind, name));
    }

    /// <summary>A slip in the kind would otherwise make an object disappear from git without a word.</summary>
    private bool IsMeant(DocumentKind kind, string name) =>
        kind.Name == name
        || (
            !_related.Any(related => related.Group == kind.ApiGroup && related.Kinds.Contains(name))
            && NearestName.Find(name, [kind.Name]) is not null
        );

    /// <summary>What to tell of a foreign document that people may take for ours; null where nothing.</summary>
    public (string Message, Rule Rule)? Notice(YamlMapping root)
    {
        var group = GroupOf(TextOf(root, "apiVersion"));
        var kind = TextOf(root, "kind");
        if (_related.FirstOrDefault(related => related.Group == group && related.Kinds.Contains(kind)) is { } related)
        {
            return ($"{kind} is of {related.Project}, and this operator leaves it alone; {related.WayOver}", DocumentRules.OtherOperator);
        }

        if (kinds.FirstOrDefault(known => known.ApiGroup == group && !known.KindsOfGroup.IsEmpty) is { } one)
        {
            if (one.KindsOfGroup.Contains(kind))
            {
                return null;
            }

            return (
                $"{Shown.Quoted(kind)} is no kind of {group} that this operator knows, and it is left alone; write one of "
                    + string.Join(", ", one.KindsOfGroup),
                DocumentRules.UnknownKind
            );
        }

        return _ownNames.Contains(kind)
            ? (
                $"{kind} of {Shown.Shorten(group)} is not this operator's, whose apiVersion is {ApiVersionOf(kind)}; left alone",
                DocumentRules.OtherOperator
            )
            : null;
    }

    /// <summary>A list of objects as <c>kubectl get -o yaml</c> writes it.</summary>
    public bool IsList(YamlMapping root) => IsList(TextOf(root, "apiVersion"), TextOf(root, "kind"));

    /// <summary>A slip in the group's name would otherwise make a cluster disappear from git without a word.</summary>
    public static bool LooksLikeOurs(string apiVersion) =>
        GroupOf(apiVersion) is { Length: < 60 } group
        && group != DocumentKind.Group
        && (
            NearestName.Distance(group.ToLowerInvariant(), DocumentKind.Group) <= 2
            || Letters(group).StartsWith(Letters(DocumentKind.Group[..DocumentKind.Group.IndexOf('.')]), StringComparison.Ordinal)
        );

    public static bool IsOurs(string apiVersion) => GroupOf(apiVersion) == DocumentKind.Group;

    public static string GroupOf(string apiVersion) => apiVersion.IndexOf('/') is >= 0 and var slash ? apiVersion[..slash] : apiVersion;

    /// <summary>A kind of ours in a group of Kubernetes itself, which has none of that name.</summary>
    public bool IsMisplaced(string apiVersion, string kind) =>
        _ownNames.Contains(kind)
        && (
            !GroupOf(apiVersion).Contains('.', StringComparison.Ordinal)
            || GroupOf(apiVersion).EndsWith(".k8s.io", StringComparison.Ordinal)
        );

    private bool IsList(string apiVersion, string kind) =>
        (apiVersion == Core && kind == "List") || kinds.Any(known => known.ApiGroup == GroupOf(apiVersion) && kind == $"{known.Name}List");

    private string ApiVersionOf(string kind) => kinds.First(known => known.Name == kind).ApiVersion;

    private static string TextOf(YamlMapping root, string name) => (root[name] as YamlScalar)?.Text ?? "";

    private static string Letters(string text) =>
        text.Where(char.IsAsciiLetter)
            .Aggregate(new StringBuilder(), (all, letter) => all.Append(char.ToLowerInvariant(letter)))
            .ToString();

    [GeneratedRegex(@"^[ \t]*apiVersion:\s*[""']?[a-z]", RegexOptions.CultureInvariant | RegexOptions.Multiline)]
    private static partial Regex ApiVersion();
}
