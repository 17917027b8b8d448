using GitOpsOperator.Sync.Git;
using YamlDotNet.RepresentationModel;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>
/// Merges a configuration file with the settings of a running operator. Values in the file take precedence, and the operator supplies the
/// values that the file omits.
/// </summary>
internal static class SettingsTree
{
    private const string Repositories = "repositories";
    private const string Name = "name";
    private const string Url = "url";
    private const string FormerUrls = "formerUrls";

    /// <summary>Parses YAML text. Empty text produces an empty mapping.</summary>
    public static YamlMappingNode Read(string text) => YamlTree.Read(text) as YamlMappingNode ?? [];

    public static string Write(YamlMappingNode root)
    {
        using var text = new StringWriter();
        new YamlStream(new YamlDocument(root)).Save(text, assignAnchors: false);
        return text.ToString();
    }

    public static bool Has(YamlMappingNode root, string section) => Child(root, section) is YamlMappingNode;

    /// <summary>Returns true if the given option has a non-empty value in the given section.</summary>
    public static bool Has(YamlMappingNode root, string section, string option) =>
        Child(root, section) is YamlMappingNode options && Child(options, option) is YamlScalarNode { Value.Length: > 0 };

    /// <param name="differing">Receives the paths of the options whose values differ between the file and the operator.</param>
    public static YamlMappingNode Lay(YamlMappingNode file, YamlMappingNode running, ICollection<string> differing)
    {
        var merged = Lay(file, running, "", differing);
        if (Child(file, Repositories) is YamlSequenceNode own)
        {
            var known = (Child(running, Repositories) as YamlSequenceNode)?.OfType<YamlMappingNode>().ToList() ?? [];
            merged.Children[Repositories] = new YamlSequenceNode(
                own.Select(node => node is YamlMappingNode repository ? WithKnown(repository, known, differing) : node)
            );
        }

        return merged;
    }

    private static YamlMappingNode Lay(YamlMappingNode file, YamlMappingNode running, string where, ICollection<string> differing)
    {
        var merged = new YamlMappingNode(running.Children);
        foreach (var (key, value) in file.Children)
        {
            var path = $"{where}{key}";
            if (value is YamlMappingNode section && Child(running, $"{key}") is YamlMappingNode below)
            {
                merged.Children[key] = Lay(section, below, $"{path}.", differing);
                continue;
            }

            // An empty value in the file counts as omitted, so the running operator's value is kept.
            if (value is YamlScalarNode { Value: null or "" } && Child(running, $"{key}") is not null)
            {
                continue;
            }

            merged.Children[key] = value;
            if (path != Repositories && Child(running, $"{key}") is { } other && !other.Equals(value))
            {
                differing.Add(path);
            }
        }

        return merged;
    }

    /// <summary>Merges a repository entry from the file with the operator's entry for the same repository.</summary>
    private static YamlMappingNode WithKnown(YamlMappingNode repository, List<YamlMappingNode> known, ICollection<string> differing)
    {
        if (FindSame(repository, known) is not { } same)
        {
            if (known.Find(other => HasSameValue(other, repository, Name)) is { } namesake)
            {
                differing.Add(
                    $"{Repositories}.{Child(repository, Name)}.{Url} (the URLs differ, so the operator's settings for this repository "
                        + $"are not used. If both URLs refer to the same repository, add {Child(namesake, Url)} to {FormerUrls})"
                );
            }

            return repository;
        }

        var merged = Lay(repository, same, $"{Repositories}.", []);
        if (IdentityOf(same) != IdentityOf(merged))
        {
            differing.Add($"{Repositories}.{Child(merged, Name)}.{Url}");

            // Running clusters are annotated with the repository URL from the operator's settings. Add that URL to formerUrls so that the
            // clusters still belong to this repository.
            IEnumerable<YamlNode> former = [same.Children[Url], .. FormerUrlsOf(same), .. FormerUrlsOf(repository)];
            merged.Children[FormerUrls] = new YamlSequenceNode(former.Distinct());
        }

        return merged;
    }

    /// <summary>
    /// For a repository in the configuration file, finds the matching repository in the running operator's settings. Repositories are
    /// matched by URL, because different repositories may have the same name. An entry without a URL is matched by name.
    /// </summary>
    private static YamlMappingNode? FindSame(YamlMappingNode repository, List<YamlMappingNode> known)
    {
        if (Child(repository, Url) is null)
        {
            return known.Find(other => HasSameValue(other, repository, Name));
        }

        var sameUrl = known.Where(other => IdentityOf(other) == IdentityOf(repository)).ToList();
        if (sameUrl.Count == 0)
        {
            sameUrl = [.. known.Where(other => IdentitiesOf(other).Intersect(IdentitiesOf(repository)).Any())];
        }

        return sameUrl.Find(other => HasSameValue(other, repository, Name))
            ?? (sameUrl.Count == 1 ? sameUrl[0] : null)
            ?? known.Find(other => HasSameValue(other, repository, Name) && IsMirror(IdentityOf(other), IdentityOf(repository)));
    }

    /// <summary>Returns whether two URLs have the same path on different hosts. One of the paths may have an additional prefix.</summary>
    private static bool IsMirror(string one, string other)
    {
        var (host, path) = Split(one);
        var (otherHost, otherPath) = Split(other);
        return host != otherHost
            && (path.EndsWith(otherPath, StringComparison.Ordinal) || otherPath.EndsWith(path, StringComparison.Ordinal));

        static (string Host, string Path) Split(string identity)
        {
            var slash = identity.IndexOf('/', StringComparison.Ordinal);
            return (identity[..slash], identity[slash..]);
        }
    }

    private static bool HasSameValue(YamlMappingNode one, YamlMappingNode other, string key) =>
        Child(one, key) is { } value && value.Equals(Child(other, key));

    private static string IdentityOf(YamlMappingNode repository) =>
        Child(repository, Url) is YamlScalarNode { Value: { } url } ? RepositoryUrl.IdentityOf(url) : "/";

    /// <summary>Returns a repository's current and former URLs in normalized form.</summary>
    private static IEnumerable<string> IdentitiesOf(YamlMappingNode repository) =>
        FormerUrlsOf(repository)
            .OfType<YamlScalarNode>()
            .Select(former => RepositoryUrl.IdentityOf(former.Value ?? ""))
            .Append(IdentityOf(repository));

    private static IEnumerable<YamlNode> FormerUrlsOf(YamlMappingNode repository) =>
        Child(repository, FormerUrls) as YamlSequenceNode ?? [];

    private static YamlNode? Child(YamlMappingNode node, string key) =>
        node.Children.TryGetValue(new YamlScalarNode(key), out var value) ? value : null;
}
