namespace GitOpsOperator.Operator.Planning;

/// <param name="Authors">Empty if the rule applies to all authors.</param>
internal sealed record VerdictRule(IList<string> Authors, IList<string> Verdicts)
{
    /// <summary>Returns the verdicts of the first rule that matches the author, or null if no rule matches.</summary>
    public static IList<string>? FindPassingVerdicts(IEnumerable<VerdictRule> rules, string author) =>
        rules.FirstOrDefault(rule => rule.Authors.Count == 0 || rule.Authors.Contains(author, StringComparer.OrdinalIgnoreCase))?.Verdicts;
}
