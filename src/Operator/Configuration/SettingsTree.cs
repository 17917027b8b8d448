using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Git;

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

    /// <summary>Returns true if the given option has a non-empty value in the given section.</summary>
    public static bool HasOption(YamlMapping? root, string section, string option) =>
        root?[section] is YamlMapping options && GetText(options, option) is { Length: > 0 };

    /// <param name="differingPaths">Receives the paths of the options whose values differ between the file and the operator.</param>
    public static YamlMapping Merge(YamlMapping file, YamlMapping fallback, ICollection<string> differingPaths)
    {
        var merged = Merge(file, fallback, "", differingPaths);
        if (file[Repositories] is YamlSequence fileEntries)
        {
            var operatorEntries = GetItems(fallback, Repositories).OfType<YamlMapping>().ToList();
            SetList(
                merged,
                Repositories,
                fileEntries.Items.OfType<YamlMapping>().Select(repository => MergeRepository(repository, operatorEntries, differingPaths))
            );
        }

        return merged;
    }

    private static YamlMapping Merge(YamlMapping file, YamlMapping fallback, string prefix, ICollection<string> differingPaths)
    {
        var merged = new YamlMapping(file.Location);
        merged.Entries.AddRange(fallback.Entries);
        foreach (var (key, value) in file.Entries)
        {
            var path = $"{prefix}{key.Text}";
            var fallbackValue = fallback[key.Text];
            if (value is YamlMapping section && fallbackValue is YamlMapping fallbackSection)
            {
                SetEntry(merged, key.Text, Merge(section, fallbackSection, $"{path}.", differingPaths));
                continue;
            }

            // An empty value in the file counts as omitted, so the running operator's value is kept.
            if (value is YamlScalar { Text: "" } && fallbackValue is not null)
            {
                continue;
            }

            SetEntry(merged, key.Text, value);
            if (path != Repositories && fallbackValue is not null && !AreEqual(fallbackValue, value))
            {
                differingPaths.Add(path);
            }
        }

        return merged;
    }

    private static YamlMapping MergeRepository(
        YamlMapping repository,
        List<YamlMapping> operatorEntries,
        ICollection<string> differingPaths
    )
    {
        if (FindMatchingRepository(repository, operatorEntries) is not { } match)
        {
            if (operatorEntries.Find(other => HasSameName(other, repository)) is { } sameName)
            {
                differingPaths.Add(
                    $"{Repositories}.{GetText(repository, Name)}.{Url} (the URLs differ, so the operator's settings for this repository "
                        + $"are not used. If both URLs refer to the same repository, add {GetText(sameName, Url)} to {FormerUrls})"
                );
            }

            return repository;
        }

        var merged = Merge(repository, match, $"{Repositories}.", []);
        if (GetIdentity(match) != GetIdentity(merged))
        {
            differingPaths.Add($"{Repositories}.{GetText(merged, Name)}.{Url}");

            // Running clusters are annotated with the repository URL from the operator's settings. Add that URL to formerUrls so that the
            // clusters still belong to this repository.
            YamlNode?[] formerUrls = [match[Url], .. GetItems(match, FormerUrls), .. GetItems(repository, FormerUrls)];
            SetList(merged, FormerUrls, formerUrls.OfType<YamlScalar>().DistinctBy(url => url.Text));
        }

        return merged;
    }

    /// <summary>
    /// For a repository in the configuration file, finds the matching repository in the running operator's settings. Repositories are
    /// matched by URL, because different repositories may have the same name. An entry without a URL is matched by name.
    /// </summary>
    private static YamlMapping? FindMatchingRepository(YamlMapping repository, List<YamlMapping> operatorEntries)
    {
        if (repository[Url] is null)
        {
            return operatorEntries.Find(other => HasSameName(other, repository));
        }

        var sameUrl = operatorEntries.Where(other => GetIdentity(other) == GetIdentity(repository)).ToList();
        if (sameUrl.Count == 0)
        {
            sameUrl = [.. operatorEntries.Where(other => ListIdentities(other).Intersect(ListIdentities(repository)).Any())];
        }

        var onlyMatch = sameUrl.Count == 1 ? sameUrl[0] : null;
        return sameUrl.Find(other => HasSameName(other, repository))
            ?? onlyMatch
            ?? operatorEntries.Find(other => HasSameName(other, repository) && IsMirror(GetIdentity(other), GetIdentity(repository)));
    }

    /// <summary>Returns whether two URLs have the same path on different hosts. One of the paths may have an additional prefix.</summary>
    private static bool IsMirror(string first, string other)
    {
        var (host, path) = SplitIdentity(first);
        var (otherHost, otherPath) = SplitIdentity(other);
        return host != otherHost
            && (path.EndsWith(otherPath, StringComparison.Ordinal) || otherPath.EndsWith(path, StringComparison.Ordinal));

        static (string Host, string Path) SplitIdentity(string identity)
        {
            var slash = identity.IndexOf('/', StringComparison.Ordinal);
            return (identity[..slash], identity[slash..]);
        }
    }

    private static bool HasSameName(YamlMapping first, YamlMapping other) =>
        GetText(first, Name) is { } name && name == GetText(other, Name);

    private static string GetIdentity(YamlMapping repository) =>
        GetText(repository, Url) is { Length: > 0 } url ? RepositoryUrl.GetIdentity(url) : "/";

    /// <summary>Returns a repository's current and former URLs in normalized form.</summary>
    private static IEnumerable<string> ListIdentities(YamlMapping repository) =>
        GetItems(repository, FormerUrls)
            .OfType<YamlScalar>()
            .Select(url => RepositoryUrl.GetIdentity(url.Text))
            .Append(GetIdentity(repository));

    /// <summary>Compares scalars and lists of scalars. No other values occur outside the list of repositories.</summary>
    private static bool AreEqual(YamlNode first, YamlNode other) =>
        (first, other) switch
        {
            (YamlScalar left, YamlScalar right) => left.Text == right.Text,
            (YamlSequence left, YamlSequence right) => left.Items.Count == right.Items.Count
                && left.Items.Zip(right.Items, AreEqual).All(isEqual => isEqual),
            _ => false,
        };

    private static string? GetText(YamlMapping mapping, string key) => (mapping[key] as YamlScalar)?.Text;

    private static List<YamlNode> GetItems(YamlMapping mapping, string key) => (mapping[key] as YamlSequence)?.Items ?? [];

    private static void SetList(YamlMapping mapping, string key, IEnumerable<YamlNode> items)
    {
        var list = new YamlSequence(mapping.Location);
        list.Items.AddRange(items);
        SetEntry(mapping, key, list);
    }

    private static void SetEntry(YamlMapping mapping, string key, YamlNode value)
    {
        mapping.Entries.RemoveAll(entry => entry.Key.Text == key);
        mapping.Entries.Add(new(new(value.Location, key, plain: true), value));
    }
}
