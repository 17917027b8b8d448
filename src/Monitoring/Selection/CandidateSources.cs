using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Monitoring.Selection;

/// <summary>
/// Collects the resources that a server may select from its Git repository and from the Kubernetes cluster. If a resource exists in Git,
/// its copy in the cluster is ignored, even if the manifest or file in Git is invalid.
/// </summary>
/// <param name="cluster">The resources in the cluster, or null if no cluster is available.</param>
public sealed class CandidateSources(ClusterManifest server, ISelectableObjects? cluster)
{
    private const string UnreadableError = "the manifest is invalid or unreadable. See the validation errors";

    private readonly SelectableObjects _live = cluster?.Current.FilterByPolicy(server) ?? SelectableObjects.None;

    /// <summary>The valid manifests in Git, and the previous versions of invalid manifests that are still in memory.</summary>
    public required IReadOnlyList<ClusterManifest> GitManifests { get; init; }

    public required IReadOnlyList<ClusterKey> InvalidKeys { get; init; }

    public required UnreadFiles Unread { get; init; }

    /// <summary>Lists the resources of the last known good configuration, each with its <see cref="Candidate.Path"/>.</summary>
    public required Func<IReadOnlyDictionary<ClusterKey, string?>> ListLoaded { get; init; }

    /// <summary>Returns the kind of a resource, or null if the server cannot select that kind.</summary>
    public required Func<ClusterKey, string?> FindKind { get; init; }

    /// <summary>False if the manifest selects resources only from Git.</summary>
    public bool IncludesCluster { get; init; } = true;

    public bool KnowsNamespaces => cluster is not { KnowsNamespaces: false };

    public IEnumerable<Finding> ClusterFindings => _live.Findings;

    /// <summary>Returns the labels of a namespace, or null if the operator cannot read namespaces.</summary>
    public IReadOnlyDictionary<string, string>? GetNamespaceLabels(string @namespace)
    {
        if (!KnowsNamespaces)
        {
            return null;
        }

        return _live.NamespaceLabels.GetValueOrDefault(@namespace) is { Count: > 0 } labels
            ? labels
            : NamespaceLabels.GetBuiltIn(@namespace);
    }

    public IEnumerable<Candidate> CollectCandidates()
    {
        var invalidKeys = InvalidKeys.ToHashSet();
        var unreadable = ListUnreadable(invalidKeys).ToList();
        var gitCandidates = GitManifests.Select(manifest =>
            CreateCandidate(manifest, $"{manifest.Location.Path}:{manifest.Location.Line}", manifest.Location.Path) with
            {
                Error = invalidKeys.Contains(manifest.Key) ? UnreadableError : null,
            }
        );

        // The first candidate with a key wins. A loaded resource whose file was not recorded may have come from the cluster.
        return gitCandidates
            .Concat(unreadable.Where(candidate => candidate.Path is not null))
            .Concat(ListInCluster().Where(candidate => !invalidKeys.Contains(candidate.Key)))
            .Concat(unreadable.Where(candidate => candidate.Path is null))
            .DistinctBy(candidate => candidate.Key)
            .OrderBy(candidate => candidate.Key);
    }

    internal static string DescribeFinding(Finding finding) =>
        finding.Field.Length == 0 ? finding.Message : $"{finding.Field}: {finding.Message}";

    private IEnumerable<Candidate> ListUnreadable(HashSet<ClusterKey> invalidKeys)
    {
        if (invalidKeys.Count == 0 && Unread.IsEmpty)
        {
            return [];
        }

        var loadedResources = ListLoaded();
        var files = loadedResources.Values.OfType<string>().ToHashSet();
        return from resource in loadedResources
            where FindKind(resource.Key) is not null
            where invalidKeys.Contains(resource.Key) || Unread.MayContain(resource.Value, files)
            let location = string.IsNullOrEmpty(resource.Value) ? "in Git" : resource.Value
            select new Candidate(FindKind(resource.Key)!, resource.Key, location, resource.Value) { Error = UnreadableError };
    }

    private IEnumerable<Candidate> ListInCluster()
    {
        if (!IncludesCluster || cluster is not { WatchesObjects: true })
        {
            return [];
        }

        var valid = _live
            .Objects.Where(item => FindKind(item.Key) is not null)
            .Select(item => CreateCandidate(item, SelectableObjects.LocationText, ""));
        var invalid =
            from finding in _live.Findings
            where finding is { Severity: FindingSeverity.Error, Subject: { } key } && FindKind(key) is not null
            group DescribeFinding(finding) by finding.Subject!.Value into errors
            select new Candidate(FindKind(errors.Key)!, errors.Key, SelectableObjects.LocationText, "")
            {
                Labels = _live.LabelsOfInvalid.GetValueOrDefault(errors.Key) ?? new Dictionary<string, string>(),
                Error = errors.First() + (errors.Count() > 1 ? $" (and {errors.Count() - 1} more)" : ""),
            };
        return valid.Concat(invalid);
    }

    private Candidate CreateCandidate(ClusterManifest manifest, string location, string path) =>
        new(FindKind(manifest.Key)!, manifest.Key, location, path) { Manifest = manifest, Labels = manifest.Labels };
}
