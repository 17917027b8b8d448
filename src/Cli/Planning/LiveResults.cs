using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Outputs.Commands;
using GitOpsOperator.Operator.Planning;
using GitOpsOperator.Operator.PullRequests;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Cli.Planning;

/// <summary>Computes plans and drift by observing the live clusters directly, instead of using the operator's results.</summary>
/// <param name="loss">The failure to simulate before planning, or null to plan without a simulated failure.</param>
internal sealed class LiveResults(LiveClusterSession session, CommandResult result, Loss? loss)
{
    public async Task AddResultsForNewestCommitsAsync(OperatorShards shards, CancellationToken cancellationToken)
    {
        var (manifests, findings) = await session.ReadRepositoriesAsync(cancellationToken);
        result.CommitDescriptions.AddRange(session.CommitDescriptions);
        result.Findings.AddRange(findings.Where(finding => finding.Subject is not { } subject || result.Selection.Contains(subject)));
        if (manifests.IsEmpty && findings.IsEmpty)
        {
            result.Problems.Add(Problem.NothingDefined);
        }

        var status = result.IsDiff ? null : await shards.ReadStatusAsync(cancellationToken).ReturnNullOnFailureAsync();
        var requests = session.PlanRequests.ToList();
        result.AddProblemIfNothingSelected([.. requests.Select(request => $"{request.Manifest.Key}")]);
        requests.RemoveAll(request => !result.Selection.Contains(request.Manifest.Key));
        if (result.IsDiff || loss is not null)
        {
            await AddDriftOrLossPlansAsync(requests, cancellationToken);
            return;
        }

        var changes = CreateChangeSet(requests, status?.Reports ?? []);
        result.AddWithoutHeadline(await session.Reviews.BuildAsync([changes], merge: null, ReviewOptions.Local, cancellationToken));
    }

    public async Task AddDriftOrLossPlansAsync(IEnumerable<PlanRequest> requests, CancellationToken cancellationToken)
    {
        foreach (var request in requests.OrderBy(request => request.Manifest.Key))
        {
            await AddDriftOrLossPlansAsync(request, cancellationToken);
        }

        if (loss is not null && result.Clusters.Count == 0)
        {
            result.Problems.Add(new(Verdict.Unknown, "Cannot simulate the loss for any cluster"));
        }
    }

    /// <summary>Describes manifests that have no baseline, so that their plans show which of them change.</summary>
    /// <param name="reports">The running operator's cluster reports. Empty if the operator does not respond.</param>
    public ChangeSet CreateChangeSet(List<PlanRequest> requests, IEnumerable<ClusterReport> reports)
    {
        var reportsByCluster = reports.DistinctBy(report => report.Cluster).ToDictionary(report => report.Cluster);
        async Task<PlanDraft> DraftAsync(ClusterManifest manifest, ManifestRevision revision, CancellationToken cancellationToken)
        {
            var draft = await session.DomainsByName[manifest.Key.Domain].PlanAsync(manifest, revision, cancellationToken);
            return draft with
            {
                Simulation = WithLocalPath(draft.Simulation, manifest, revision),
                ReportedBlocker = FindOperatorOnlyBlocker(draft.Simulation, revision, reportsByCluster.GetValueOrDefault(manifest.Key)),
            };
        }

        return ChangeSet.FromDiagnostics([], []) with
        {
            TotalClusterCount = requests.Count,
            Clusters =
            [
                .. from request in requests
                orderby request.Manifest.Key
                select new ClusterChange(new(request.Manifest.Key, ManifestChangeKind.Changed, Fields: []), request)
                {
                    MayBeUnaffected = true,
                },
            ],
            Planner = new(DraftAsync, (_, error) => (error as SecretsDeniedException)?.Message),
        };
    }

    private async Task AddDriftOrLossPlansAsync(PlanRequest request, CancellationToken cancellationToken)
    {
        try
        {
            if (loss is not { } simulatedLoss)
            {
                await AddDriftAsync(request.Manifest, request.Source, cancellationToken);
                return;
            }

            var domain = session.DomainsByName[request.Manifest.Key.Domain];
            var plans = await domain.PlanAfterLossAsync(simulatedLoss, request.Manifest, request.Revision, cancellationToken);
            if (plans.IsEmpty)
            {
                result.SkippedCheckNotes.Add(
                    $"Not checked: the loss in {request.Manifest.Key}. Its kind has no simulation, or the cluster has no quorum."
                );
            }

            foreach (var plan in plans)
            {
                result.Add(WithLocalPath(plan, request.Manifest, request.Source));
            }
        }
        catch (SecretsDeniedException exception)
        {
            result.Problems.Add(new(Verdict.Unknown, exception.Message));
        }
    }

