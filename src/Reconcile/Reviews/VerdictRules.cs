namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Decides the verdict on one cluster: first by how its plan ends, then by its effects, and then by its evidence.</summary>
public static class VerdictRules
{
    public static ReviewVerdict Decide(ClusterReview review) =>
        review switch
        {
            // A removal needs no plan, so it must not count as unplanned.
            { Change: ManifestChangeKind.Removed } => review.IsDeleted ? ReviewVerdict.NothingToDo : ReviewVerdict.LetsGo,
            // A refusal is certain even if the plan is missing or incomplete. A failed plan is null too, so errors precede "Unplanned".
            { Skipped.IsEmpty: false } or { IsForbidden: true } => ReviewVerdict.Refused,
            { Error: not null } or { Plan.Verdict: PlanVerdict.Unknown } => ReviewVerdict.Unknown,
            { Plan: null } => ReviewVerdict.Unplanned,
            // A stop that the change causes outranks the plan's effects. A missing approval is such a stop, but has its own verdict.
            { NeedsApproval: true } => ReviewVerdict.NeedsApproval,
            { Plan: { Verdict: PlanVerdict.Waits, StopsAtExistingBlocker: false } } => ReviewVerdict.Waits,
            // The most severe effect decides. Skipped checks matter only if no effect was found.
            { Plan: var plan } => plan.Effects.Max(effect => (ReviewVerdict?)Decide(effect)) ?? DecideWithoutEffects(plan),
        };

    public static ReviewVerdict Decide(PlanEffect effect) =>
        effect.Kind switch
        {
            EffectKind.Outage => ReviewVerdict.Outage,
            EffectKind.AtRisk => ReviewVerdict.AtRisk,
            EffectKind.Irreversible or EffectKind.DataLoss => ReviewVerdict.Irreversible,
            _ => ReviewVerdict.Unknown,
        };

    private static ReviewVerdict DecideWithoutEffects(PlanForecast plan) =>
        plan switch
        {
            { Verdict: PlanVerdict.Suspended } => ReviewVerdict.Suspended,
            { Verdict: PlanVerdict.ReportOnly, Steps.IsEmpty: true } => ReviewVerdict.ReportOnly,
            { Verdict: PlanVerdict.NothingToDo } => ReviewVerdict.NothingToDo,
            { StopsAtExistingBlocker: true, Steps.IsEmpty: true, UpdatesMetadata: false } => ReviewVerdict.NothingToDo,
            { Verdict: PlanVerdict.Changes or PlanVerdict.ReportOnly } or { StopsAtExistingBlocker: true } => plan.NotChecked.IsEmpty
                ? ReviewVerdict.Safe
                : ReviewVerdict.PartlyChecked,
            _ => ReviewVerdict.Unknown,
        };
}
