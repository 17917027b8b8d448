using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>Applies <c>enforcedNamespaceLabel</c> to the queries of a preview.</summary>
internal sealed class TenantRestriction(ClusterKey cluster, SpecNode activeSpec, SpecNode proposedSpec)
{
    /// <summary>Restricts an expression to the rule's namespace. A rule of unknown origin gets a value that no namespace has.</summary>
    /// <exception cref="QueryException">The unmerged change would widen its own access to series.</exception>
    public string RestrictExpression(AlertRule rule, string expression)
    {
        if (FindEnforcedLabel(activeSpec, rule) is not { } enforcedLabel)
        {
            return expression;
        }

        if (enforcedLabel != FindEnforcedLabel(proposedSpec, rule))
        {
            throw new QueryException(
                ReplayFailureKind.NotReplayed,
                $"the change lifts the enforcedNamespaceLabel restriction of {cluster} for some rules"
            );
        }

        const string NonexistentNamespace = "-";
        return ScopedExpression.Rewrite(expression, enforcedLabel, rule.Resource?.Namespace ?? NonexistentNamespace);
    }

    public static string? FindEnforcedLabel(SpecNode spec, AlertRule rule) =>
        rule.Resource is { } resource
            ? Relabeling.FindEnforcedLabel(spec, resource.Namespace, resource.Name, MonitorKind.PrometheusRule)
            : spec["enforcedNamespaceLabel"].NonEmptyText;
}
