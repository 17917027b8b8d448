namespace GitOpsOperator.Specs.Checkouts;

/// <summary>What a reader has found and compared in a change. Each reader returns its own report, and its caller adds them up.</summary>
public sealed record CheckoutReport
{
    public static readonly CheckoutReport Empty = new();

    /// <summary>True if any routing configuration differs, even if its effect is unknown.</summary>
    public bool ChangesRoutes { get; init; }

    /// <summary>True if changed scrape jobs or server settings were followed to the alerts.</summary>
    public bool ChangesJobs { get; init; }

    /// <summary>True if a job or a static target is deleted. An alert that keeps other targets is unharmed, but loses data.</summary>
    public bool RemovesTargets { get; init; }

    /// <summary>True if a rule that cannot be replayed, or one of its variables, has changed.</summary>
    public bool HasUnreadRules { get; init; }

    /// <summary>True if the change can affect alerts that the server does not list.</summary>
    public bool HasUnlistedRules { get; init; }

    /// <summary>The environments whose own changes were applied to the server, although it may belong to another one.</summary>
    public ImmutableList<DeploymentEnvironment> AssumedEnvironments { get; init; } = [];

    /// <summary>False if neither version has anything to do with alerting, which suggests a wrong path.</summary>
    public bool HasAlertingFiles { get; init; }

    public ImmutableList<Finding> Findings { get; init; } = [];

    public bool HasErrors => Findings.Exists(finding => finding.Severity == FindingSeverity.Error);

    /// <summary>The remarks that apply to the whole preview, as sentences without periods.</summary>
    public ImmutableList<string> Notes { get; init; } = [];

    /// <summary>The reasons why a server cannot be queried.</summary>
    public ImmutableList<string> ServerErrors { get; init; } = [];

    /// <summary>The notes about programs that a changed file needs for its validation, but that are not installed.</summary>
    public ImmutableList<string> MissingTools { get; init; } = [];

    public ImmutableList<SkippedChange> NotPreviewed { get; init; } = [];

    /// <summary>The changed files that the user does not want reported.</summary>
    public ImmutableHashSet<string> IgnoredPaths { get; init; } = [];

    /// <summary>The compared values, so that no other change goes unnoticed.</summary>
    public ImmutableHashSet<YamlNode> ComparedNodes { get; private init; } = [];

    /// <summary>The compared files that are not YAML.</summary>
    public ImmutableHashSet<CheckoutFile> ComparedFiles { get; init; } = [];

    /// <summary>The kinds of the compared manifests that each file defines or patches.</summary>
    public ImmutableHashSet<(CheckoutFile File, string Kind)> ComparedKinds { get; init; } = [];

    /// <summary>Why rules or routes in a file were skipped, as a clause.</summary>
    public ImmutableDictionary<CheckoutFile, string> SkipReasons { get; init; } = [];

    private ImmutableHashSet<CheckoutFile> PartlyComparedFiles { get; init; } = [];

    public bool HasComparedNodes(CheckoutFile file) => ComparedFiles.Contains(file) || PartlyComparedFiles.Contains(file);

    public bool HasComparedKinds(CheckoutFile file) => ComparedKinds.Any(compared => compared.File == file);

    public static CheckoutReport Skip(string path, string reason) => new() { NotPreviewed = [new(path, reason)] };

    /// <param name="file">The outer file, if the nodes are in an embedded one.</param>
    public static CheckoutReport Compare(CheckoutFile file, params IEnumerable<YamlNode?> nodes) =>
        nodes.OfType<YamlNode>().ToList() is [_, ..] values ? new() { ComparedNodes = [.. values], PartlyComparedFiles = [file] } : Empty;

    /// <summary>An item of several reports, such as a build error, is not repeated.</summary>
    public static CheckoutReport Sum(params IEnumerable<CheckoutReport> reports)
    {
        var all = reports.ToList();
        IEnumerable<T> Join<T>(Func<CheckoutReport, IEnumerable<T>> select) => all.SelectMany(select).Distinct();
        return new()
        {
            ChangesRoutes = all.Exists(report => report.ChangesRoutes),
            ChangesJobs = all.Exists(report => report.ChangesJobs),
            RemovesTargets = all.Exists(report => report.RemovesTargets),
            HasUnreadRules = all.Exists(report => report.HasUnreadRules),
            HasUnlistedRules = all.Exists(report => report.HasUnlistedRules),
            HasAlertingFiles = all.Exists(report => report.HasAlertingFiles),
            AssumedEnvironments = [.. Join(report => report.AssumedEnvironments)],
            Findings = [.. Join(report => report.Findings)],
            Notes = [.. Join(report => report.Notes)],
            ServerErrors = [.. Join(report => report.ServerErrors)],
            MissingTools = [.. Join(report => report.MissingTools)],
            NotPreviewed = [.. Join(report => report.NotPreviewed)],
            IgnoredPaths = [.. Join(report => report.IgnoredPaths)],
            ComparedNodes = [.. Join(report => report.ComparedNodes)],
            ComparedFiles = [.. Join(report => report.ComparedFiles)],
            PartlyComparedFiles = [.. Join(report => report.PartlyComparedFiles)],
            ComparedKinds = [.. Join(report => report.ComparedKinds)],
            SkipReasons = Join(report => report.SkipReasons).DistinctBy(skipped => skipped.Key).ToImmutableDictionary(),
        };
    }
}

/// <param name="Reason">A sentence without a period. It must not quote a value, which could be a credential.</param>
/// <param name="NeedsReview">False if nothing about the change mentions monitoring, so that it causes no comment.</param>
public sealed record SkippedChange(string Path, string Reason, bool NeedsReview = true);
