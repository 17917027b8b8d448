namespace GitOpsOperator.Preview;

/// <summary>Pairs each alerting rule with its previous version. Names are not unique, and a rule can move to another manifest.</summary>
internal static class RuleComparison
{
    private const string Severity = "severity";

    /// <summary>The criteria for a pair, from the strictest to the loosest.</summary>
    private static readonly Func<AlertRule, object>[] Keys =
    [
        rule => (rule.Resource, rule.Definition),
        rule => rule.Definition,
        rule => (rule.Resource, rule.Name, rule.Labels.Known.GetValueOrDefault(Severity)),
        rule => (rule.Resource, rule.Name),
        rule => rule.Name,
    ];

    public static IReadOnlyList<RulePair> PairRules(AlertRuleSet before, AlertRuleSet after)
    {
        var formerRules = new AlertRule?[after.Rules.Length];
        IEnumerable<AlertRule> unpaired = before.Rules;
        foreach (var key in Keys)
        {
            var candidates = unpaired.GroupBy(key).ToDictionary(matches => matches.Key, matches => new Queue<AlertRule>(matches));
            for (var index = 0; index < formerRules.Length; index++)
            {
                if (formerRules[index] is null && candidates.TryGetValue(key(after.Rules[index]), out var matches) && matches.Count > 0)
                {
                    formerRules[index] = matches.Dequeue();
                }
            }

            unpaired = candidates.Values.SelectMany(matches => matches);
        }

        var ambiguousNames = ListRepeatedNames(before).Union(ListRepeatedNames(after)).ToHashSet();
        return
        [
            .. after.Rules.Zip(formerRules, (rule, former) => new RulePair(GetTitle(rule), rule, former)),
            .. unpaired.Select(former => new RulePair(GetTitle(former), null, former)),
        ];

        string GetTitle(AlertRule rule) => FormatTitle(rule, ambiguousNames.Contains(rule.Name));
    }

    private static IEnumerable<string> ListRepeatedNames(AlertRuleSet rules) =>
        rules.Rules.CountBy(rule => rule.Name).Where(name => name.Value > 1).Select(name => name.Key);

    private static string FormatTitle(AlertRule rule, bool isAmbiguous) =>
        isAmbiguous && rule.Labels.Known.TryGetValue(Severity, out var severity) ? $"{rule.Name} ({severity})" : rule.Name;
}

/// <param name="Title">See <see cref="RulePreview.Alert"/>.</param>
/// <param name="Rule">Null if the rule is removed.</param>
/// <param name="Former">The previous version of the rule, or null if the rule is new.</param>
internal sealed record RulePair(string Title, AlertRule? Rule, AlertRule? Former)
{
    public bool IsChanged => Former?.Definition != Rule?.Definition;
}
