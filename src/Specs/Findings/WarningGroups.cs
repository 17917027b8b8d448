namespace GitOpsOperator.Specs.Findings;

/// <summary>Summarizes warnings that have one cause, so that they do not hide other findings.</summary>
public static class WarningGroups
{
    private const int MaxLocations = 3;

    public static IEnumerable<Finding> Combine(IEnumerable<Finding> findings) =>
        findings.Index().GroupBy(entry => GetGroupKey(entry.Item, entry.Index), entry => entry.Item).Select(group => Summarize([.. group]));

    public static IEnumerable<Finding> Split(IEnumerable<Finding> findings) =>
        findings.SelectMany(finding => finding.Members.DefaultIfEmpty(finding));

    private static (int Index, string Rule, string Cause) GetGroupKey(Finding finding, int index) =>
        finding is { Severity: FindingSeverity.Warning, Cause: { } cause } ? (-1, finding.Rule, cause) : (index, "", "");

    private static Finding Summarize(List<Finding> warnings)
    {
        if (warnings is [var finding])
        {
            return finding;
        }

        var locations = warnings.Skip(1).Select(member => $"{member.Location.Path}:{member.Location.Line}").Distinct().ToList();
        var ellipsis = locations.Count > MaxLocations ? ", …" : "";
        var locationList = string.Join(", ", locations.Take(MaxLocations)) + ellipsis;
        return warnings[0] with { Message = $"{warnings[0].Message} (and {warnings.Count - 1} more: {locationList})", Members = warnings };
    }
}
