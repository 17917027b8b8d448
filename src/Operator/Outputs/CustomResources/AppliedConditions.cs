using System.Text.Json.Nodes;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Operator.Outputs.CustomResources;

/// <summary>Derives the conditions on which kubectl, Helm, Flux and Argo CD wait from a current report.</summary>
/// <param name="hasApproveField">False for a cluster in Git, and for a kind whose CRD belongs to another project.</param>
internal sealed class AppliedConditions(bool hasApproveField)
{
    private const string UnreadyReason = "PodsNotReady";

    /// <summary>Stores the revision that was fully applied, so that a repair leaves it ready even after an operator restart.</summary>
    private const string Completed = "Completed";

    private (string Reason, DateTimeOffset Since)? _wait;

    private (JsonObject? Status, long? Generation, Condition? Condition) _lastCompletion;

    public static bool AreOn(CustomObject live) => ListConditions(live).Any(condition => $"{condition["type"]}" == "Reconciling");

    public bool HasEverCompleted(CustomObject live) => FindCompletion(live) is not null;

    /// <summary>Returns all conditions of the object, including the report's own.</summary>
    public ImmutableArray<Condition> TrackAndCreate(ClusterReport report, CustomObject live, DateTimeOffset now)
    {
        var available = report.Conditions.FirstOrDefault(condition => condition.Type == "Ready")
            ?? new("Ready", null, "NotSeen", report.Summary);
        Condition? completion = new(Completed, true, "Applied", $"Revision {report.Revision} has been fully applied");
        var previousCompletion = FindCompletion(live);
        var problem = FindProblem(report, available, wasCompleted: previousCompletion == completion);
        var isSuspended = report.Phase == ClusterPhase.Suspended;
        var (reason, message) = problem ?? DescribeReadyCluster(report);
        if (problem is not null || isSuspended || AwaitsUser(report))
        {
            // A rollback returns to a completed revision, but must be applied again.
            var isOutdated = previousCompletion is not null && previousCompletion != completion && report.Revision is not null;
            completion = isOutdated ? new(Completed, false, "NewRevision", "A newer revision is being applied") : previousCompletion;
        }

        var since = _wait?.Reason == reason ? _wait.Value.Since : now;
        _wait = (reason, since);

        var isProgressing = report.Phase == ClusterPhase.Progressing;
        var isStalled = problem is not null && now - (isProgressing ? report.StepSince : since) >= GetPatience(report, reason);
        var isReconciling = problem is not null && !isStalled;
        Condition?[] conditions =
        [
            new("Ready", problem is null, reason, message),
            available with
            {
                Type = "Available",
            },
            new("Reconciling", isReconciling, reason, isReconciling ? message : ""),
            new("Stalled", isStalled, reason, isStalled ? message : ""),
            completion,
            problem is null && NeedsPersonForRepair(report, now) ? new("RepairBlocked", true, report.Blocker!.Rule, message) : null,
        ];
        return [.. conditions.OfType<Condition>().UnionBy(report.Conditions, condition => condition.Type)];
    }

    /// <summary>Reading a JsonObject expands it into nodes that take several times the memory, so this reads a copy.</summary>
    private static IEnumerable<JsonObject> ListConditions(CustomObject live) =>
        (live.Status?.DeepClone()["conditions"] as JsonArray)?.OfType<JsonObject>() ?? [];

    /// <summary>Each evaluation visits every object, so an unchanged status is read only once.</summary>
    private Condition? FindCompletion(CustomObject live)
    {
        var generation = live.Metadata.Generation;
        if (_lastCompletion.Status != live.Status || _lastCompletion.Generation != generation)
        {
            var completions =
                from condition in ListConditions(live)
                where $"{condition["type"]} {condition["observedGeneration"]}" == $"{Completed} {generation}"
                select new Condition(Completed, $"{condition["status"]}" == "True", "Applied", $"{condition["message"]}");
            _lastCompletion = (live.Status, generation, completions.FirstOrDefault());
        }

        return _lastCompletion.Condition;
    }

    /// <summary>A node may return by itself, so a repair gets as much time as a new pod.</summary>
    private static bool NeedsPersonForRepair(ClusterReport report, DateTimeOffset now) =>
        report is { Phase: not ClusterPhase.Suspended, IsAtRest: false, Blocker: { } blocker }
        && GetPatience(report, blocker.Rule) is { } patience
        && (patience == TimeSpan.Zero || now - report.BlockedSince >= PodLimits.Provisioning);

