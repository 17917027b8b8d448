using System.Diagnostics;
using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.Domains.Prometheus.Configuration.Selection;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Verifies that if <c>enforcedNamespaceLabel</c> is set, rules read only the series of their own namespace.</summary>
[Tier(Tier.Test)]
public sealed class ScopedExpressionTests
{
    /// <summary>promtool serves as the reference, because it uses the Prometheus parser.</summary>
    [Theory]
    [InlineData("up", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("up == 0", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("sum(up)", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("up{job=\"api\"} offset 5m", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("up{namespace=\"other\",job=\"api\"}")]
    [InlineData("up{job=~\"a,b|{c}\", namespace!~\"x\",}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("{__name__=~\"node_.*\"}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("{\"dotted.name\", job='a'}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("sum by (job, namespace) (rate(http_requests_total{code=~\"5..\"}[5m])) / ignoring(code) group_left sum(up)")]
    [InlineData("sum(rate(a:b:rate5m[5m:1m] offset -1h)) without (pod) > bool 2 and on() vector(1)", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("histogram_quantile(0.99, sum by (le) (rate(latency_bucket[5m])))", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("label_replace(up, \"a\", \"$1\", \"b\", \"(up|down){1}\")", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("count_values without (x) (\"version\", build_info) unless absent(up{job=\"x\"})")]
    [InlineData("0 - a ^ 2 + .5 * Inf - NaN + 0x1f + 1e3 * rate(b[10m] @ end())", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("topk(3, a) or bottomk by (x) (3, b) atan2 c", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("max_over_time(deriv(rate(distance[5s])[30s:5s])[10m:])", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("a # up\n  * on(job) group_right(pod) b", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("time() - process_start_time_seconds", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("up{job=\"x\" # }\n}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("up{job=\"x\" # the API\n}", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("up{ # of \"all, \n  job=\"x\", # namespace=\"a\"\r  namespace # theirs\n  =\"other\"}")]
    [InlineData("a # up\r + b", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("sum BY (job) (up) + SUM(up) Without # (\n (a, # )\n b) > BOOL 1", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("sum_over_time(up[5m # ] '\n]) - up", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("sum(by) + without and on(a) and", Traits = [Tier.Trait, Tier.Long])]
    public async Task Namespace_matcher_is_injected_as_promtool_injects_it(string expression)
    {
        var expected = await PromqlAsync("label-matchers", "set", expression, "namespace", "team-a");

        Assert.Equal(expected, await PromqlAsync("format", ScopedExpression.Rewrite(expression, "namespace", "team-a")));
    }

    /// <summary>
    /// The expected values are written out, because the promtool that the tests use does not support the <c>fill</c> modifier.
    /// </summary>
    [Theory]
    [InlineData("a + fill(0) b", "a{n=\"x\"} + fill(0) b{n=\"x\"}")]
    [InlineData("a + on(c) FILL_LEFT (-1) fill_right(1) b", "a{n=\"x\"} + on(c) FILL_LEFT (-1) fill_right(1) b{n=\"x\"}")]
    [InlineData("fill - fill_left", "fill{n=\"x\"} - fill_left{n=\"x\"}")]
    public void Operand_after_a_fill_modifier_is_scoped(string expression, string scoped) =>
        Assert.Equal(scoped, ScopedExpression.Rewrite(expression, "n", "x"));

    [Theory]
    [InlineData("up{job=\"x\" ")]
    [InlineData("up{job=\"x\" # }")]
    public async Task Invalid_expression_stays_invalid_after_scoping(string expression)
    {
        var (exitCode, _, errors) = await RunAsync("format", ScopedExpression.Rewrite(expression, "n", "x"));

        Assert.NotEqual(0, exitCode);
        Assert.Contains("inside braces", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "expr: sum(up{namespace=\"team-a\"})", "namespace: team-a")]
    [InlineData("excludedFromEnforcement: [{resource: prometheusrules, namespace: team-a}]", "expr: sum(up)", "namespace: team-b")]
    public void Rule_expressions_and_labels_are_restricted_to_their_namespace(string excluded, string expression, string label)
    {
        var rule = Planning.PrometheusTestStates.Of(
            (
                "main.yaml",
                $$$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec:
                  enforcedNamespaceLabel: namespace
                  {{{excluded}}}
                ---
                apiVersion: monitoring.coreos.com/v1
                kind: PrometheusRule
                metadata: {name: a, namespace: team-a}
                spec: {groups: [{name: a, rules: [{alert: Down, expr: sum(up), labels: {namespace: team-b}}]}]}
                """
            )
        );
        var input = SelectedObjects.CreateInput(rule.Manifest.Prometheus, rule.Manifest.Objects);

        var text = RuleFile.Render(Assert.Single(rule.Manifest.Objects), input);

        Assert.Contains(
            expression,
            text.Replace("'", "", StringComparison.Ordinal)
                .Replace("\\\"", "\"", StringComparison.Ordinal)
                .Replace("expr: \"", "expr: ", StringComparison.Ordinal),
            StringComparison.Ordinal
        );
        Assert.Contains(label, text, StringComparison.Ordinal);
    }

    private static async Task<string> PromqlAsync(params string[] arguments)
    {
        var (exitCode, output, errors) = await RunAsync(arguments);
        Assert.True(exitCode == 0, errors);
        return output;
    }

    private static async Task<(int ExitCode, string Output, string Errors)> RunAsync(params string[] arguments)
    {
        var promtool = Path.Combine(Binaries.Folder, "prometheus", Binaries.Prometheus(Binaries.Newest), "promtool");
        var start = new ProcessStartInfo(promtool, ["--experimental", "promql", .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);
        var errors = await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return (process.ExitCode, await output, errors);
    }
}
