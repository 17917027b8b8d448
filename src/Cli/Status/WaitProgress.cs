using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Cli.Running;

/// <summary>Describes how far a cluster has progressed in applying a commit.</summary>
/// <param name="IsFinal">True if waiting longer cannot change the result.</param>
/// <param name="Verdict">The verdict if the command stops waiting now.</param>
/// <param name="Remediation">The action that the user can take, or null if no action is needed.</param>
internal sealed record WaitProgress(bool IsFinal, Verdict Verdict, string Text, string? Remediation = null)
{
    /// <summary>The error of each monitor, rule or other selected resource that the cluster skipped.</summary>
    public ImmutableArray<string> SkippedErrors { get; init; } = [];

    public static WaitProgress CreatePolling(ClusterKey cluster) =>
        CreateWaiting(cluster, "the operator is still polling its repositories");

    /// <summary>
    /// Returns true if the status proves that the cluster exists or does not exist. The cluster exists if the status lists it. An unlisted
    /// cluster is known not to exist only after the operator has read every repository successfully.
    /// </summary>
    public static bool IsExistenceKnown(OperatorStatusDto status, ClusterKey cluster)
    {
        var areAllRead =
            status.Repositories is { Count: > 0 } repositories
            && repositories.TrueForAll(repository => repository is { Polled: not null, Error: null });
        return areAllRead || (status.Clusters ?? []).Exists(entry => entry.Cluster == cluster.ToString());
    }

    /// <summary>
    /// Returns true if the operator has already applied a descendant of the given commit. If the result is true, the caller should request
    /// another Git poll, because the branch may have been reset to the given commit.
    /// </summary>
    public static bool IsPastRevision(OperatorStatusDto status, string revision) =>
        (status.Repositories ?? []).Exists(repository =>
            repository.HasRevision == true && repository.Revision?.StartsWith(revision, StringComparison.OrdinalIgnoreCase) == false
        );

    /// <param name="revision">The commit to wait for, or null for the commit that the operator currently tracks.</param>
    public static WaitProgress FromStatus(OperatorStatusDto status, ClusterKey cluster, string? revision)
    {
        var clusterStatus = (status.Clusters ?? []).FirstOrDefault(entry => entry.Cluster == cluster.ToString());
        if (revision is not null && FindLaggingRepositories(status.Repositories ?? [], clusterStatus) is { Count: > 0 } laggingRepositories)
        {
            var error = laggingRepositories.Select(repository => repository.Error).FirstOrDefault(error => error is not null);
            return CreateWaiting(cluster, $"the operator has not read commit {revision} yet{(error is null ? "" : $": {error}")}");
        }

        // If a force push reset the branch to the requested commit, the operator rejects the rewritten history. The requested commit is
        // still an ancestor of the applied commit, so the check above misses this case.
        var failedRepository = FindFailedRepository(status.Repositories ?? [], clusterStatus);
        if (failedRepository is not null && (revision is null || failedRepository.IsRewritten))
        {
            return CreateWaiting(cluster, $"cannot read repository {failedRepository.Name}: {failedRepository.Error}");
        }

        if (clusterStatus is null && revision is not null && IsExistenceKnown(status, cluster))
        {
            return new(IsFinal: true, Verdict.Unknown, $"{cluster}: no manifest in commit {revision} defines this cluster");
        }

        return clusterStatus?.ToReport() is { } report && clusterStatus.Pending != true
            ? FromReport(report)
            : CreateWaiting(cluster, "not reconciled yet");
    }

    private static WaitProgress CreateWaiting(ClusterKey cluster, string reason) =>
        new(IsFinal: false, Verdict.Waiting, $"{cluster}: {reason}");

    /// <summary>
    /// Returns the repositories that have not applied the requested commit yet. Normally, only the cluster's own repository is checked. If
    /// the cluster's repository is unknown, the method finds the Git URLs that are known to have the commit. It then checks every
    /// configured repository with one of those URLs.
    /// </summary>
    private static List<RepositoryStatusDto> FindLaggingRepositories(List<RepositoryStatusDto> repositories, ClusterReportDto? cluster)
    {
        if (cluster?.Repository is { } name)
        {
            return repositories.FindAll(repository => repository.Name == name && repository.HasRevision != true);
        }

        var urls = repositories.Where(repository => repository.HasRevision == true).Select(GetIdentity).ToHashSet();
        var candidates = repositories.Where(repository => urls.Count == 0 || urls.Contains(GetIdentity(repository)));
        return [.. candidates.Where(repository => repository.HasRevision != true)];
    }

    private static RepositoryStatusDto? FindFailedRepository(List<RepositoryStatusDto> repositories, ClusterReportDto? cluster) =>
        repositories.Find(repository => repository.Name == cluster?.Repository && repository.Error is not null);

    private static string GetIdentity(RepositoryStatusDto repository) => RepositoryUrl.GetIdentity(repository.Url ?? "");

    private static WaitProgress FromReport(ClusterReport report)
    {
        var activity = report.Activity;
        var text = $"{report.Cluster}: {report.PhaseText}: {(activity.Length > 0 ? activity : report.Summary)}";
        if (report is { Phase: ClusterPhase.Converged, Skipped.IsEmpty: false })
        {
            var skippedText = $"{report.Cluster}: {ClusterReport.DescribeSkipped(report.Skipped.Length)}, {report.Summary}";
            return new(IsFinal: true, Verdict.Blocked, skippedText, "Correct each listed resource at the location shown")
            {
                SkippedErrors = [.. report.Skipped.Select(resource => resource.Message)],
            };
        }

        var verdict = Verdicts.FromFinalReport(report);
        if (verdict == Verdict.Done)
        {
            return new(IsFinal: true, verdict, text + DescribeDegradation(report));
        }

        // If the newest manifest was rejected, waiting cannot help, even if the cluster is still applying an older manifest.
        var rejection = Verdicts.FindRejection(report);
        var isTransient = report.Phase is ClusterPhase.Progressing or ClusterPhase.Blocked && !Verdicts.NeedsCommit(report.Blocker);
        var remediation = isTransient || report.IsAtRest ? rejection : null;
        return new(IsFinal: !isTransient || rejection is not null, verdict, text, remediation ?? report.Blocker?.Remediation);
    }

    private static string DescribeDegradation(ClusterReport report) =>
        report.Conditions.FirstOrDefault(condition => condition is { Type: "Degraded", Status: true }) is { Message: var error }
            ? $"; {error}"
            : "";
}
