using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Cli.Results;

/// <summary>
/// Counts the manifests, files, errors and warnings of a <c>validate</c> run. Related kinds are counted together under one noun, such as
/// "monitor".
/// </summary>
internal sealed class ValidationSummary(
    DesiredState state,
    IEnumerable<SourceFile> files,
    ImmutableArray<Finding> findings,
    ImmutableArray<ManifestKind> kinds
)
{
    private readonly ImmutableArray<ClusterKey> _validKeys = [.. state.Manifests.Concat(state.Resources).Select(manifest => manifest.Key)];
    private readonly ImmutableArray<Finding> _errors = [.. findings.Where(finding => finding.Severity == FindingSeverity.Error)];
    private readonly int _fileCount = files.Select(file => file.Path).Distinct().Count();

    private int WarningCount => findings.Length - _errors.Length;

    /// <summary>Returns a line such as <c>1 cluster and 2 rules in 3 files: 0 errors, 1 warning</c>.</summary>
    public string ToText()
    {
        var validCounts = CountByNoun(_validKeys)
            .Where(tally => tally.Count > 0 || tally.Noun == ManifestKind.ClusterNoun)
            .Select(tally => Plural.Format(tally.Count, tally.Noun))
            .ToArray();
        var invalidKeys = _errors.Select(error => error.Subject).OfType<ClusterKey>().Except(_validKeys);
        var invalidCounts = CountByNoun(invalidKeys)
            .Where(tally => tally.Count > 0)
            .Select(tally => Plural.Format(tally.Count, $"invalid {tally.Noun}"))
            .ToArray();
        var invalidSuffix = invalidCounts.Length == 0 ? "" : $" (not counted: {JoinWithAnd(invalidCounts)})";
        return $"{JoinWithAnd(validCounts)} in {Plural.Format(_fileCount, "file")}: "
            + $"{Plural.Format(_errors.Length, "error")}, {Plural.Format(WarningCount, "warning")}{invalidSuffix}";
    }

    public IEnumerable<string> DescribeSkippedChecks() =>
        WarningGroups
            .Split(findings)
            .Where(RenderRules.IsOmission)
            .CountBy(finding => finding.Rule == RenderRules.ManifestOmitted.Id ? "omitted file" : "skipped source")
            .Select(group => $"Not checked: {Plural.Format(group.Value, group.Key)}.");

    /// <summary>Returns null if manifests were checked, or if the only findings concern the files of other tools.</summary>
    public string? ExplainNoManifests()
    {
        var hasCheckedManifests = !_validKeys.IsEmpty || !_errors.IsEmpty;
        if (hasCheckedManifests)
        {
            return null;
        }

        var mainOmission = findings
            .Where(RenderRules.IsOmission)
            .MaxBy(finding => (IsSkippedSource: finding.Rule != RenderRules.ManifestOmitted.Id, MemberCount: finding.Members.Count));
        if (mainOmission is not null)
        {
            return $"no manifest was checked. Main reason: {mainOmission.Message}";
        }

        var hasFilesOfOtherTools = !findings.IsEmpty;
        return hasFilesOfOtherTools ? null : "the folder contains no supported manifests. Check the path";
    }

    public JsonObject ToJson()
    {
        var counts = new JsonObject();
        foreach (var (noun, count) in CountByNoun(_validKeys))
        {
            counts[$"{noun}s"] = count;
        }

        counts["files"] = _fileCount;
        counts["errors"] = _errors.Length;
        counts["warnings"] = WarningCount;
        return counts;
    }

    private IEnumerable<NounCount> CountByNoun(IEnumerable<ClusterKey> keys)
    {
        var keysByNoun = keys.ToLookup(FindSummaryNoun);
        var nouns = kinds.Select(kind => kind.SummaryNoun).Prepend(ManifestKind.ClusterNoun).Distinct();
        return nouns.Select(noun => new NounCount(noun, keysByNoun[noun].Count()));
    }

    private string? FindSummaryNoun(ClusterKey key) => kinds.FirstOrDefault(kind => kind.Domain == key.Domain)?.SummaryNoun;

    private static string JoinWithAnd(string[] items) => items is [var only] ? only : $"{string.Join(", ", items[..^1])} and {items[^1]}";

    private sealed record NounCount(string Noun, int Count);
}
