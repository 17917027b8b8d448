using GitOpsOperator.Cli.Status;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Cli.Syncing;

/// <summary>Reconciles the clusters for <c>sync</c> until no cluster and no rollout can make progress, and prints the result.</summary>
internal sealed class SyncRun(
    IReadOnlyDictionary<string, RepositoryFollower> repositories,
    IReadOnlyDictionary<string, RepositoryRollout> rolloutsByRepository,
    IReadOnlyDictionary<string, StatusBranchWriter> writers,
    SkippedManifests skippedManifests,
    ClusterSupervisor supervisor,
    OperatorState state
)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PauseAfterFailedPoll = TimeSpan.FromSeconds(2);

    private readonly List<Problem> _skippedManifestProblems = [];

    private static DateTimeOffset Now => TimeProvider.System.GetUtcNow();

    private IEnumerable<(ClusterKey Cluster, ClusterReport? Report, bool IsPending)> ClusterSnapshots =>
        repositories.Values.SelectMany(repository => state.Clusters.TakeSnapshot(repository.Name));

    /// <summary>A cluster whose wave has just started still has its old report, so the supervisor alone would consider it idle.</summary>
    private bool IsIdle => !HasUnfinishedClusters && supervisor.IsIdle;

    private bool HasUnfinishedClusters =>
        ClusterSnapshots.Any(cluster => cluster.IsPending || cluster.Report?.Phase == ClusterPhase.Progressing);

    /// <summary>Reconciles and then writes the status to Git. After a timeout, the reports show which clusters are still busy.</summary>
    /// <param name="leaseLost">Completes if another process takes the Lease.</param>
    public async Task ReconcileAsync(TimeSpan timeout, Task leaseLost, CancellationToken cancellationToken)
    {
        foreach (var repository in repositories.Values)
        {
            await repository.SyncAsync(cancellationToken);
        }

        await AdvanceRolloutsUntilIdleAsync(deadline: Now + timeout, leaseLost, cancellationToken);
        foreach (var repository in repositories.Values)
        {
            var problems = skippedManifests.ListProblems(repository);
            _skippedManifestProblems.AddRange(problems);

            // The write would delete the status files of the skipped clusters.
            var skipsManagedCluster = problems.Any(problem => problem.Verdict != Verdict.Done);
            if (!skipsManagedCluster && writers.TryGetValue(repository.Name, out var writer))
            {
                await writer.WriteAsync(cancellationToken);
            }
        }
    }

    private async Task AdvanceRolloutsUntilIdleAsync(DateTimeOffset deadline, Task leaseLost, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval);
        while (true)
        {
            var isBusy = await AdvanceRolloutsAndCheckIfBusyAsync(deadline, cancellationToken);
            if (!isBusy || Now >= deadline)
            {
                return;
            }

            await timer.WaitForNextTickAsync(cancellationToken);
            if (leaseLost.IsCompleted)
            {
                throw new CommandException("Cannot finish the sync, because another operator took the Lease. That operator continues");
            }
        }
    }

    public Verdict PrintResult(Terminal terminal)
    {
        var problems = repositories.Values.SelectMany(ListRepositoryProblems).ToList();
        var verdicts = new List<Verdict>();
        foreach (var (cluster, report, isPending) in ClusterSnapshots)
        {
            // An outdated report describes an older commit. The report of a failed pass is shown anyway, because it contains the error.
            var isOutdated = isPending && report?.Blocker?.Kind != ReconcileBlockers.PassFailed;
            if (report is null || isOutdated)
            {
                terminal.Print($"{cluster}: not reconciled yet");
                verdicts.Add(Verdict.Waiting);
                continue;
            }

            var remediationLine = report.Blocker is { } blocker ? $"  {blocker.Remediation}" : null;
            terminal.Print(StatusText.Summarize(report), remediationLine);
            problems.AddRange(report.Skipped.Select(Problem.FromSkipped));
            problems.AddRange(Problem.FromHealth(report));
            verdicts.Add(GetVerdict(report));
        }

        if (verdicts.Count == 0 && problems.Count == 0)
        {
            problems.Add(Problem.NothingDefined);
        }

        problems.AddRange(_skippedManifestProblems);
        verdicts.Add(Problem.PrintAndCombineVerdicts(terminal, problems));
        return Verdicts.Combine(verdicts);
    }

    private List<Problem> ListRepositoryProblems(RepositoryFollower repository)
    {
        var report = repository.Report;
        var problems = report.Findings.Select(finding => new Problem(Verdicts.From(finding), finding.ToString())).ToList();
        if (report.Error is not null)
        {
            problems.Add(new(Verdict.Unknown, $"repository {repository.Name}: {report.Error}"));
        }

        if (state.StatusWriteErrors.TryGetValue(repository.Name, out var writeError))
        {
            problems.Add(new(Verdict.Unknown, $"repository {repository.Name}: cannot write the status: {writeError}"));
        }

        problems.AddRange(Problem.FromRollout(repository.Name, RolloutReportDto.FromReport(report.Rollout)));
        return problems;
    }

    /// <summary>Starts the waves that are ready, and returns whether more progress is possible before the deadline.</summary>
    private async Task<bool> AdvanceRolloutsAndCheckIfBusyAsync(DateTimeOffset deadline, CancellationToken cancellationToken)
    {
        // Check the clusters before the rollouts. Otherwise, the last cluster of a wave could finish unnoticed between the two checks.
        var isBusy = !IsIdle;
        foreach (var repository in repositories.Values.Where(HasActiveRollout))
        {
            var rollout = rolloutsByRepository[repository.Name];
            if (rollout.HasOutcomeChanged || rollout.DueAt <= Now)
            {
                var pause = repository.Report.Error is null ? TimeSpan.Zero : PauseAfterFailedPoll;
                await Task.Delay(pause, cancellationToken);
                await repository.SyncAsync(cancellationToken);
                isBusy = true;
            }

            if (rollout.DueAt < deadline && HasUnstartedClusters(rollout))
            {
                isBusy = true;
            }
        }

        return isBusy;
    }

    private static bool HasActiveRollout(RepositoryFollower repository) =>
        repository.Report.Rollout is not null && CanRolloutContinue(repository.Report);

    private static bool HasUnstartedClusters(RepositoryRollout rollout) =>
        rollout.Report is { } report && report.Waves.Any(wave => wave.Begun < wave.Clusters);

    /// <summary>A rollout continues while the Git server is unavailable. Polling again does not clear other errors.</summary>
    private static bool CanRolloutContinue(RepositoryReport report) =>
        report.Error is null || report.ErrorKind is SyncErrorKind.Unreachable or SyncErrorKind.TimedOut or SyncErrorKind.Busy;

    /// <summary>Suspended and orphaned clusters count as done, because the user excluded them from reconciliation in Git.</summary>
    private static Verdict GetVerdict(ClusterReport report) =>
        report switch
        {
            { Phase: ClusterPhase.Suspended or ClusterPhase.Orphaned } => Verdict.Done,
            _ when report.Blocker?.Kind == ChangeControlBlockers.WaveNotStarted => Verdict.Waiting,
            _ => Verdicts.FromFinalReport(report),
        };
}
