namespace GitOpsOperator.Operator.PullRequests.Changes;

/// <summary>
/// The validation errors and warnings that already exist on the target branch. A review does not attribute them to the pull request.
/// </summary>
internal sealed class ExistingFindings(IEnumerable<Finding> existing, IEnumerable<SourceFile> targetFiles)
{
    private readonly Dictionary<FindingIdentity, int> _existingCountsByIdentity = GroupByIdentity(existing, targetFiles)
        .ToDictionary(group => group.Key, group => group.Count());

    /// <summary>
    /// Returns the errors and warnings that the pull request introduces. An existing message also counts if it occurs more often than on
    /// the target branch.
    /// </summary>
    public ImmutableArray<Finding> FindIntroducedFindings(ImmutableArray<Finding> findings, IEnumerable<SourceFile> files)
    {
        var introducedFindings = GroupByIdentity(findings, files)
            .SelectMany(group => group.Skip(_existingCountsByIdentity.GetValueOrDefault(group.Key)));
        return [.. WarningGroups.Combine(introducedFindings).Select(finding => finding with { Members = [] })];
    }

    /// <summary>Adds the existing warnings of the edited clusters that the pull request resolves.</summary>
    public static Proposal AddWarnings(Proposal proposal, ImmutableArray<Finding> beforeMerge, ImmutableArray<Finding> afterMerge)
    {
        var edits = proposal.Changes.Where(change => change is { Manifest: not null, PreviousManifest: not null });
        var editedClusters = edits.Select(ClusterKey? (change) => change.Cluster).ToHashSet();
        List<Finding> ListWarnings(ImmutableArray<Finding> findings) =>
            [
                .. WarningGroups
                    .Split(findings)
                    .Where(finding => finding.Severity == FindingSeverity.Warning && editedClusters.Contains(finding.Subject)),
            ];
        static (ClusterKey?, string, string) Identify(Finding warning) => (warning.Subject, warning.Field, warning.Message);

        var (oldWarnings, newWarnings) = (ListWarnings(beforeMerge), ListWarnings(afterMerge));
        // A warning that returns with other figures has not been resolved.
        var introducedRules = proposal.Findings.Select(finding => finding.Rule).ToHashSet();
        return proposal with
        {
            ResolvedWarnings =
            [
                .. oldWarnings.ExceptBy(newWarnings.Select(Identify), Identify).Where(warning => !introducedRules.Contains(warning.Rule)),
            ],
        };
    }

    private static IEnumerable<IGrouping<FindingIdentity, Finding>> GroupByIdentity(
        IEnumerable<Finding> findings,
        IEnumerable<SourceFile> files
    )
    {
        var texts = new ManifestTexts(files);
        return WarningGroups.Split(findings).GroupBy(finding => CreateIdentity(finding, texts));
    }

    private static FindingIdentity CreateIdentity(Finding finding, ManifestTexts texts)
    {
        // If an author edits an invalid manifest without fixing the error, the edit has no effect on the cluster. Report the error
        // again so that the author notices.
        var manifestText = finding.Severity == FindingSeverity.Error ? texts.GetManifestText(finding) : "";
        return new(finding.Severity, finding.Location.Path, finding.Subject, finding.Field, finding.Message, finding.Rule, manifestText);
    }

    /// <summary>
    /// The key for comparing findings between two revisions. The key excludes the line number, so that a finding does not count as new when
    /// an edit moves it to another line.
    /// </summary>
    /// <param name="ManifestText">The text of the manifest that has the error. Empty for warnings.</param>
    private sealed record FindingIdentity(
        FindingSeverity Severity,
        string Path,
        ClusterKey? Subject,
        string Field,
        string Message,
        string Rule,
        string ManifestText
    );
}
