using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Specs.Checkouts;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Yaml;
using static GitOpsOperator.Domains.Prometheus.Preview.Checkouts.RuleFileEntry;

namespace GitOpsOperator.Domains.Prometheus.Preview.Checkouts;

/// <summary>Matches the plain rule files of both versions of a checkout with the entries of <c>rule_files</c>.</summary>
internal sealed class RuleFileMatching
{
    private readonly RenderedChange _checkout;
    private readonly Side _before;
    private readonly Side _after;

    /// <param name="serverPatterns">The queried server's entries, which apply if the checkout has no configuration.</param>
    public RuleFileMatching(RenderedChange checkout, CheckoutRuleFiles files, IEnumerable<string> serverPatterns)
    {
        static List<string> ListPaths(List<RuleFileText> texts) => [.. texts.Select(file => file.Path).OfType<string>().Distinct()];
        var (lists, oldPaths, newPaths) = (files.Lists, ListPaths(files.Before), ListPaths(files.After));

        // If one relative entry leads to a file of the checkout, the server has the same folders.
        var exactOwners = lists
            .Before.Concat(lists.After)
            .SelectMany(list => list.RelativeEntries)
            .Where(entry => oldPaths.Concat(newPaths).Any(entry.MatchesExactly))
            .Select(entry => entry.Owner)
            .ToHashSet();
        var serverEntries = serverPatterns
            .Where(_ => lists is ([], []))
            .Select(pattern => new RuleFileEntry("the server's configuration", pattern, IsExact: false));
        Side Match(List<RuleFileList> ownLists, List<string> ownPaths)
        {
            var entries =
                from list in ownLists
                from pattern in list.Patterns
                select new RuleFileEntry(list.Path, pattern.Text, exactOwners.Contains(list.Path) && !pattern.Text.StartsWith('/'));
            return new(
                ownLists,
                [.. entries.Concat(serverEntries).Select(entry => entry with { Files = ownPaths.FindAll(entry.Matches) })]
            );
        }

        _checkout = checkout;
        (_before, _after) = (Match(lists.Before, oldPaths), Match(lists.After, newPaths));
    }

    public Loading Decide(string path, bool isAfterChange)
    {
        var (lists, entries) = isAfterChange ? _after : _before;
        if (entries.FindAll(entry => entry.Files.Contains(path)) is [_, ..] matches)
        {
            return matches.Exists(entry => entry.IsExact) ? Loading.Loaded : Loading.Assumed;
        }

        // A folder that no entry matches may belong to another ruler, such as Thanos. An entry without a file may be a renamed mount.
        var mayBeRenamed = entries.Exists(entry => entry is { IsExact: false, IsLiteral: true, Files: [] });
        bool IsSibling(string file) => file == path || (!mayBeRenamed && GetFolder(file) == GetFolder(path));
        var siblingEntry = _before.Entries.Concat(_after.Entries).FirstOrDefault(entry => entry.Files.Exists(IsSibling));
        return lists.Count + entries.Count > 0 && siblingEntry?.Owner is { } owner
            ? new(false, $"rule_files in {owner} does not match this file. Add an entry for it")
            : Loading.Unknown;
    }

    /// <summary>Returns true if a file on the server loses its entry.</summary>
    public bool IsDelisted(string serverPath) =>
        _after.Lists.Count > 0
        && _before.Entries.Exists(entry =>
            entry.MatchesName(serverPath) && GetFolder(serverPath).EndsWith(entry.Folder.TrimStart('.'), StringComparison.Ordinal)
        )
        && !_after.Entries.Exists(entry => entry.MatchesName(serverPath));

    /// <summary>Accounts for the changed entries.</summary>
    public CheckoutReport CreateReport()
    {
        List<CheckoutReport> reports = [new() { Findings = [.. _after.Lists.SelectMany(FindMissingFiles)] }];
        foreach (var (own, other) in new[] { (_before, _after), (_after, _before) })
        {
            bool IsEdited(RuleFileList list) => other.Lists.Exists(peer => peer.Path == list.Path && peer.File.Text != list.File.Text);
            foreach (var list in own.Lists.Where(IsEdited))
            {
                reports.Add(CheckoutReport.Compare(list.File, list.Node));
                var otherPatterns = other.Entries.Where(entry => entry.Owner == list.Path).Select(entry => entry.Pattern);
                var changedEntries = own.Entries.Where(entry => entry.Owner == list.Path).ExceptBy(otherPatterns, entry => entry.Pattern);
                if (!changedEntries.All(entry => HasKnownEffect(entry, other)))
                {
                    reports.Add(
                        CheckoutReport.Skip(list.File.Path, "rule_files changes, but the checkout does not show all affected files")
                    );
                }
            }
        }

        return CheckoutReport.Sum(reports);
    }

    /// <summary>Only the mounts show whether another folder has the same files, and another server can keep a file.</summary>
    private static bool HasKnownEffect(RuleFileEntry entry, Side other)
    {
        bool IsEquivalent(RuleFileEntry peer) =>
            peer.Owner == entry.Owner && (peer.Folder == entry.Folder || (peer.IsExact && entry.IsExact));
        return entry.Files.Count > 0
            && entry
                .Files.Select(file => other.Entries.FindAll(peer => peer.Files.Contains(file)))
                .All(peers => peers is [] || peers.Exists(IsEquivalent));
    }

    /// <summary>promtool requires the file of an entry without wildcards. If the base lacks one, the team adds them later.</summary>
    private IEnumerable<Finding> FindMissingFiles(RuleFileList list)
    {
        static IEnumerable<RuleFileEntry> ListLiterals(RuleFileList source) =>
            source.RelativeEntries.Where(entry =>
                entry.IsLiteral
                && !entry.Pattern.StartsWith("..", StringComparison.Ordinal)
                && new CheckoutFile(entry.Pattern, "").HasYamlName
            );

        var oldEntries = _before.Lists.Where(previous => previous.Path == list.Path).SelectMany(ListLiterals).ToList();
        var wasComplete = oldEntries.Count > 0 && oldEntries.TrueForAll(entry => _checkout.Before.Files.ContainsKey(entry.ExactPath));
        return from entry in ListLiterals(list)
            where wasComplete && !_checkout.After.Files.ContainsKey(entry.ExactPath)
            select new Finding(
                FindingSeverity.Error,
                list.Patterns.First(pattern => pattern.Text == entry.Pattern).Location,
                RuleFileList.Key,
                $"{DisplayText.EscapeAndShorten(entry.Pattern)} does not exist, so promtool rejects the file. Correct or remove the entry",
                PrometheusValidationRules.RefusedByPrometheus.Id
            );
    }

    private sealed record Side(List<RuleFileList> Lists, List<RuleFileEntry> Entries);
}
