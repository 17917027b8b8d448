using GitOpsOperator.Domains.Etcd.Planning.Import;
using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Domains.Etcd.Planning.Recovery;
using GitOpsOperator.Domains.Etcd.Planning.Security;
using GitOpsOperator.Reconcile.Backups.Settings;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning.Forecasting;

/// <summary>
/// Computes a plan by applying the planner's decisions to a simulated cluster until no step remains. The reconcile loop uses the same
/// planner, so a plan is accurate as long as <see cref="EtcdModel"/> predicts the cluster's behavior.
/// </summary>
public static class EtcdForecast
{
    public static PlanForecast ComputePlan(EtcdDesired desired, EtcdLive live) => ComputePlan(desired, live, EtcdHashes.Rendered);

    internal static PlanForecast ComputePlan(EtcdDesired desired, EtcdLive start, EtcdHashes uncachedHashes)
    {
        if (start.Record is { } record)
        {
            // Recording the suspended flag does not change the cluster, so it must not appear as a step of the plan.
            start = start with { Record = record with { Suspended = desired.Spec.Suspend } };
        }

        start = EtcdModel.RestartGracePeriodsIfAllStopped(start);

        // Cache the hashes. Every decision needs the hashes of all members, and most steps leave the hashes unchanged.
        var hashes = uncachedHashes.WithCache();
        var model = new EtcdModel(desired, hashes);
        var forecast = Forecast.Simulate<EtcdLive, EtcdStep>(
            start.Cluster,
            start,
            EtcdPlanner.Create(desired, hashes),
            (live, step) => SimulateStep(desired, model, live, step),
            live => SimulateWait(desired, model, live, start.Record?.Accepted?.Spec.Auth),
            QuorumFigures.ListFiguresAroundStep,
            QuorumFigures.ListServices,
            isSuspended: desired.Spec.Suspend
        );
        forecast = UnappliedManifest.CorrectVerdict(desired, forecast);
        var steps = ClientEffects.AnnotateSteps(forecast.Steps, forecast.Actions, start, desired.Spec);
        var plan = forecast.ToPlan(desired, $"{desired.Source.Path}:{desired.Source.Line}", noun: "member") with
        {
            Change = EtcdPlanSummary.DescribeChanges(desired, start, forecast.Actions),
            Steps = steps,
            Summary = EtcdPlanSummary.CountAffectedMembers(start, forecast.Actions),
            Assumptions = EtcdAssumptions.List(desired, start, forecast),
            DeletesCluster = desired.Tombstone is not null && forecast.End.Record is { Deleted: not null },
            NotChecked = BackupSettings.ListSkippedChecks(start.Record?.Accepted?.Spec.Backup, desired.Spec.Backup),
            ChangeEffects =
            [
                .. desired.Tombstone is null ? ExposureRules.ListEffects(desired.Spec, start) : [],
                .. ClientEffects.ListFailedVerifications(start.Record?.Accepted?.Spec.Tls, desired.Spec.Tls),
                .. EtcdSizingAdvice.ListNewRisks(start.Record?.Accepted?.Spec, desired.Spec).Select(PlanEffect.AtRisk),
            ],

            // The plan counts minor steps, such as a certificate replacement, but does not list them. Warn if one causes an outage.
            Warnings =
            [
                .. steps.Where(step => step is { Minor: true, Risk: RiskClass.Outage }).Select(step => step.ClientImpact),
                .. RestoreRequest.ListWarnings(EtcdPlanner.CreateContext(desired, start)),
                .. ListPlacementWarnings(start, forecast),
                .. start.Record is null
                    ? NamespaceIsolation.ListCreationWarnings(ExposureRules.GetProtections(desired.Spec, forecast.End))
                    : [],
                .. RotationReport.ListWarnings(
                    start.Certificates,
                    forecast.End.Certificates,
                    start.Record?.Accepted?.Spec.Tls != desired.Spec.Tls
                ),
            ],
            Outline = EtcdOutline.Summarize(steps, forecast.Actions),
        };
        plan = SettingChange.AddFindings(plan, FlagChanges.List(start.Record?.Accepted?.Spec.Options, desired.Spec.Options));
        var importAwaitsMerge =
            start.Import is { IsQueriedAfterMerge: true } && forecast.Actions.IsEmpty && forecast.Stop?.Kind == ReconcileBlockers.Waiting;
        return importAwaitsMerge ? ProposedImport.CompletePlan(plan, desired, desired.Spec.ImportFrom!.Endpoint) : plan;
    }

    /// <summary>A revert neither suspends the cluster again nor repeats a completed restore or import.</summary>
    public static PlanForecast? ComputeRevert(EtcdDesired desired, EtcdLive observed, EtcdLive end) =>
        ComputeRevert(desired, observed, end, EtcdHashes.Rendered);

