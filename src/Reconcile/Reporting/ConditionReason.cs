namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>
/// Converts a rule ID to a Kubernetes condition reason. For example, <c>worse-than-reviewed</c> becomes <c>WorseThanReviewed</c>.
/// </summary>
public static class ConditionReason
{
    public static string FromRule(string rule) =>
        string.Concat(
            rule.Split('-', StringSplitOptions.RemoveEmptyEntries)
                .Select(word => string.Concat(word[..1].ToUpperInvariant(), word.AsSpan(1)))
        );
}
