using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.TestKit;

public static class PlanEffects
{
    /// <summary>Lists the effects of one kind that belong to no step.</summary>
    public static string[] ListTexts(this PlanForecast plan, EffectKind kind) =>
        [.. plan.ChangeEffects.Where(effect => effect.Kind == kind).Select(effect => effect.Text)];
}
