using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Cli.Status;

/// <summary>Describes how far a cluster has progressed in applying a commit.</summary>
/// <param name="IsFinal">True if waiting longer cannot change the result.</param>
/// <param name="Verdict">The verdict if the command stops waiting now.</param>
/// <param name="Remediation">The action that the user can take, or null if no action is needed.</param>
internal sealed record WaitProgress(bool IsFinal, Verdict Verdict, string Text, string? Remediation = null)
{
    /// <summary>The error of each monitor, rule or other selected resource that the cluster skipped.</summary>
    public ImmutableArray<string> SkippedErrors { get; init; } = [];

    public static WaitProgress CreatePolling(ClusterKey cluster) => CreateWaiting(cluster, "the operator is still polling its sources");

    /// <summary>
    /// Returns true if the status proves that the cluster exists or does not exist. The cluster exists if the status lists it. An unlisted
    /// cluster is known not to exist only after the operator has read every repository successfully.
    /// </summary>
    public static bool IsExistenceKnown(OperatorStatusDto status, ClusterKey cluster)
    {
        var areAllRepositoriesRead =
            status.Repositories is { Count: > 0 } repositories
            && repositories.TrueForAll(repository => repository is { Polled: not null, Error: null });
        return areAllRepositoriesRead || (status.Clusters ?? []).Exists(report => report.Cluster == cluster.ToString());
    }

    /// <summary>
    /// Returns true if the operator has already applied a descendant of the given commit. If the result is true, the caller should request
    /// another Git poll, because the branch may have been reset to the given commit.
    /// </summary>
    public static bool IsPastRevision(OperatorStatusDto status, string revision) =>
        (status.Repositories ?? []).Exists(repository => IsAtDescendantOf(repository, revision));

    private static bool IsAtDescendantOf(RepositoryStatusDto repository, string revision) =>
        repository is { HasRevision: true, Revision: { } currentRevision }
        && !currentRevision.StartsWith(revision, StringComparison.OrdinalIgnoreCase);

    /// <param name="revision">The commit to wait for, or null for the commit that the operator currently tracks.</param>
    public static WaitProgress FromStatus(OperatorStatusDto status, ClusterKey cluster, string? revision)
    {
        var clusterStatus = (status.Clusters ?? []).FirstOrDefault(candidate => candidate.Cluster == cluster.ToString());
        if (revision is not null && clusterStatus?.IsApplied() == true)
        {
            // The cluster may be about to move to Git.
            const string Reason = "an applied object has no commit. Omit --revision";
            return status.Repositories?.Exists(repository => repository.Name != AppliedSource.Name) == true
                ? CreateWaiting(cluster, $"{Reason}, or move the cluster with the annotation {AppliedSource.Annotation}=Git")
                : new(IsFinal: true, Verdict.Unknown, $"{cluster}: {Reason}");
        }

        if (FindRepositoryWaitReason(status.Repositories ?? [], clusterStatus, revision) is { } waitReason)
        {
            return CreateWaiting(cluster, waitReason);
        }

        if (clusterStatus is null && revision is not null && IsExistenceKnown(status, cluster))
        {
            return new(IsFinal: true, Verdict.Unknown, $"{cluster}: no manifest in commit {revision} defines this cluster");
        }

        var report = clusterStatus?.ToReport();
        var isPending = clusterStatus is { Pending: true };
        return report is null || isPending ? CreateWaiting(cluster, "not reconciled yet") : FromReport(report);
    }

    private static string? FindRepositoryWaitReason(List<RepositoryStatusDto> repositories, ClusterReportDto? cluster, string? revision)
    {
        var laggingRepositories = revision is null ? [] : FindLaggingRepositories(repositories, cluster);
        if (laggingRepositories.Count > 0)
        {
            var firstError = laggingRepositories.Select(repository => repository.Error).FirstOrDefault(error => error is not null);
            var errorSuffix = firstError is null ? "" : $": {firstError}";
            return $"the operator has not read commit {revision} yet{errorSuffix}";
        }

        var failedRepository = FindFailedRepository(repositories, cluster);
        if (failedRepository is null)
        {
            return null;
        }

        // If a force push reset the branch to the requested commit, the operator rejects the rewritten history. The requested commit is
        // still an ancestor of the applied commit, so the check above misses this case.
        var affectsAwaitedCommit = revision is null || failedRepository.IsRewritten;
        return affectsAwaitedCommit ? $"cannot read {SourceText.Describe(failedRepository.Name)}: {failedRepository.Error}" : null;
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
        static bool HasRevision(RepositoryStatusDto repository) => repository.HasRevision is true;

        if (cluster?.Repository is { } repositoryName)
        {
            return repositories.FindAll(repository => repository.Name == repositoryName && !HasRevision(repository));
        }

        var urlsWithRevision = repositories.Where(HasRevision).Select(GetUrlIdentity).ToHashSet();
        var repositoriesWithoutRevision = repositories.FindAll(repository =>
            !HasRevision(repository) && repository.Name != AppliedSource.Name
        );
        return urlsWithRevision.Count == 0
            ? repositoriesWithoutRevision
            : repositoriesWithoutRevision.FindAll(repository => urlsWithRevision.Contains(GetUrlIdentity(repository)));
    }

    private static RepositoryStatusDto? FindFailedRepository(List<RepositoryStatusDto> repositories, ClusterReportDto? cluster) =>
        repositories.Find(repository => repository.Name == cluster?.Repository && repository.Error is not null);

    private static string GetUrlIdentity(RepositoryStatusDto repository) => RepositoryUrl.GetIdentity(repository.Url ?? "");

    private static WaitProgress FromReport(ClusterReport report)
    {
        var detail = report.Activity.Length > 0 ? report.Activity : report.Summary;
        var text = $"{report.Cluster}: {report.PhaseText}: {detail}";
        if (report is { Phase: ClusterPhase.Converged, Skipped.IsEmpty: false })
        {
            var skippedText = $"{report.Cluster}: {ClusterReport.DescribeSkippedResources(report.Skipped.Length)}, {report.Summary}";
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
        var rejection = Verdicts.FindRejectionReason(report);
        var isUnfinished = report.Phase is ClusterPhase.Progressing or ClusterPhase.Blocked;
        var canFinishWithoutCommit = isUnfinished && !Verdicts.NeedsCommit(report.Blocker);
        if (rejection is null)
        {
            return new(IsFinal: !canFinishWithoutCommit, verdict, text, report.Blocker?.Remediation);
        }

        var isRejectionOnlyObstacle = canFinishWithoutCommit || report.IsAtRest;
        var remediation = isRejectionOnlyObstacle ? rejection : report.Blocker?.Remediation;
        return new(IsFinal: true, verdict, text, remediation);
    }

    private static string DescribeDegradation(ClusterReport report) =>
        report.Conditions.FirstOrDefault(condition => condition is { Type: "Degraded", Status: true }) is { Message: var error }
            ? $"; {error}"
            : "";
}
