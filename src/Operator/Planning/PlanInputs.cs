using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Planning;

/// <param name="Value">The known part of the input, or null if nothing is known.</param>
/// <param name="AbsenceReason">Why the input is missing or incomplete, without a period. Null if it is complete.</param>
internal sealed record PlanInput<T>(T? Value, string? AbsenceReason = null)
    where T : class;

/// <summary>A cluster's manifest on the target branch, and the fields that the change edits.</summary>
internal sealed record Baseline(ClusterManifest Manifest, ImmutableArray<FieldChange> Changes);

/// <summary>
/// The inputs of plans other than the manifests and the live state. Every field is required, so that a caller cannot omit an input
/// without giving the reason that plans then show.
/// </summary>
internal sealed record PlanInputs
{
    public required PlanInput<Dictionary<ClusterKey, Baseline>> Baselines { get; init; }

    public required PlanInput<RecordedClusterStatuses> Statuses { get; init; }

    public required PlanInput<ProposedObjects> Objects { get; init; }

    public required PlanInput<MaintenanceWindows> Windows { get; init; }

    /// <inheritdoc cref="ClusterLink.ListEssential"/>
    public required ImmutableArray<ClusterLink> Links { get; init; }

    /// <summary>The reasons why the operator currently applies no commit. See <see cref="ListHalts"/>.</summary>
    public required PlanInput<string[]> Halts { get; init; }

    /// <param name="stopReason">The message of the emergency stop, or null if the operator is not stopped.</param>
    /// <param name="branchError">Why the operator rejects the tracked branch, or null if it accepts the branch.</param>
    public static string[] ListHalts(string? stopReason, string? branchError) =>
        [.. new[] { stopReason, branchError?.TrimEnd('.') }.OfType<string>()];

    public ManifestRevision ApplyTo(ManifestRevision revision, ClusterKey cluster) =>
        revision with
        {
            RecordedStatus = Statuses.Value?.FindIdentity(cluster),
            ProposedObjects = Objects.Value ?? ProposedObjects.None,
            Note = revision.Note ?? Windows.Value?.FindDenial(cluster)?.Reason,
        };

    /// <summary>Reports the halts, the lost links and references, and each missing input that could have changed the plan.</summary>
    public PlanFindings Check(ClusterManifest manifest, PlanForecast plan)
    {
        var hasSteps = !plan.Steps.IsEmpty;
        var isHeld = plan.IsStopped || !plan.Skipped.IsEmpty;
        (bool Matters, string Subject, string? Reason)[] checks =
        [
            (isHeld, "whether the target branch has the same problem", Baselines.AbsenceReason),
            (isHeld, "other objects that the same change adds", Objects.AbsenceReason),
            (plan.Summary.Add > 0, "whether the cluster was lost and needs an approval to start empty", Statuses.AbsenceReason),
            (hasSteps, "maintenance windows", Windows.AbsenceReason),
            (hasSteps, "whether the operator rejects the branch", Halts.AbsenceReason),
        ];
        var skippedChecks = checks
            .Where(check => check is { Matters: true, Reason: not null })
            .Select(check => $"{check.Subject}: {check.Reason}");
        var halts = (Halts.Value ?? []).Select(reason => $"no change is applied until this is resolved: {reason}");
        return new()
        {
            Effects =
            [
                .. Links
                    .Where(link => IsInterrupted(link, plan))
                    .Select(link => PlanEffect.Outage(link.Works ? $"{link.Loss} during this outage" : link.Loss)),
                .. ListLostObjects(manifest),
            ],
            Warnings = [.. halts],
            NotChecked = [.. skippedChecks, .. Objects.Value?.NotChecked ?? []],
        };
    }

    private IEnumerable<PlanEffect> ListLostObjects(ClusterManifest manifest)
    {
        var (objects, namespaceName) = (Objects.Value ?? ProposedObjects.None, manifest.Key.Namespace);
        return objects.Removes("Namespace", namespaceName, namespaceName)
            ? [new(EffectKind.DataLoss, $"Namespace {namespaceName} is removed from Git. Pruning it deletes the cluster with its data")]
            : ManifestReferences.ListLost(manifest, objects).Select(PlanEffect.AtRisk);
    }

    private static bool IsInterrupted(ClusterLink link, PlanForecast plan) =>
        link.Works
            ? link.Provider == plan.Cluster && plan.Effects.Any(effect => effect.Kind == EffectKind.Outage)
            : (link.Provider == plan.Cluster || link.Consumer == plan.Cluster) && !plan.Steps.IsEmpty;
}
