using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Preview.Checkouts;

/// <summary>What a reader has found and compared in a checkout. Only the reader that creates a report modifies it.</summary>
public sealed class CheckoutReport
{
    /// <summary>True if any routing configuration differs, even if its effect is unknown.</summary>
    public bool ChangesRoutes { get; set; }

    /// <summary>True if changed scrape jobs or server settings were followed to the alerts.</summary>
    public bool ChangesJobs { get; set; }

    /// <summary>True if a rule that cannot be replayed, or one of its variables, has changed.</summary>
    public bool HasUnreadRules { get; set; }

    /// <summary>True if the change can affect alerts that the server does not list.</summary>
    public bool HasUnlistedRules { get; set; }

    /// <summary>The environments whose own changes were applied to the server, although it may belong to another one.</summary>
    public HashSet<string> AssumedEnvironments { get; init; } = [];

    /// <summary>False if neither version has anything to do with alerting, which suggests a wrong path.</summary>
    public bool HasAlertingFiles { get; set; }

    public List<Finding> Findings { get; init; } = [];

    public bool HasErrors => Findings.Exists(finding => finding.Severity == FindingSeverity.Error);

    /// <inheritdoc cref="AlertPreview.Notes"/>
    public List<string> Notes { get; init; } = [];

    /// <summary>The reasons why a server cannot be queried.</summary>
    public List<string> ServerErrors { get; init; } = [];

    /// <summary>The notes about programs that a changed file needs for its validation, but that are not installed.</summary>
    public HashSet<string> MissingTools { get; init; } = [];

    /// <summary>Each reason is a sentence without a period. It must not quote a value, which could be a credential.</summary>
    public HashSet<(string Path, string Reason)> NotPreviewed { get; init; } = [];

    /// <summary>The items of <see cref="NotPreviewed"/> that do not mention monitoring, and so cause no comment.</summary>
    public HashSet<(string Path, string Reason)> Implausible { get; init; } = [];

    /// <summary>The changed files that the user does not want reported.</summary>
    public HashSet<string> IgnoredPaths { get; init; } = [];

    /// <summary>The compared values, so that no other change goes unnoticed. Those of an embedded file belong to the outer file.</summary>
    public HashSet<(CheckoutFile File, YamlNode Node)> ComparedNodes { get; init; } = [];

    /// <summary>The compared files that are not YAML.</summary>
    public HashSet<CheckoutFile> ComparedFiles { get; init; } = [];

    /// <summary>The kinds of the compared manifests that each file defines or patches.</summary>
    public HashSet<(CheckoutFile File, string Kind)> ComparedKinds { get; init; } = [];

    /// <summary>Why rules or routes in a file were skipped, as a clause.</summary>
    public Dictionary<CheckoutFile, string> SkipReasons { get; init; } = [];

    public bool HasComparedNodes(CheckoutFile file) => ComparedFiles.Contains(file) || ComparedNodes.Any(compared => compared.File == file);

    public bool HasComparedKinds(CheckoutFile file) => ComparedKinds.Any(compared => compared.File == file);

    /// <summary>Returns a new report. A finding of both reports, such as a build error, is not repeated.</summary>
    public CheckoutReport Combine(CheckoutReport other) =>
        new()
        {
            ChangesRoutes = ChangesRoutes || other.ChangesRoutes,
            ChangesJobs = ChangesJobs || other.ChangesJobs,
            HasUnreadRules = HasUnreadRules || other.HasUnreadRules,
            HasUnlistedRules = HasUnlistedRules || other.HasUnlistedRules,
            AssumedEnvironments = [.. AssumedEnvironments, .. other.AssumedEnvironments],
            HasAlertingFiles = HasAlertingFiles || other.HasAlertingFiles,
            Findings = [.. Findings, .. other.Findings.Where(finding => !Findings.Contains(finding))],
            Notes = [.. Notes, .. other.Notes],
            ServerErrors = [.. ServerErrors, .. other.ServerErrors],
            MissingTools = [.. MissingTools, .. other.MissingTools],
            NotPreviewed = [.. NotPreviewed, .. other.NotPreviewed],
            Implausible = [.. Implausible, .. other.Implausible],
            IgnoredPaths = [.. IgnoredPaths, .. other.IgnoredPaths],
            ComparedNodes = [.. ComparedNodes, .. other.ComparedNodes],
            ComparedFiles = [.. ComparedFiles, .. other.ComparedFiles],
            ComparedKinds = [.. ComparedKinds, .. other.ComparedKinds],
            SkipReasons = SkipReasons.UnionBy(other.SkipReasons, skipped => skipped.Key).ToDictionary(),
        };
}
