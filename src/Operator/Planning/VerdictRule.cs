using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Operator.Planning;

/// <param name="Authors">Empty if the rule applies to all authors.</param>
internal sealed record VerdictRule(IList<string> Authors, IList<string> Verdicts)
{
    /// <summary>
    /// Returns the verdicts of the first rule that matches the author, or null if all verdicts pass. A bot's merge is no person's consent,
    /// so its harmful verdicts pass only if a rule names the bot.
    /// </summary>
    public static IList<string>? FindPassingVerdicts(IEnumerable<VerdictRule> rules, string author, bool isBot)
    {
        var match = rules.FirstOrDefault(rule =>
            rule.Authors.Count == 0 || rule.Authors.Contains(author, StringComparer.OrdinalIgnoreCase)
        );
        var namesAuthor = match is { Authors.Count: > 0 };
        return isBot && !namesAuthor ? [.. (match?.Verdicts ?? PassingVerdicts.Names).Except(PassingVerdicts.Harmful)] : match?.Verdicts;
    }
}
