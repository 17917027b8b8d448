using GitOpsOperator.Specs.Text;

namespace GitOpsOperator.Specs.Findings;

public enum FindingSeverity
{
    Warning,
    Error,
}

/// <summary>A validation error or warning, written for the author of a manifest.</summary>
/// <param name="Field">The path of the field, such as <c>spec.storage.size</c>. Empty if the finding applies to the whole manifest.</param>
/// <param name="Message">A single line that describes the problem and the fix.</param>
/// <param name="Rule">The stable kebab-case rule ID, which users can search for in the documentation.</param>
/// <param name="Subject">The cluster that the manifest defines, or null if the cluster could not be identified.</param>
public sealed record Finding(
    FindingSeverity Severity,
    SourceLocation Location,
    string Field,
    string Message,
    string Rule,
    ClusterKey? Subject = null
)
{
    /// <summary>
    /// True if the finding is about a manifest that could not be identified. A resource that seems to have been removed from Git might
    /// still be defined by that manifest.
    /// </summary>
    public bool IsOfUnknownManifest => Subject is null && (Severity == FindingSeverity.Error || Rule == ManifestRules.UnknownKind.Id);

    /// <summary>Warnings with the same rule and cause are shown as one warning. Null if the finding is always shown separately.</summary>
    public string? Cause { get; init; }

    /// <summary>The warnings that this warning summarizes. Empty for a single finding.</summary>
    public IReadOnlyList<Finding> Members { get; init; } = [];

    /// <summary>Returns the first error. A misspelled field takes precedence, because it also causes a missing field.</summary>
    public static Finding SelectMainError(IEnumerable<Finding> findings) =>
        findings.Where(finding => finding.Severity == FindingSeverity.Error).MinBy(error => error.Rule != ManifestRules.UnknownField.Id)!;

    public override string ToString()
    {
        var severity = Severity == FindingSeverity.Error ? "error" : "warning";
        var fieldPrefix = Field.Length == 0 ? "" : $"{Field}: ";
        return LogLine.Sanitize($"{Location}: {severity}: {fieldPrefix}{Message} [{Rule}]");
    }
}
