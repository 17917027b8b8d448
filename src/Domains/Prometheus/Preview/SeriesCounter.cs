using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Reconcile.Preview;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Counts the series that an alerting rule returns on a running Prometheus, and checks that the rule's metrics exist.</summary>
internal sealed class SeriesCounter(ClusterKey cluster, SpecNode activeSpec, SpecNode proposedSpec, ShardQueries queries) : ISeriesCounter
{
    /// <summary>The expression is sent in the URL, whose length Prometheus limits.</summary>
    private const int MaxExpressionLength = 32 << 10;

    /// <summary>These metrics have series only while an alert is pending or firing.</summary>
    private static readonly string[] AlertMetrics = ["ALERTS", "ALERTS_FOR_STATE"];

    public async Task<SeriesPreview> CountAsync(
        AlertRule rule,
        AlertRule? formerRule,
        IReadOnlySet<string> recordedMetrics,
        QueryBudget budget,
        CancellationToken cancellationToken
    )
    {
        // An unmerged change must not widen its own access to series.
        if (FindEnforcedLabel(activeSpec, rule) is { } enforcedLabel && enforcedLabel != FindEnforcedLabel(proposedSpec, rule))
        {
            return UnavailableCounter.Describe($"the change lifts the enforcedNamespaceLabel restriction of {cluster} for some rules");
        }

        if (Analyze(rule) is not { } facts)
        {
            return UnavailableCounter.Describe("the preview cannot analyze an expression");
        }

        var (missing, metricsFailure) = await FindMissingMetricsAsync(rule, facts, budget, cancellationToken);
        bool MayBeMissing(string metric) => metricsFailure is not null || missing.Contains(metric);
        var count = facts.Metrics.Where(recordedMetrics.Contains).FirstOrDefault(MayBeMissing) is { } unrecorded
            ? QueryResult<long>.FromFailure(metricsFailure ?? $"{unrecorded} is not recorded until this change is applied")
            : await QueryAsync(rule, budget, cancellationToken);
        var formerCount = formerRule switch
        {
            null => null,
            _ when formerRule.Expression == rule.Expression => count,
            _ => await QueryAsync(formerRule, budget, cancellationToken),
        };
        string?[] failures = [metricsFailure, count.IsEvaluationError ? null : count.Failure, formerCount?.Failure];
        return new(Sum(count), Sum(formerCount))
        {
            MissingMetrics = [.. facts.RequiredMetrics.Intersect(missing).Where(metric => !recordedMetrics.Contains(metric))],
            Fails = count.IsEvaluationError,
            Notes =
            [
                .. failures.OfType<string>().Distinct().Select(UnavailableCounter.Explain),
                .. count.Failure is null ? ListCaveats(facts.Metrics.Where(recordedMetrics.Contains)) : [],
            ],
        };
    }

    private IEnumerable<string> ListCaveats(IEnumerable<string> changedMetrics)
    {
        if (queries.Shards > 1)
        {
            yield return $"the counts for {cluster} are sums over its {queries.Shards} shards, which evaluate rules separately";
        }

        foreach (var metric in changedMetrics)
        {
            yield return $"the counts use the current series of {metric}, although this change modifies its recording rules";
        }
    }

    private async Task<(ImmutableArray<string> Missing, string? Failure)> FindMissingMetricsAsync(
        AlertRule rule,
        ExpressionFacts facts,
        QueryBudget budget,
        CancellationToken cancellationToken
    )
    {
        var metrics = facts.Metrics.Except(AlertMetrics).ToList();
        if (metrics.Count == 0)
        {
            return ([], null);
        }

        var selectors = metrics.Select(metric =>
            RestrictToNamespace($"{{__name__={JsonSerializer.Serialize(metric)}}}", proposedSpec, rule)
        );
        var response = await queries.ListMetricsAsync(selectors, budget, cancellationToken);
        return (response.Failure is null ? [.. metrics.Except(response.PerShard.SelectMany(names => names))] : [], response.Failure);
    }

    private async Task<QueryResult<long>> QueryAsync(AlertRule rule, QueryBudget budget, CancellationToken cancellationToken)
    {
        if (Analyze(rule) is not { } facts)
        {
            return QueryResult<long>.FromFailure("the preview cannot analyze an expression");
        }

        // A rule treats a scalar as one series without labels.
        var expression = RestrictToNamespace(rule.Expression, activeSpec, rule);
        return await queries.CountAsync(facts.IsScalar ? $"vector({expression}\n)" : expression, budget, cancellationToken);
    }

    private static long? Sum(QueryResult<long>? count) => count is { Failure: null } ? count.PerShard.Sum() : null;

    private static ExpressionFacts? Analyze(AlertRule rule) =>
        rule.Expression.Length > MaxExpressionLength ? null : ExpressionAnalysis.Analyze(rule.Expression);

    /// <summary>Restricts an expression to the rule's namespace. A rule of unknown origin gets a value that no namespace has.</summary>
    private static string RestrictToNamespace(string expression, SpecNode spec, AlertRule rule) =>
        FindEnforcedLabel(spec, rule) is { } label
            ? ScopedExpression.Rewrite(expression, label, rule.Resource?.Namespace ?? "-")
            : expression;

    private static string? FindEnforcedLabel(SpecNode spec, AlertRule rule) =>
        rule.Resource is { } resource
            ? Relabeling.FindEnforcedLabel(spec, resource.Namespace, resource.Name, MonitorKind.PrometheusRule)
            : spec["enforcedNamespaceLabel"].NonEmptyText;
}
