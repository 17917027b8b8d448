using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Operator.Configuration.Reading;

/// <summary>
/// Merges a configuration file with the settings of a running operator. Values in the file take precedence, and the operator supplies the
/// values that the file omits.
/// </summary>
internal static class SettingsTree
{
    private const string RepositoriesKey = "repositories";
    private const string NameKey = "name";
    private const string UrlKey = "url";
    private const string FormerUrlsKey = "formerUrls";

    /// <summary>Returns true if the given option has a non-empty value in the given section.</summary>
    public static bool HasOption(YamlMapping? root, string section, string option) =>
        root?[section] is YamlMapping options && GetText(options, option) is { Length: > 0 };

    /// <param name="differingPaths">Receives the paths of the options whose values differ between the file and the operator.</param>
    public static YamlMapping Merge(YamlMapping fileSettings, YamlMapping operatorSettings, ICollection<string> differingPaths)
    {
        var merged = MergeSection(fileSettings, operatorSettings, pathPrefix: "", differingPaths);
        if (fileSettings[RepositoriesKey] is YamlSequence fileRepositories)
        {
            var operatorRepositories = GetItems(operatorSettings, RepositoriesKey).OfType<YamlMapping>().ToList();
            var mergedRepositories = fileRepositories
                .Items.OfType<YamlMapping>()
                .Select(repository => MergeRepository(repository, operatorRepositories, differingPaths));
            SetList(merged, RepositoriesKey, mergedRepositories);
        }

        return merged;
    }

    private static YamlMapping MergeSection(
        YamlMapping fileSettings,
        YamlMapping operatorSettings,
        string pathPrefix,
        ICollection<string> differingPaths
    )
    {
        var merged = new YamlMapping(fileSettings.Location);
        merged.Entries.AddRange(operatorSettings.Entries);
        foreach (var (key, fileValue) in fileSettings.Entries)
        {
            var path = $"{pathPrefix}{key.Text}";
            var operatorValue = operatorSettings[key.Text];
            var hasFileValue = fileValue is not YamlScalar { Text: "" };
            if (fileValue is YamlMapping fileSection && operatorValue is YamlMapping operatorSection)
            {
                SetEntry(merged, key.Text, MergeSection(fileSection, operatorSection, $"{path}.", differingPaths));
            }
            else if (operatorValue is null)
            {
                SetEntry(merged, key.Text, fileValue);
            }
            else if (hasFileValue)
            {
                // An empty value in the file counts as omitted, so only other values replace the running operator's value.
                SetEntry(merged, key.Text, fileValue);
                if (path != RepositoriesKey && !AreEqual(operatorValue, fileValue))
                {
                    differingPaths.Add(path);
                }
            }
        }

        return merged;
    }

    private static YamlMapping MergeRepository(
        YamlMapping fileRepository,
        List<YamlMapping> operatorRepositories,
        ICollection<string> differingPaths
    )
    {
        if (FindMatchingRepository(fileRepository, operatorRepositories) is not { } operatorRepository)
        {
            if (operatorRepositories.Find(candidate => HasSameName(candidate, fileRepository)) is { } sameNameRepository)
            {
                differingPaths.Add(
                    $"{RepositoriesKey}.{GetText(fileRepository, NameKey)}.{UrlKey} (the URLs differ, so the operator's settings for "
                        + "this repository are not used. If both URLs refer to the same repository, "
                        + $"add {GetText(sameNameRepository, UrlKey)} to {FormerUrlsKey})"
                );
            }

            return fileRepository;
        }

        var merged = MergeSection(fileRepository, operatorRepository, $"{RepositoriesKey}.", differingPaths: []);
        if (GetNormalizedUrl(operatorRepository) != GetNormalizedUrl(merged))
        {
            differingPaths.Add($"{RepositoriesKey}.{GetText(merged, NameKey)}.{UrlKey}");

            // Running clusters are annotated with the repository URL from the operator's settings. Add that URL to formerUrls so that the
            // clusters still belong to this repository.
            YamlNode?[] formerUrls =
            [
                operatorRepository[UrlKey],
                .. GetItems(operatorRepository, FormerUrlsKey),
                .. GetItems(fileRepository, FormerUrlsKey),
            ];
            SetList(merged, FormerUrlsKey, formerUrls.OfType<YamlScalar>().DistinctBy(url => url.Text));
        }

        return merged;
    }

