using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Outputs.Reports;
using GitOpsOperator.Reconcile.Commands;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Operator.Commands.Running;

/// <summary>How far a cluster is on its way to a commit.</summary>
/// <param name="IsFinal">Waiting longer changes nothing.</param>
/// <param name="Code">With which a command ends that waits no longer.</param>
/// <param name="Remediation">What somebody can do; null where nobody has to.</param>
internal sealed record WaitProgress(bool IsFinal, ExitCode Code, string Text, string? Remediation = null)
{
    /// <summary>Blockers that stay until a person commits something, beside those that need an approval.</summary>
    private static readonly BlockerRule[] EndedByCommit = [ReconcileBlockers.DocumentUnusable, AdmissionBlockers.TooManyChanged];

    /// <summary>The parts that the cluster goes on without, each with its fault.</summary>
    public ImmutableArray<string> LeftOut { get; init; } = [];

    /// <summary>Before the operator has said anything.</summary>
    public static WaitProgress Unanswered { get; } = new(false, ExitCode.Progressing, "the operator does not answer yet");

    /// <summary>While the operator reads what was pushed last.</summary>
    public static WaitProgress Polling(ClusterKey cluster) =>
        new(false, ExitCode.Progressing, $"{cluster}: the operator is still polling its repositories");

    /// <summary>Whether it is known if there is such a cluster: it is there, or every repository was read.</summary>
    public static bool IsCertain(OperatorStatusDto status, ClusterKey cluster) =>
        IsKnown(status, cluster)
        || (status.Repositories ?? []) is { Count: > 0 } repositories
            && repositories.TrueForAll(repository => repository is { Polled: not null, Error: null });

    public static bool IsKnown(OperatorStatusDto status, ClusterKey cluster) =>
        (status.Clusters ?? []).Exists(one => one.Cluster == cluster.ToString());

    /// <summary>Returns whether a later commit is followed. The branch may have been reset to this one since the last poll.</summary>
    public static bool IsPast(OperatorStatusDto status, string revision) =>
        (status.Repositories ?? []).Exists(repository =>
            repository.HasRevision == true && repository.Revision?.StartsWith(revision, StringComparison.OrdinalIgnoreCase) == false
        );

    /// <param name="revision">The commit; null for whatever is followed.</param>
    public static WaitProgress FromStatus(OperatorStatusDto status, ClusterKey cluster, string? revision)
    {
        var written = (status.Clusters ?? []).FirstOrDefault(one => one.Cluster == cluster.ToString());
        if (revision is not null && FindBehind(status.Repositories ?? [], written) is { Count: > 0 } behind)
        {
            var error = behind.Select(repository => repository.Error).FirstOrDefault(error => error is not null);
            return new(false, ExitCode.Progressing, $"{cluster}: {revision} is not followed yet{(error is null ? "" : $": {error}")}");
        }

        // A branch that was reset to the commit is refused, and the revision that stays in force contains the commit, too.
        if (FindUnread(status.Repositories ?? [], written) is { } unread && (revision is null || IsRewritten(unread)))
        {
            return new(false, ExitCode.Progressing, $"{cluster}: the repository {unread.Name} cannot be followed now: {unread.Error}");
        }

        if (written is null && revision is not null && IsCertain(status, cluster))
        {
            return new(true, ExitCode.Error, $"{cluster}: {revision} is followed, and no document of it defines the cluster");
        }

        if (written?.Read() is not { } report || written.Pending == true)
        {
            return new(false, ExitCode.Progressing, $"{cluster}: not looked at yet");
        }

        return FromReport(report);
    }

    /// <summary>
    /// Returns the repositories that have to follow the commit, and do not. That is the one that defines the cluster. Before one is known
    /// to, it may be any entry of the configuration for the repository that has the commit.
    /// </summary>
    private static List<RepositoryStatusDto> FindBehind(List<RepositoryStatusDto> repositories, ClusterReportDto? cluster)
    {
        if (cluster?.Repository is { } own)
        {
            return repositories.FindAll(repository => repository.Name == own && repository.HasRevision != true);
        }

        var urls = repositories.Where(repository => repository.HasRevision == true).Select(IdentityOf).ToHashSet();
        return repositories.FindAll(repository =>
            repository.HasRevision != true && (urls.Count == 0 || urls.Contains(IdentityOf(repository)))
        );
    }

    /// <summary>Returns the cluster's repository if the operator does not know its newest commit. Null if it does.</summary>
    private static RepositoryStatusDto? FindUnread(List<RepositoryStatusDto> repositories, ClusterReportDto? cluster) =>
        repositories.Find(repository => repository.Name == cluster?.Repository && repository.Error is not null);

    private static bool IsRewritten(RepositoryStatusDto repository) =>
        repository.Error?.StartsWith($"{SyncErrorKind.Rewritten}:", StringComparison.Ordinal) == true;

    private static string IdentityOf(RepositoryStatusDto repository) => RepositoryUrl.IdentityOf(repository.Url ?? "");

    private static WaitProgress FromReport(ClusterReport report)
    {
        var doing = report.Doing;
        var text = $"{report.Cluster}: {report.Phase}: {(doing.Length > 0 ? doing : report.Summary)}";
        if (report is { Phase: ClusterPhase.Converged, LeftOut.IsEmpty: false })
        {
            var without = $"{report.Cluster}: {ClusterReport.DescribeLeftOut(report.LeftOut.Length)}; {report.Summary}";
            return new(true, ExitCode.Blocked, without, "Correct it in git") { LeftOut = report.LeftOut };
        }

        if (report.Phase == ClusterPhase.Converged)
        {
            return new(true, ExitCode.Success, text + FaultOf(report));
        }

        var needsCommit = report.Blocker is { } blocker && (blocker.NeedsApproval() || EndedByCommit.Contains(blocker.Kind));
        var isPassing = report.Phase is ClusterPhase.Progressing or ClusterPhase.Blocked && !needsCommit;
        if (isPassing && report.Conditions.FirstOrDefault(condition => condition is { Type: "Accepted", Status: false }) is { } refusal)
        {
            // The cluster is busy with an older document, and will not follow the newest one afterwards either.
            return new(true, ExitCode.Blocked, text, refusal.Message);
        }

        return new(!isPassing, ExitRule.CodeFor(report), text, report.Blocker?.Remediation);
    }

    /// <summary>Says what is wrong all the same, such as a replica that does not serve.</summary>
    private static string FaultOf(ClusterReport report) =>
        report.Conditions.FirstOrDefault(condition => condition is { Type: "Degraded", Status: true }) is { Message: var fault }
            ? $"; {fault}"
            : "";
}
