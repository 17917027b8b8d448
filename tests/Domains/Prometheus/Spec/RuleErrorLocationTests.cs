using GitOpsOperator.Domains.Prometheus.Cli;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Monitoring.Checking;

namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

/// <summary>Verifies that a promtool error is reported at the rule's line in the original manifest.</summary>
[Tier(Tier.Test)]
public sealed class RuleErrorLocationTests
{
    private const string Documents = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main}
        spec: {ruleSelector: {}}
        ---
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: shop}
        spec:
          groups:
          - name: first
            rules: [{alert: A, expr: up}, {alert: B, expr: up}]
          - name: the "second"
            rules:
            - {alert: A, expr: up}
            - alert: B
              expr: EXPRESSION
              labels: {team: "LABEL"}
        """;

    [Theory]
    [InlineData(Binaries.Newest, "up = 1", "a")]
    [InlineData(Binaries.Newest, "up", "{{ open")]
    [InlineData(Binaries.Old, "up = 1", "a")]
    public async Task Invalid_rule_is_reported_at_the_location_of_its_expression(string release, string expression, string label)
    {
        var text = Documents.Replace("EXPRESSION", expression, StringComparison.Ordinal).Replace("LABEL", label, StringComparison.Ordinal);
        var rule = Assert.Single(PrometheusTestStates.Of(("rules.yaml", text)).Manifest.Objects);
        var version = PrometheusVersion.Parse(Binaries.Prometheus(release));
        using var promtool = new PromtoolCheck(Path.Combine(Binaries.Folder, "prometheus"));

        var error = await promtool.CheckRulesAsync(version, RuleFile.Render(rule, version), [], TestContext.Current.CancellationToken);
        var finding = ExpressionCheck.CreateFinding(rule, Assert.IsType<ToolResult.Invalid>(error).Error);

        Assert.Equal(new("rules.yaml", 17, 13), finding.Location);
        Assert.Equal("spec.groups[1].rules[1]", finding.Field);
        Assert.StartsWith("promtool validation failed: group ", finding.Message, StringComparison.Ordinal);
    }
}
