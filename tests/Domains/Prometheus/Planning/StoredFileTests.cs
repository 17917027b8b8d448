using GitOpsOperator.Reconcile.Preflight.Admission;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

public sealed class StoredFileTests
{
    [Theory]
    [InlineData("30s", "up == 2", true)]
    [InlineData("1m", "up == 0", false)]
    public async Task Plan_checks_only_the_rule_files_that_change_and_no_secret_content(
        string interval,
        string expression,
        bool changesRules
    )
    {
        var desired = WithRule(interval, expression);
        var live = await (await RunningAsync(WithRule("30s", "up == 0"))).SeenByAsync(desired);
        var planner = PrometheusPlanner.Create(desired.AdjustTo(live), Hashes);

        var stores = PrometheusForecast
            .ComputeForecast(desired.AdjustTo(live), live)
            .Trace.SelectMany(traced => planner.ListWrites((PrometheusLive)traced.Before, (ServerStep)traced.Step))
            .OfType<ObjectWrite.Store>()
            .ToLookup(store => store.Kind);

        Assert.Equal(changesRules, stores["ConfigMap"].Any());
        Assert.Equal(
            changesRules,
            stores["ConfigMap"].Any(store => string.Concat(store.PublicData!.Values).Contains(expression, StringComparison.Ordinal))
        );
        Assert.All(stores["Secret"], store => Assert.Null(store.PublicData));
    }

    private static PrometheusDesired WithRule(string interval, string expression) =>
        Of(
            (
                "main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.5.3, ruleSelector: {}, scrapeInterval: {{interval}} }
                ---
                apiVersion: monitoring.coreos.com/v1
                kind: PrometheusRule
                metadata: {name: main, namespace: monitoring}
                spec: {groups: [{name: a, rules: [{alert: Down, expr: {{expression}} }]}]}
                """
            )
        );
}
