namespace GitOpsOperator.Preview;

/// <summary>Pairs each alerting rule with its previous version. Names are not unique, and a rule can move to another manifest.</summary>
internal static class RuleComparison
{
    private const string Severity = "severity";

    /// <summary>The criteria for a pair, from the strictest to the loosest.</summary>
    private static readonly Func<AlertRule, object>[] PairingKeySelectors =
    [
        rule => (rule.Resource, rule.Definition),
        rule => (rule.Environment, rule.Definition),
        rule => (rule.Resource, rule.Name, rule.Labels.KnownValues.GetValueOrDefault(Severity)),
        rule => (rule.Resource, rule.Name),
        rule => (rule.Environment, rule.Name),
        rule => (rule.Resource, rule.NormalizedExpression),
    ];

    public static IReadOnlyList<RulePair> PairRules(AlertRuleSet before, AlertRuleSet after)
    {
        var ambiguousNames = ListRepeatedNames(before).Union(ListRepeatedNames(after)).ToHashSet();
        string GetTitle(AlertRule rule) => FormatTitle(rule, ambiguousNames.Contains(rule.Name)) + rule.Environment?.Suffix;

        var (previousVersions, removedRules) = MatchPreviousVersions(before, after);
        var currentPairs = after.Rules.Zip(previousVersions, (newRule, oldRule) => new RulePair(GetTitle(newRule), newRule, oldRule));
        var removedPairs = removedRules.Select(oldRule => new RulePair(GetTitle(oldRule), Rule: null, oldRule));
        return [.. currentPairs, .. removedPairs];
    }

    /// <returns>The previous version of each rule in <c>after</c>, or null for a new rule, and the old rules that are left over.</returns>
    private static (AlertRule?[] PreviousVersions, IEnumerable<AlertRule> RemovedRules) MatchPreviousVersions(
        AlertRuleSet before,
        AlertRuleSet after
    )
    {
        var previousVersions = new AlertRule?[after.Rules.Length];
        IEnumerable<AlertRule> unpairedOldRules = before.Rules;
        foreach (var selectKey in PairingKeySelectors)
        {
            var oldRulesByKey = unpairedOldRules.GroupBy(selectKey).ToDictionary(rules => rules.Key, rules => new Queue<AlertRule>(rules));
            foreach (var (index, newRule) in after.Rules.Index())
            {
                previousVersions[index] ??= DequeueRule(oldRulesByKey, selectKey(newRule));
            }

            unpairedOldRules = oldRulesByKey.Values.SelectMany(rules => rules);
        }

        return (previousVersions, unpairedOldRules);
    }

    private static AlertRule? DequeueRule(Dictionary<object, Queue<AlertRule>> rulesByKey, object key) =>
        rulesByKey.TryGetValue(key, out var rules) && rules.Count > 0 ? rules.Dequeue() : null;

    private static IEnumerable<string> ListRepeatedNames(AlertRuleSet rules) =>
        rules.Rules.CountBy(rule => (rule.Name, rule.Environment)).Where(count => count.Value > 1).Select(count => count.Key.Name);

    private static string FormatTitle(AlertRule rule, bool isAmbiguous) =>
        isAmbiguous && rule.Labels.KnownValues.TryGetValue(Severity, out var severity) ? $"{rule.Name} ({severity})" : rule.Name;
}

/// <param name="Title">See <see cref="RulePreview.Alert"/>.</param>
/// <param name="Rule">Null if the rule is removed.</param>
/// <param name="PreviousRule">The previous version of the rule, or null if the rule is new.</param>
public sealed record RulePair(string Title, AlertRule? Rule, AlertRule? PreviousRule)
{
    public bool IsChanged => PreviousRule?.Definition != Rule?.Definition;

    /// <summary>True if the rule exists both before and after the change.</summary>
    public bool IsKept => Rule is not null && PreviousRule is not null;

    public ImmutableArray<RuleFieldChange> ChangedFields =>
        Rule is null || PreviousRule is null ? [] : [.. RuleFieldChange.Compare(PreviousRule, Rule)];

    /// <summary>True if the rule gives its alerts another name or other labels.</summary>
    public bool ChangesLabels =>
        IsChanged && ChangedFields.Any(change => change.Field == "alert" || change.Field.StartsWith("labels.", StringComparison.Ordinal));

    /// <summary>True if a firing alert resolves. A reload keeps its state only for the same file, group, name and labels.</summary>
    public bool RestartsPendingPeriod =>
        IsKept
        && HasLongPendingPeriod
        && (
            ChangesLabels || (Rule!.Resource, Rule.Folder, Rule.Group) != (PreviousRule!.Resource, PreviousRule.Folder, PreviousRule.Group)
        );

    /// <summary>Alertmanager keeps a firing alert for at least three minutes after Prometheus has forgotten it.</summary>
    public bool HasLongPendingPeriod => Rule!.Evaluation.For > TimeSpan.FromMinutes(3);

    /// <summary>Predicts the labels that an alert of the previous version gets from the new version.</summary>
    public AlertInstance ApplyLabelEdits(AlertLabels alert)
    {
        var (before, after) = (PreviousRule!.LabelTemplates, Rule!.LabelTemplates);
        var removedNames = before.Keys.Except(after.Keys).ToList();
        var editedNames = after.Except(before).Select(label => label.Key).Append("alertname");
        return new(alert, editedNames.Aggregate(alert.Without(removedNames), (labels, name) => labels.CopyFrom(Rule.Labels, name)));
    }

    /// <summary>True if the versions can fire at different times, as opposed to firing with different labels.</summary>
    public bool ChangesEvaluation =>
        PreviousRule?.NormalizedExpression != Rule?.NormalizedExpression || PreviousRule?.Evaluation != Rule?.Evaluation;
}
