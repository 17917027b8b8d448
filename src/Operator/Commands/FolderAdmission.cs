using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Commands;

/// <summary>
/// What the operator would have against a commit of a working folder before any cluster follows it: a cluster that belongs to another
/// repository, and more changes than one commit may have.
/// </summary>
/// <param name="scopes">Of all repositories that are followed.</param>
/// <param name="domains">The live clusters, by the name of their domain.</param>
internal sealed class FolderAdmission(RepositoryScopes scopes, BulkChangeLimit limit, IReadOnlyDictionary<string, IClusterDomain> domains)
{
    private readonly Dictionary<ClusterKey, ClusterOrigin> _running = domains
        .Values.SelectMany(domain => domain.ManagedClusters)
        .ToDictionary();

    /// <summary>Returns an error for each document whose cluster belongs to another repository.</summary>
    /// <param name="known">What the running operator says of clusters. Any repository may have one that it calls orphaned.</param>
    public ImmutableArray<Finding> FindOfOthers(FolderDocuments folder, IEnumerable<WrittenReport> known)
    {
        var orphans = known.Where(cluster => cluster.Phase == nameof(ClusterPhase.Orphaned)).Select(cluster => cluster.Cluster).ToHashSet();
        var owners = new ClusterOwners(
            scopes,
            ImmutableDictionary<ClusterKey, string>.Empty,
            _running.Where(cluster => !orphans.Contains(cluster.Key.ToString())).ToDictionary(),
            new()
        );
        return
        [
            .. from entry in folder.Documents
            let repository = FindRepository(folder, entry.Document)
            let why = repository is null ? null : owners.WhyNot(entry.Cluster, repository.Name)
            where why is not null
            select RepositoryRules.OfAnother(entry.Document, why),
        ];
    }

    /// <summary>Returns an error for each entry of the configuration that would hold the commit back as a bulk change.</summary>
    /// <param name="path">Of the folder, for the error to name.</param>
    public IEnumerable<Finding> FindTooMany(FolderDocuments folder, string path) =>
        from repository in folder.Place?.Repositories ?? []
        let refusal = CheckLimit(folder, repository, IsChange)
        where refusal is not null
        select new Finding(FindingSeverity.Error, new(path, 1, 1), "", $"{refusal}", BulkChangeLimit.Rule.Id);

    /// <summary>Returns what could not be checked and may matter, with the reason. Null if there is nothing.</summary>
    public string? WhyNotChecked(FolderDocuments folder, string path)
    {
        if (folder.Place is not { } place)
        {
            return folder.Documents.Any(entry => _running.ContainsKey(entry.Cluster))
                ? $"{path} is in no clone of a repository that is known to be followed. Not checked: the limit for bulk changes, "
                    + "documents that are missing, and whether a cluster belongs to another repository"
                : null;
        }

        return place.Repositories.Any(repository => CheckLimit(folder, repository, MayBeChange) != CheckLimit(folder, repository, IsChange))
            ? "Not counted for the limit for bulk changes: clusters of which only rules, monitors or receivers change. "
                + "plan --revision counts them"
            : null;
    }

    private BulkRefusal? CheckLimit(FolderDocuments folder, RepositoryConfiguration repository, Predicate<ClusterDocument> isChange)
    {
        var own = folder
            .Documents.Select(entry => entry.Document)
            .Where(document => FindRepository(folder, document) == repository)
            .ToList();

        // Waves see to it that not all follow a slip.
        var changed = repository.InWaves.IsEmpty ? own.FindAll(document => !document.IsSwitchedOff && isChange(document)) : [];
        var gone = folder.Gone.Where(cluster =>
            _running.TryGetValue(cluster, out var origin) && scopes.Find(origin, cluster)?.Name == repository.Name
        );
        return limit.Check(changed, [.. gone], [.. own.SelectMany(document => document.Approvals)]);
    }

    /// <summary>A live cluster tells what its own document said, and not what its parts did.</summary>
    private bool MayBeChange(ClusterDocument document) =>
        IsChange(document) || (_running.ContainsKey(document.Key) && document.PartFiles.Any());

    private bool IsChange(ClusterDocument document) => domains[document.Key.Domain].IsChange(document);

    private static RepositoryConfiguration? FindRepository(FolderDocuments folder, ClusterDocument document) =>
        folder.Place?.FindRepository(document.Location.Path);
}
