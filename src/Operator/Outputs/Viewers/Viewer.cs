using System.IO.Enumeration;

namespace GitOpsOperator.Operator.Outputs.Viewers;

/// <summary>Decides what a user or client of the web UI may see.</summary>
/// <param name="TokenFile">
/// The file of valid tokens, one per line. Multiple tokens allow rotation. The file is read on every request.
/// </param>
/// <param name="Repositories">
/// The names of the repositories whose clusters, pull requests and errors the viewer may see, or null for all repositories.
/// </param>
/// <param name="Namespaces">The patterns of the namespaces whose clusters the viewer may see, or null for all namespaces.</param>
internal sealed record Viewer(string TokenFile, ImmutableArray<string>? Repositories, ImmutableArray<string>? Namespaces = null)
{
    private const string HiddenError =
        "this token is limited to namespaces, so it cannot read the error. Contact the operator's administrator";

    /// <summary>The viewer of every accepted request if no viewers are configured.</summary>
    public static Viewer Unrestricted { get; } = new("", null);

    public bool CanViewAll => Repositories is null && Namespaces is null;

    public bool CanView(string repository) => Repositories is null || Repositories.Value.Contains(repository);

    public bool CanView(string repository, ClusterKey cluster) => CanView(repository) && CanViewNamespace(cluster.Namespace);

    public bool CanViewNamespace(string name) =>
        Namespaces?.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false)) ?? true;

    /// <summary>A pull request can change any namespace.</summary>
    public bool CanViewPulls(string repository) => CanView(repository) && Namespaces is null;

    /// <summary>The waves and the policy of a repository can name any namespace.</summary>
    public bool CanViewSettings(string repository) =>
        CanView(repository) && (Namespaces is null || Repositories is not null || repository == AppliedSource.Name);

    /// <summary>An error of a whole repository can quote any manifest. The viewer still learns that there is an error.</summary>
    public string? Redact(string? error) => error is null || Namespaces is null ? error : HiddenError;

    /// <summary>Returns the repositories that concern the viewer, without their details about other namespaces.</summary>
    public IEnumerable<RepositorySnapshot> ListRepositories(OperatorState state)
    {
        var repositories = state.Repositories.All.Where(repository => CanView(repository.Name));
        return Namespaces is null ? repositories : repositories.Select(HideOtherNamespaces).Where(ConcernsViewer);

        bool ConcernsViewer(RepositorySnapshot repository) =>
            CanViewSettings(repository.Name)
            || !repository.Report.Findings.IsEmpty
            || state.Clusters.TakeSnapshot(repository.Name).Any(entry => CanViewNamespace(entry.Cluster.Namespace));
    }

    private RepositorySnapshot HideOtherNamespaces(RepositorySnapshot repository)
    {
        var report = repository.Report;
        var findings = report.Findings.Where(finding =>
            finding.Members.Append(finding).All(member => member.Subject is { } subject && CanViewNamespace(subject.Namespace))
        );
        return repository with { Report = report with { Error = Redact(report.Error), Findings = [.. findings], Rollout = null } };
    }
}
