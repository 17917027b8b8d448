using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Plans.Text;

namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>Tests the format of configuration diffs, and verifies that they never reveal secrets.</summary>
public sealed class ConfigurationDiffTests
{
    private const string Before = """
        global:
          scrape_interval: 30s
        scrape_configs:
        - job_name: kept
          scrape_interval: 30s
          metrics_path: /metrics
          scheme: http
          basic_auth:
            username: reader
            password: old-password
          static_configs:
          - targets: [a:1]
        - job_name: gone
          authorization:
            credentials: token-of-gone
        remote_write:
        - url: https://user:in-the-url@far/write
          headers:
            X-Key: header-value
        """;

    [Fact]
    public void Diff_shows_each_changed_job_with_context_lines()
    {
        var after = Before
            .Replace("scrape_interval: 30s\n  metrics_path", "scrape_interval: 10s\n  metrics_path", StringComparison.Ordinal)
            .Replace(
                "- job_name: gone\n  authorization:\n    credentials: token-of-gone\n",
                "- job_name: new\n  bearer_token: token-of-new\n",
                StringComparison.Ordinal
            );

        var diffs = ConfigurationDiff.ComputeDiffs(Files("1", Before), Files("2", after));

        Assert.Equal(["job kept", "job new", "job gone"], diffs.Select(diff => diff.Title));
        Assert.Contains("-scrape_interval: 30s", diffs[0].Lines);
        Assert.Contains("+scrape_interval: 10s", diffs[0].Lines);
        Assert.Contains(" job_name: kept", diffs[0].Lines);
        Assert.DoesNotContain(diffs[0].Lines, line => line.Contains("targets", StringComparison.Ordinal));
        Assert.Equal(["+job_name: new", "+bearer_token: (secret)"], diffs[1].Lines);
        Assert.Equal(["-job_name: gone", "-authorization:", "-  credentials: (secret)"], diffs[2].Lines);
    }

    [Fact]
    public void Diff_never_reveals_secrets()
    {
        var after = Before
            .Replace("old-password", "new-password", StringComparison.Ordinal)
            .Replace("header-value", "other-value", StringComparison.Ordinal)
            .Replace("/write", "/push", StringComparison.Ordinal)
            .Replace("metrics_path: /metrics", "metrics_path: /other", StringComparison.Ordinal);

        var plan = string.Join('\n', ConfigurationDiff.ComputeDiffs(Files("1", Before), Files("2", after)).SelectMany(diff => diff.Lines));

        Assert.Contains("+- url: https://(secret)@far/push", plan, StringComparison.Ordinal);
        Assert.Contains("+metrics_path: /other", plan, StringComparison.Ordinal);
        foreach (
            var secret in (string[])["old-password", "new-password", "reader", "header-value", "other-value", "in-the-url", "token-of-gone"]
        )
        {
            Assert.DoesNotContain(secret, plan, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Diff_is_empty_if_only_a_secret_changes_or_the_configuration_is_unparsable()
    {
        Assert.Empty(
            ConfigurationDiff.ComputeDiffs(
                Files("1", Before),
                Files("2", Before.Replace("old-password", "new-password", StringComparison.Ordinal))
            )
        );
        Assert.Empty(ConfigurationDiff.ComputeDiffs(Files("1", "a: [password: x"), Files("2", Before)));
    }

    [Fact]
    public void Diff_shows_changed_added_and_removed_rule_files()
    {
        const string rules = """
            groups:
            - name: api
              rules:
              - alert: Slow
                expr: latency > 1
                annotations:
                  runbook: https://user:in-the-url@docs/slow
            """;
        var was = Files("1", Before) with { Rules = [Marked(("monitoring-api.yaml", rules), ("monitoring-old.yaml", "groups: []\n"))] };
        var becomes = Files("1", Before) with
        {
            Rules =
            [
                Marked(
                    ("monitoring-api.yaml", rules.Replace("> 1", "> 2", StringComparison.Ordinal)),
                    ("monitoring-new.yaml", "groups: []\n")
                ),
            ],
        };

        var diffs = ConfigurationDiff.ComputeDiffs(was, becomes);

        Assert.Equal(
            ["rules monitoring-api.yaml", "rules monitoring-new.yaml", "rules monitoring-old.yaml"],
            diffs.Select(diff => diff.Title)
        );
        Assert.Contains("-    expr: latency > 1", diffs[0].Lines);
        Assert.Contains("+    expr: latency > 2", diffs[0].Lines);
        Assert.DoesNotContain(diffs[0].Lines, line => line.Contains("in-the-url", StringComparison.Ordinal));
        Assert.Equal(["+groups: []"], diffs[1].Lines);
        Assert.Equal(["-groups: []"], diffs[2].Lines);
    }

    [Fact]
    public void Secrets_from_the_configuration_are_masked_in_messages()
    {
        Assert.Equal(
            "cannot unmarshal !!str `(secret)` of (secret) into, see https://(secret)@far",
            ConfigurationSecrets.MaskMessage(
                "cannot unmarshal !!str `old-password` of token-of-gone into, see https://somebody:x@far",
                Before
            )
        );
        Assert.DoesNotContain(
            "old-password",
            ConfigurationSecrets.MaskMessage("old-password", "a: [password: x"),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Backticks_in_a_diff_cannot_close_the_Markdown_code_block()
    {
        var text = PlanMarkdown.Render(Plan(new TextDiff("job ```", ["+a: \"````\"", "+b: 1"])));

        Assert.Contains("\n`````diff\n# job ```\n+a: \"````\"\n+b: 1\n`````\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void Long_diff_is_truncated_with_a_summary_of_the_omitted_content()
    {
        var text = PlanText.Render(
            Plan(new TextDiff("job a", [.. Enumerable.Range(0, 200).Select(line => $"+{line}")]), new TextDiff("job b", ["+b"]))
        );

        Assert.Contains("# and 80 more lines", text, StringComparison.Ordinal);
        Assert.Contains("# and 1 more: job b", text, StringComparison.Ordinal);
    }

    private static PlanForecast Plan(params TextDiff[] diffs) =>
        new(new("prometheus", "default", "main"), "main.yaml:1", "c0ffee05", [], [], default, [], PlanVerdict.NothingToDo, null)
        {
            Noun = "replica",
            Diffs = [.. diffs],
        };

    private static MarkedRules Marked(params (string Name, string Text)[] files) =>
        new("digest", files.ToImmutableSortedDictionary(file => file.Name, file => file.Text, StringComparer.Ordinal));

    private static PrometheusFiles Files(string digest, string redacted) =>
        new([new(digest, "not looked at")], []) { RedactedText = redacted };
}
