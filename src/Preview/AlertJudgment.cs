namespace GitOpsOperator.Preview;

/// <summary>Selects the results of a preview that affect a verdict. Pull requests, <c>plan</c> and <c>preview</c> all use it.</summary>
/// <remarks>The texts are sentences without periods.</remarks>
public sealed class AlertJudgment(AlertPreview preview)
{
    private const int MaxNames = 3;

    /// <summary>The first harm is the worst, and decides the verdict. A partial loss must not hide a silenced alert.</summary>
    public IEnumerable<(AlertLossKind Kind, string Text)> Harms => Losses.Where(loss => loss.Kind != AlertLossKind.Undecided);

    public IEnumerable<string> UndecidedLosses => Losses.Where(loss => loss.Kind == AlertLossKind.Undecided).Select(loss => loss.Text);

    /// <summary>The changed rules that the server cannot evaluate. During an outage, only an invalid expression counts.</summary>
    public IEnumerable<(RulePreview Rule, string Text)> BrokenRules =>
        from rule in preview.Rules
        let failure = rule.After?.History.Failure?.Kind
        let isInvalid = failure == ReplayFailureKind.InvalidExpression
        where isInvalid || (failure == ReplayFailureKind.EvaluationError && preview.ServerError is null)
        orderby isInvalid descending
        select (rule, $"the expression of {rule.Alert} {(isInvalid ? "is invalid" : "fails on the stored samples")}");

    private IEnumerable<(AlertLossKind Kind, string Text)> Losses => AlertLoss.Describe(preview.Losses, MaxNames);

    /// <summary>Lists the reasons, other than a loss, why the preview does not show that the change is harmless.</summary>
    public IEnumerable<string> ListDoubts()
    {
        if (preview.Failure is { } cause)
        {
            yield return $"the effect on alerts: {cause}";
        }
        else if (preview.HasSkippedChecks)
        {
            yield return "whether every changed rule can fire: the alert preview is incomplete";
        }

        foreach (var (rule, text) in BrokenRules.Where(broken => broken.Rule.Before is null).Take(MaxNames))
        {
            yield return $"whether {rule.Alert} can fire: {text}";
        }
    }
}