    /// <summary>
    /// For a repository in the configuration file, finds the matching repository in the running operator's settings. Repositories are
    /// matched by URL, because different repositories may have the same name. An entry without a URL is matched by name.
    /// </summary>
    private static YamlMapping? FindMatchingRepository(YamlMapping fileRepository, List<YamlMapping> operatorRepositories)
    {
        var nameMatches = operatorRepositories.Where(candidate => HasSameName(candidate, fileRepository));
        if (fileRepository[UrlKey] is null)
        {
            return nameMatches.FirstOrDefault();
        }

        var urlMatches = ListUrlMatches(fileRepository, operatorRepositories);

        if (urlMatches.Count == 1)
        {
            return urlMatches[0];
        }

        return urlMatches.Find(candidate => HasSameName(candidate, fileRepository))
            ?? nameMatches.FirstOrDefault(candidate =>
                HaveSamePathSuffixOnDifferentHosts(GetNormalizedUrl(candidate), GetNormalizedUrl(fileRepository))
            );
    }

    private static List<YamlMapping> ListUrlMatches(YamlMapping fileRepository, List<YamlMapping> operatorRepositories)
    {
        var currentUrlMatches = operatorRepositories.FindAll(candidate => GetNormalizedUrl(candidate) == GetNormalizedUrl(fileRepository));
        if (currentUrlMatches.Count > 0)
        {
            return currentUrlMatches;
        }

        return operatorRepositories.FindAll(candidate =>
            ListCurrentAndFormerUrls(candidate).Intersect(ListCurrentAndFormerUrls(fileRepository)).Any()
        );
    }

    /// <summary>Returns whether two URLs have the same path on different hosts. One of the paths may have an additional prefix.</summary>
    private static bool HaveSamePathSuffixOnDifferentHosts(string firstUrl, string secondUrl)
    {
        static (string Host, string Path) SplitHostAndPath(string url)
        {
            var slashIndex = url.IndexOf('/', StringComparison.Ordinal);
            return (url[..slashIndex], url[slashIndex..]);
        }

        var (firstHost, firstPath) = SplitHostAndPath(firstUrl);
        var (secondHost, secondPath) = SplitHostAndPath(secondUrl);
        var haveSamePathSuffix =
            firstPath.EndsWith(secondPath, StringComparison.Ordinal) || secondPath.EndsWith(firstPath, StringComparison.Ordinal);
        return firstHost != secondHost && haveSamePathSuffix;
    }

    private static bool HasSameName(YamlMapping first, YamlMapping second) =>
        GetText(first, NameKey) is { } name && name == GetText(second, NameKey);

    private static string GetNormalizedUrl(YamlMapping repository) =>
        GetText(repository, UrlKey) is { Length: > 0 } url ? RepositoryUrl.GetIdentity(url) : "/";

    /// <summary>Returns a repository's current and former URLs in normalized form.</summary>
    private static IEnumerable<string> ListCurrentAndFormerUrls(YamlMapping repository) =>
        GetItems(repository, FormerUrlsKey)
            .OfType<YamlScalar>()
            .Select(url => RepositoryUrl.GetIdentity(url.Text))
            .Append(GetNormalizedUrl(repository));

    /// <summary>Compares scalars and lists of scalars. No other values occur outside the list of repositories.</summary>
    private static bool AreEqual(YamlNode first, YamlNode second) =>
        (first, second) switch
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
