using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Specs.Checkouts;

/// <summary>The objects and files of a path before and after a change. Each reader returns a <see cref="CheckoutReport"/>.</summary>
/// <param name="GitChanges">The paths that Git reports as changed, in the whole repository.</param>
public sealed record RenderedChange(CheckoutVersion Before, CheckoutVersion After, IReadOnlySet<string> GitChanges)
{
    public IEnumerable<CheckoutVersion> Versions => [Before, After];

    public IReadOnlyList<ReleaseChange> Releases { get; init; } = [];

    /// <summary>The checkout's remotes, in the form <c>HOST/OWNER/NAME</c>.</summary>
    public IReadOnlyList<string> RemoteIdentities { get; init; } = [];

    /// <summary>An unmodified file also counts if only one version includes it.</summary>
    public IEnumerable<string> ChangedPaths => Before.Files.Keys.Union(After.Files.Keys).Where(IsChanged);

    public bool IsChanged(string path) => GitChanges.Contains(path) || Before.Files.ContainsKey(path) != After.Files.ContainsKey(path);

    public bool Keeps(string path) => Before.Files.ContainsKey(path) && After.Files.ContainsKey(path);

    /// <summary>Returns true if a rule or a manifest with this location comes from the output of a release.</summary>
    public bool IsRendered(SourceLocation? location) => Releases.Any(release => release.Location == location);

    /// <summary>Returns the findings of a changed file, at the location where the user can correct them.</summary>
    public IEnumerable<Finding> SelectFindingsIfChanged(CheckoutFile file, IEnumerable<Finding> findings) =>
        findings.Where(_ => file.Origin?.IsChanged ?? IsChanged(file.Path)).Select(finding => file.Origin?.Relocate(finding) ?? finding);

    public IEnumerable<CheckoutFile> ListVersions(string path) =>
        Versions.Select(version => version.Files.GetValueOrDefault(path)).OfType<CheckoutFile>();

    public IEnumerable<FileOutcome> ListOutcomes(CheckoutReport report, bool isOffline) =>
        ChangedPaths
            .Union(GitChanges)
            .Union(report.IgnoredPaths)
            .Union(report.NotPreviewed.Select(entry => entry.Path))
            .Order(StringComparer.Ordinal)
            .Select(path => DecideOutcome(path, report, isOffline));

    private bool IsConsumed(string path) => Releases.Any(release => release.IsRendered() && release.Reads(path));

    private FileOutcome DecideOutcome(string path, CheckoutReport report, bool isOffline)
    {
        if (report.Findings.Find(finding => finding.Severity == FindingSeverity.Error && finding.Location.Path == path) is { } error)
        {
            return new(path, "invalid", error.Message);
        }

        var skipReasons = report.NotPreviewed.Where(file => file.Path == path).Select(file => file.Reason).ToList();
        if (skipReasons.Count > 0)
        {
            return new(path, "notPreviewed", string.Join("; ", skipReasons));
        }

        var wasCompared =
            IsConsumed(path) || ListVersions(path).Any(file => report.HasComparedNodes(file) || report.HasComparedKinds(file));
        if (!wasCompared)
        {
            var reason = ListVersions(path).Any() ? null : "the file was not opened, because the previewed path does not use it";
            return new(path, report.IgnoredPaths.Contains(path) ? "ignored" : "unrelated", reason);
        }

        var wasOnlyValidated = isOffline || report.HasErrors;
        return wasOnlyValidated ? new(path, "notPreviewed", "the file was only validated") : new(path, "replayed", Reason: null);
    }
}

/// <param name="Outcome">The value in the JSON output.</param>
public sealed record FileOutcome(string Path, string Outcome, string? Reason);