    /// <summary>
    /// Returns true if the manifest in Git has been fully applied. The result can be true even if the plan has steps, because steps also
    /// correct drift and repair failed members.
    /// </summary>
    internal static bool IsApplied(PlanForecast forecast, bool isSpecChanged, ImmutableArray<DriftEntry> drifts)
    {
        if (forecast.Verdict == PlanVerdict.NothingToDo)
        {
            return true;
        }

        if (isSpecChanged || !forecast.Change.IsEmpty || forecast.NeedsCommit || drifts.Any(drift => drift.Fact.IsInProgress))
        {
            return false;
        }

        // The operator accepts a manifest before it restarts the pods. The restarts may still be stuck or waiting for a maintenance window.
        var hasOpenDrift = drifts.Any(drift => drift.IsOpen);
        var hasRestartsOrBlocker = forecast.Summary.Restart != 0 || forecast.Stop is not null;
        return hasOpenDrift || !hasRestartsOrBlocker;
    }

    private async Task AddDriftAsync(ClusterManifest manifest, ManifestRevision manifestRevision, CancellationToken cancellationToken)
    {
        // Drift is measured against the last manifest that the operator accepted. Only the plan shows whether that manifest is the newest
        // one in Git.
        var domain = session.DomainsByName[manifest.Key.Domain];
        var draft = await domain.PlanAsync(manifest, manifestRevision, cancellationToken);
        var (forecast, drifts) = (draft.Conclude(), draft.Drifts);
        if (forecast is { Verdict: PlanVerdict.Unknown, Stop: { } failure })
        {
            result.Problems.Add(new(Verdict.Unknown, $"{manifest.Key}: cannot compute the plan: {failure.Reason}"));
            return;
        }

        var isApplied = IsApplied(forecast, domain.DiffersFromAcceptedSpec(manifest), drifts);
        result.Add(manifest.Key, CommandRoutes.RenderDrift(manifest.Key, drifts, isApplied));
        result.Problems.AddRange(forecast.Skipped.Select(Problem.FromSkipped));
        if (!isApplied && !manifest.IsSuspended && forecast.Verdict != PlanVerdict.Suspended)
        {
            const string Activity = "run gitops-operator plan to see the remaining steps";
            result.Problems.Add(
                Problem.FromUnappliedChange(manifest.Key, forecast.Stop, isRefused: forecast.Verdict == PlanVerdict.Refused, Activity)
            );
        }
    }

    /// <summary>
    /// Labels the plan of a local file with its path. The local path is used even if an identical manifest is already committed and
    /// applied.
    /// </summary>
    private static PlanForecast WithLocalPath(PlanForecast forecast, ClusterManifest manifest, ManifestRevision manifestRevision) =>
        manifestRevision.IsDraft
            ? forecast with
            {
                Source = $"{manifest.Entry.Path}:{manifest.Entry.Line}",
                Commit = manifestRevision.Commit,
            }
            : forecast;

    /// <summary>
    /// Returns the blocker that the running operator reports for the same commit, if any. The operator observes clusters continuously,
    /// so only it knows how long a member has been failing. Dry runs use the caller's account, so they miss the operator's RBAC errors.
    /// Temporary blockers, such as a maintenance window, do not change the plan.
    /// </summary>
    private static (Blocker, PlanVerdict)? FindOperatorOnlyBlocker(
        PlanForecast forecast,
        ManifestRevision manifestRevision,
        ClusterReport? report
    )
    {
        if (report is not { Phase: ClusterPhase.Blocked or ClusterPhase.Refused, Blocker: { } blocker })
        {
            return null;
        }

        var isForOtherCommit = report.Revision != manifestRevision.Commit;
        var isPredicted = forecast.Stop?.Kind == blocker.Kind && !forecast.Steps.IsEmpty;
        if (isForOtherCommit || isPredicted || forecast.Verdict == PlanVerdict.Unknown || ChangeControlBlockers.Contains(blocker.Rule))
        {
            return null;
        }

        var datedBlocker = report.BlockedSince is { } since
            ? blocker with
            {
                Reason = $"{blocker.Reason} (since {DriftTime.ToText(since)})",
            }
            : blocker;
        var verdict = report.Phase == ClusterPhase.Refused ? PlanVerdict.Refused : PlanVerdict.Waits;
        return (datedBlocker, verdict);
    }
}