    internal static PlanForecast? ComputeRevert(EtcdDesired desired, EtcdLive observed, EtcdLive end, EtcdHashes hashes)
    {
        if (observed.Record is not { Accepted: { } accepted, Deleted: null })
        {
            return null;
        }

        var spec = accepted.Spec with
        {
            Suspend = false,
            Restore = accepted.Spec.Restore == desired.Spec.Restore ? desired.Spec.Restore : null,
            ImportFrom = desired.Spec.ImportFrom,
        };

        // Protecting published data loses nothing, so it must not count as irreversible.
        var approvals = desired.Approvals.Add(ExposureRules.GetProtections(spec, end).ComputeApprovalDigest(desired.Cluster));
        return ComputePlan(desired with { Source = accepted with { Spec = spec }, Tombstone = null, Approvals = approvals }, end, hashes);
    }

    private static IEnumerable<string> ListPlacementWarnings(EtcdLive start, Forecast<EtcdLive, EtcdStep> forecast)
    {
        const int MinFaultTolerantSize = 3;
        if (forecast.End.Voters.Count() < MinFaultTolerantSize)
        {
            yield break;
        }

        var wasWellSpread = MemberPlacement.FindCrowdedLocation([.. start.Voters]) is null;
        if (wasWellSpread && MemberPlacement.FindCrowdedLocation([.. forecast.End.Voters]) is { } location)
        {
            yield return $"after this change, the cluster loses quorum if {location.Kind} {location.Name} fails";
        }
    }

    internal static EtcdLive SimulateStep(EtcdDesired desired, EtcdModel model, EtcdLive live, EtcdStep step) =>
        HistoryChoice.MaskDiscardedMembers(desired, model.ApplyTo(live, step));

    /// <summary>
    /// Returns the cluster state after Kubernetes and etcd have made progress without the operator. Returns the input instance if no change
    /// is pending.
    /// </summary>
    internal static EtcdLive SimulateProgress(EtcdDesired desired, EtcdModel model, EtcdLive live)
    {
        var nextState = model.Advance(live);
        return ReferenceEquals(nextState, live) ? live : HistoryChoice.MaskDiscardedMembers(desired, nextState);
    }

    /// <param name="initialAuth">The users and roles of the manifest that the operator had accepted when the plan began.</param>
    private static EtcdLive SimulateWait(EtcdDesired desired, EtcdModel model, EtcdLive live, EtcdAuth? initialAuth)
    {
        var stuckState = EtcdModel.MarkStuckPods(live);
        var hasStuckPods = !ReferenceEquals(stuckState, live);
        if (hasStuckPods && EtcdPlanner.Decide(desired, stuckState, model.Hashes).Decision is Decision<EtcdStep>.Blocked)
        {
            return stuckState;
        }

        var nextState = SimulateProgress(desired, model, live);
        var isUnchanged = ReferenceEquals(nextState, live);
        if (isUnchanged)
        {
            return SimulateElection(desired, model, live, initialAuth) ?? SimulateGraceExpiry(desired, model.Hashes, live);
        }

        // An election ends before the settle time does. A settled cluster without a leader would count as having lost its quorum.
        var becomesSettled = nextState.IsSettled && !live.IsSettled;
        var electedState = becomesSettled ? SimulateElection(desired, model, live, initialAuth) : null;
        return electedState ?? nextState;
    }

    /// <summary>Returns the cluster state after the members have regained quorum, or null if no election is expected.</summary>
    private static EtcdLive? SimulateElection(EtcdDesired desired, EtcdModel model, EtcdLive live, EtcdAuth? initialAuth)
    {
        var isDiscardingHistory = live.Record?.Discarded is not null;
        if (isDiscardingHistory)
        {
            return null;
        }

        var electedState = model.TryRegainQuorum(live, initialAuth);
        return electedState is null || IsRecoveryApproved(desired, live) ? null : electedState;
    }

    /// <summary>The approval names the unresponsive members, and declares them lost.</summary>
    private static bool IsRecoveryApproved(EtcdDesired desired, EtcdLive live) =>
        LostQuorumRules.DecideApprovedRecovery(EtcdPlanner.CreateContext(desired, live)) is not null;

    /// <summary>
    /// Simulates the expiry of the grace period for unresponsive members, so that the plan includes the repair of a member that cannot
    /// recover. This is needed because a single observation does not show how long a member has been unresponsive. Returns the given state
    /// unchanged if the expiry would not trigger a step.
    /// </summary>
    private static EtcdLive SimulateGraceExpiry(EtcdDesired desired, EtcdHashes hashes, EtcdLive live)
    {
        var nextState = EtcdModel.ExpireGracePeriods(live);
        return EtcdPlanner.Create(desired, hashes).Next(nextState).Decision is Decision<EtcdStep>.Act ? nextState : live;
    }
}
