using GitOpsOperator.Domains.Prometheus.Spec.Validation;
using GitOpsOperator.Monitoring.Preview;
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
    public RuleFileMatching(
        RenderedChange checkout,
        (List<RuleFileList> Before, List<RuleFileList> After) lists,
        (List<string> Before, List<string> After) paths,
        List<string> serverPatterns
    )
    {
        // If one relative entry leads to a file of the checkout, the server has the same folders.
        var exactOwners = lists
            .Before.Concat(lists.After)
            .SelectMany(list => list.RelativeEntries)
            .Where(entry => paths.Before.Concat(paths.After).Any(entry.MatchesExactly))
            .Select(entry => entry.Owner)
            .ToHashSet();
        var serverEntries = serverPatterns
            .Where(_ => lists is ([], []))
            .Select(pattern => new RuleFileEntry("the server's configuration", pattern, IsExact: false));
        Side Match(CheckoutVersion version, List<RuleFileList> ownLists, List<string> ownPaths)
        {
            var entries =
                from list in ownLists
                from pattern in list.Patterns
                select new RuleFileEntry(list.Path, pattern.Text, exactOwners.Contains(list.Path) && !pattern.Text.StartsWith('/'));
            List<string> Resolve(RuleFileEntry entry) =>
                entry.Resolve(ownPaths) is [_, ..] files ? files : [.. ListRenamedFiles(entry, version, ownPaths)];
            return new(ownLists, ownPaths, [.. entries.Concat(serverEntries).Select(entry => entry with { Files = Resolve(entry) })]);
        }

        _checkout = checkout;
        (_before, _after) = (Match(checkout.Before, lists.Before, paths.Before), Match(checkout.After, lists.After, paths.After));
    }

    public Loading Decide(string path, bool isAfterChange)
    {
        var (lists, _, entries) = isAfterChange ? _after : _before;
        if (!_before.Paths.Contains(path) && FindIncompleteMounts(path) is { } mounts)
        {
            return new(false, $"{mounts} names the other rule files of this folder, but not this one. Add the file there");
        }

        if (entries.Exists(entry => entry.Files.Contains(path)))
        {
            return Loading.Loaded;
        }

        // An existing folder that no entry matches may belong to another ruler, such as Thanos.
        bool IsSibling(string file) => GetFolder(file) == GetFolder(path);
        var siblingEntry = _before.Entries.Concat(_after.Entries).FirstOrDefault(entry => entry.Files.Exists(IsSibling));
        var isNewFolder =
            _checkout.After.Files.ContainsKey(path)
            && !_before.Paths.Exists(IsSibling)
            && !entries.Exists(entry => !entry.IsExact && entry.MatchesName(path));
        var isNextToServer = lists.Exists(list => IsSibling(list.Path)) && entries.TrueForAll(entry => entry.Files.Count > 0);
        var server = lists.Find(list => (isNewFolder || isNextToServer) && (list.Node ?? list.Root.FindField("alerting")) is not null);
        return lists.Count + entries.Count > 0 && (siblingEntry?.Owner ?? server?.Path) is { } owner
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
            where !ListRenamedFiles(entry, _checkout.After, _after.Paths).Any()
            select new Finding(
                FindingSeverity.Error,
                list.Patterns.First(pattern => pattern.Text == entry.Pattern).Location,
                RuleFileList.Key,
                $"{DisplayText.EscapeAndShorten(entry.Pattern)} does not exist, so promtool rejects the file. Correct or remove the entry",
                PrometheusValidationRules.RefusedByPrometheus.Id
            );
    }

    /// <summary>Compose and Kustomize can deliver the files of a folder one by one.</summary>
    private string? FindIncompleteMounts(string path)
    {
        var siblings = _before.Paths.Intersect(_after.Paths).Where(file => GetFolder(file) == GetFolder(path)).ToList();
        var mounts = ListMountingFiles(_checkout.After)
            .Where(file => siblings.Count > 0 && siblings.TrueForAll(sibling => Mentions(file.Text, sibling)))
            .ToList();
        var isPlain = _checkout.After.Files.ContainsKey(path);
        return isPlain && !mounts.Exists(file => Mentions(file.Text, path)) ? mounts.FirstOrDefault()?.Path : null;
    }

    /// <summary>A mount or a generator that renames a file has both names in one item.</summary>
    private static IEnumerable<string> ListRenamedFiles(RuleFileEntry entry, CheckoutVersion version, List<string> paths) =>
        from mount in ListMountingFiles(version).SelectMany(file => file.Text.Split('\n', ','))
        where entry.IsLiteral && Mentions(mount, entry.Pattern)
        from path in paths
        where Mentions(mount, path)
        select path;

    private static IEnumerable<CheckoutFile> ListMountingFiles(CheckoutVersion version) =>
        version.Files.Values.Where(file =>
            file.Name.Contains("compose", StringComparison.Ordinal) || file.Name.StartsWith("kustomization", StringComparison.Ordinal)
        );

    private static bool Mentions(string text, string path) =>
        Regex.IsMatch(text, $@"(?<![\w.-]){Regex.Escape(Path.GetFileName(path))}(?![\w.-])");

    private sealed record Side(List<RuleFileList> Lists, List<string> Paths, List<RuleFileEntry> Entries);
}
