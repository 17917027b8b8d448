using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Plans and <c>preview</c> have the same doubts about a rule.</summary>
public sealed class AlertJudgmentTests
{
    [Theory, InlineData(ReplayFailureKind.EvaluationError, 1), InlineData(ReplayFailureKind.NotReplayed, 0)]
    public void Plan_reports_a_new_rule_that_the_server_cannot_evaluate(ReplayFailureKind kind, int expected)
    {
        var route = AlertRoute.CreateUnknown("no routes");
        var outcome = new RuleOutcome(new() { Failure = new(kind, "the query failed") }, route, route);
        var review = new Review
        {
            Head = "",
            TotalClusterCount = 0,
            Clusters = [],
            Alerts = new([new(Cluster: null, "New", Before: null, outcome) { Name = "New" }], [], []),
        };

        Assert.Equal(expected, review.NotChecked.Count(check => check.StartsWith("whether New can fire", StringComparison.Ordinal)));
    }

    [Fact, Tier(Tier.Test)]
    public async Task Headline_of_preview_names_an_existing_alert_with_a_new_warning()
    {
        await using var server = await MockPrometheus.StartAsync();
        var rules = PreviewCheckout.RuleFile("alert: Down, expr: up == 0");
        using var checkout = new PreviewCheckout($"http://127.0.0.1:{server.Port}", ("rules.yml", rules));

        var (_, output, _) = await checkout.Write("rules.yml", rules.Replace("up == 0", "typo == 0")).RunAsync("--output=json");

        Assert.Contains("Not checked: whether Down can still fire", $"{JsonNode.Parse(output)!["summary"]}");
    }
}
