using GitOpsOperator.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>Finds the alerts that would be wrong on a shard, which evaluates every rule on a part of the targets.</summary>
internal static class ShardImpact
{
    public static IEnumerable<AlertLoss> ListLosses(List<RulePair> alerts, AlertRuleSet ruleSet) =>
        from pair in alerts
        where CombinesTargets(pair.Rule!, ruleSet)
        select AlertLoss.MayNotFire("each shard evaluates rules only on its own targets") with
        {
            Alert = pair.Title,
        };

    private static bool CombinesTargets(AlertRule rule, AlertRuleSet ruleSet) =>
        ExpressionAnalysis.Analyze(rule.Expression) is not { CombinesSeries: false } || ruleSet.Recordings.Any(rule.Reads);
}
