using System.Collections.Immutable;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>The findings that the target branch has already, for which a pull request is not to blame.</summary>
internal sealed class ExistingFindings(IEnumerable<Finding> existing, IEnumerable<SourceFile> targetFiles)
{
    private readonly Dictionary<FindingIdentity, int> _counts = GroupByIdentity(existing, targetFiles)
        .ToDictionary(same => same.Key, same => same.Count());

    /// <summary>Returns the findings that the target does not have, or has less often.</summary>
    public ImmutableArray<Finding> FindIntroduced(ImmutableArray<Finding> findings, IEnumerable<SourceFile> files) =>
        [.. GroupByIdentity(findings, files).SelectMany(same => same.Skip(_counts.GetValueOrDefault(same.Key)))];

    private static IEnumerable<IGrouping<FindingIdentity, Finding>> GroupByIdentity(
        IEnumerable<Finding> findings,
        IEnumerable<SourceFile> files
    )
    {
        var texts = new DocumentTexts(files);
        return findings.GroupBy(finding => new FindingIdentity(
            finding.Severity,
            finding.Location.Path,
            finding.Subject,
            finding.Field,
            finding.Message,
            finding.Rule,
            // Whoever edits a broken document and leaves it broken changes nothing by that, and has to know it.
            finding.Severity == FindingSeverity.Error
                ? texts.Of(finding)
                : ""
        ));
    }

    /// <summary>What makes two findings the same. The line is no part of it: what moved down by an edit above it is no news.</summary>
    /// <param name="Document">Text of the document that has the error. Empty for warnings.</param>
    private sealed record FindingIdentity(
        FindingSeverity Severity,
        string Path,
        ClusterKey? Subject,
        string Field,
        string Message,
        string Rule,
        string Document
    );
}
