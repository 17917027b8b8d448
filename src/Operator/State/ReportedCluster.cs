using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.State;

/// <summary>A cluster as people are told of it, with what is wrong with its document.</summary>
/// <param name="Repository">Name of the one that defines it, or has made it.</param>
/// <param name="Links">Where people find that repository; null where that is not known.</param>
public sealed record ReportedCluster(string Repository, ForgeLinks? Links, ClusterReport Report)
{
    /// <summary>Every cluster that anything is known of, also where that is only that its document is broken; in no order.</summary>
    internal static ImmutableArray<ReportedCluster> All(OperatorState state)
    {
        var all = ImmutableArray.CreateBuilder<ReportedCluster>();
        foreach (var repository in state.Repositories.All)
        {
            var findings = repository
                .Report.Findings.Where(finding => finding.Subject is not null)
                .ToLookup(finding => finding.Subject!.Value);
            all.AddRange(
                state
                    .Clusters.ListByRepository(repository.Name)
                    .Select(report => new ReportedCluster(repository.Name, repository.Links, report))
            );
            var notLookedAt = state.Clusters.NotLookedAt(repository.Name);
            all.AddRange(
                notLookedAt.Select(cluster => new ReportedCluster(
                    repository.Name,
                    repository.Links,
                    ClusterReport.Unseen(cluster, repository.Report.Revision) with
                    {
                        Phase = ClusterPhase.Progressing,
                    }
                ))
            );
            all.AddRange(
                findings
                    .Where(found => state.Clusters.Find(found.Key) is null && state.Clusters.RepositoryOf(found.Key) is null)
                    .Where(found => found.Any(finding => finding.Severity == FindingSeverity.Error) && !IsPart(found.Key))
                    .Select(found => new ReportedCluster(repository.Name, repository.Links, NeverAccepted(found.Key, [.. found])))
            );
        }

        return all.ToImmutable();
    }

    /// <summary>Null where nothing is known of it. Of two repositories that know it, the one that defines it counts.</summary>
    internal static ReportedCluster? Find(OperatorState state, ClusterKey cluster)
    {
        var owner = state.Clusters.Find(cluster)?.Repository;
        return All(state).FirstOrDefault(known => known.Report.Cluster == cluster && (owner is null || known.Repository == owner));
    }

    /// <summary>A monitor or a rule is no cluster: whatever is wrong with it is told of the clusters that select it.</summary>
    private static bool IsPart(ClusterKey key) => Modules.AllKinds.Any(kind => !kind.DefinesCluster && kind.Domain == key.Domain);

    /// <summary>Nothing of the cluster was ever made or looked at.</summary>
    private static ClusterReport NeverAccepted(ClusterKey cluster, ImmutableArray<Finding> findings)
    {
        var first = findings.First(finding => finding.Severity == FindingSeverity.Error);
        return new()
        {
            Cluster = cluster,
            Path = first.Location.Path,
            Desired = "not known: its document is not accepted",
            Phase = ClusterPhase.Refused,
            Summary = "never looked at",
            Blocker = new(
                new(first.Rule),
                first.Field.Length == 0 ? first.Message : $"{first.Field}: {first.Message}",
                $"Correct {first.Location} in git"
            ),
            Findings = [.. findings.Select(finding => finding.ToString())],
        };
    }
}
