using GitOpsOperator.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Reports every count as unknown, for a Prometheus that cannot be queried.</summary>
internal sealed class UnavailableReplayer(string reason) : IRuleReplayer
{
    public Task<RuleHistory> ReplayAsync(AlertRule rule, AlertRuleSet ruleSet, QueryBudget budget, CancellationToken cancellationToken) =>
        Task.FromResult(RuleHistory.CreateUnknown(reason));

    public Task<RuleDiagnosis> DiagnoseAsync(AlertRule rule, bool hasFired, QueryBudget budget, CancellationToken cancellationToken) =>
        Task.FromResult(new RuleDiagnosis([], [], new(ReplayFailureKind.NotReplayed, reason)));
}