    private static (string Reason, string Message) DescribeReadyCluster(ClusterReport report)
    {
        if (AwaitsUser(report))
        {
            return ("ActionRequired", report.CurrentStep ?? report.Summary);
        }

        var message = report.Blocker is { } blocker ? $"{report.Summary}: {blocker.Reason}. {blocker.Remediation}" : report.Summary;
        return (report.Phase == ClusterPhase.Suspended ? "Suspended" : "Applied", message);
    }

    private static bool AwaitsUser(ClusterReport report) =>
        report is { Wait.AwaitsUser: true, Phase: ClusterPhase.Progressing, Blocker: null, Outage: null };

    /// <summary>A member that is down must not fail a release that leaves a serving cluster unchanged.</summary>
    private static bool IsInRepair(ClusterReport report) =>
        report.Phase == ClusterPhase.Progressing
        || (report.Members.Any(member => !member.Healthy) && report.Blocker?.Kind != ReconcileBlockers.PassFailed);

    /// <summary>Returns the reason why the object is not ready, or null.</summary>
    private (string Reason, string Message)? FindProblem(ClusterReport report, Condition available, bool wasCompleted)
    {
        var rejection = report.Conditions.FirstOrDefault(condition => condition is { Type: "Accepted", Status: false });

        // A suspension alone must not fail its release, because the rollback would end it in the middle of a manual repair.
        if (report.Phase == ClusterPhase.Suspended)
        {
            rejection ??= report.Conditions.FirstOrDefault(condition => condition.Type == Condition.UpToDate);
            return rejection is null ? null : (rejection.Reason, rejection.Message);
        }

        rejection ??= report.Conditions.FirstOrDefault(condition => condition is { Type: ConnectionSecrets.ConditionType, Status: false });

        // The user's step may be the next release, which Argo CD and Flux start only after this one. A failure would not do: Helm rolls it
        // back, and Argo CD retries it and skips the later waves.
        if (rejection is null && AwaitsUser(report))
        {
            return null;
        }

        var isApplied = rejection is null && (report.IsAtRest || (wasCompleted && IsInRepair(report)));
        var isStoppedOnPurpose = report is { IsAtRest: true, Members.IsEmpty: true, Outage: null };
        if (!isApplied || (available.Status != true && !isStoppedOnPurpose))
        {
            return Explain(report, rejection ?? available);
        }

        // The operator reaches a new member before its readiness probe does, and Services route only to ready pods.
        return !wasCompleted && report.Members.FirstOrDefault(member => member.AwaitsReadiness) is { } unready
            ? (UnreadyReason, $"waiting for the pod of {unready.Name} to become ready")
            : null;
    }

    /// <summary>Returns how long a problem may last before a person must act, or null for no limit. Helm then gives up.</summary>
    private static TimeSpan? GetPatience(ClusterReport report, string reason) =>
        report switch
        {
            { Blocker.Rule: "maintenance-window" or "too-many-at-once" or "wave-not-begun" } => null,
            { Phase: ClusterPhase.Refused or ClusterPhase.Suspended } or { Blocker.RefusesManifest: true } => TimeSpan.Zero,
            { Blocker: { } blocker } when blocker.NeedsApproval() => TimeSpan.Zero,
            { Wait: { IsLongTask: true, AwaitsUser: false } } => null,
            { Phase: ClusterPhase.Progressing } or { Wait.UnboundClaim: not null } => PodLimits.Provisioning,
            _ when reason == UnreadyReason || reason == ReconcileBlockers.Waiting.Id => PodLimits.Provisioning,
            _ => PodLimits.BlockerPatience,
        };

    /// <summary>An annotation does not change the generation, so Helm would read the old status again.</summary>
    private static string DescribeApproveField(Blocker blocker) =>
        blocker switch
        {
            { Approval: { } digest } => $". In a Helm chart, set spec.approve: \"{digest}\" instead",
            _ when blocker.Fixes.OfType<BlockerFix.Approve>().Any() =>
                ". In a Helm chart, put the annotation's value in spec.approve instead",
            _ => "",
        };

    private (string Reason, string Message) Explain(ClusterReport report, Condition problem)
    {
        if (report.Blocker is { } blocker && blocker.Kind != ReconcileBlockers.ReportOnly)
        {
            var approvalHint = hasApproveField ? DescribeApproveField(blocker) : "";
            return (blocker.Rule, $"{blocker.Reason}. {blocker.Remediation}{approvalHint}");
        }

        return report.IsAtRest ? (problem.Reason, problem.Message) : ($"{report.Phase}", report.CurrentStep ?? report.Summary);
    }
}
