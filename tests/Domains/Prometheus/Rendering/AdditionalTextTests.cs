using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

public sealed class AdditionalTextTests
{
    [Fact]
    public void Additional_jobs_keep_their_values_and_get_sharding_rules()
    {
        var rendered = Render("- job_name: \"010\"\n  scrape_timeout: 5s\n  honor_labels: true\n  sample_limit: 10\n", shards: 2);
        var (job, rules) = Split(rendered.Text!);
        Assert.Equal("- job_name: \"010\"\n  scrape_timeout: 5s\n  honor_labels: true\n  sample_limit: 10\n", job);
        Assert.Contains("modulus: 2", rules, StringComparison.Ordinal);
    }

    [Fact]
    public void Job_with_its_own_hashmod_rule_is_left_unchanged()
    {
        const string Job =
            "- job_name: own\n  relabel_configs:\n  - source_labels:\n    - __address__\n    modulus: 3\n    action: hashmod\n";
        Assert.EndsWith("scrape_configs:\n" + Job, Render(Job, shards: 2).Text);
    }

    [Theory]
    [InlineData("job_name: a")]
    [InlineData("- a\n- b")]
    [InlineData("- {a: [}")]
    [InlineData("- ? [a]\n  : b")]
    [InlineData("- a: *nowhere")]
    public void Malformed_job_list_is_rejected_without_revealing_its_content(string text)
    {
        var result = Render("# password\n" + text, shards: 1);
        Assert.Null(result.Configuration);
        Assert.DoesNotContain("password", Assert.Single(result.Notes).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void YAML_alias_bomb_is_rejected()
    {
        var levels = string.Concat(
            Enumerable.Range(1, 9).Select(level => $"  l{level}: &l{level} [{string.Join(", ", Enumerable.Repeat($"*l{level - 1}", 9))}]\n")
        );
        Assert.Null(Render($"- l0: &l0 [a]\n{levels}", shards: 1).Configuration);
    }

    private static RenderingResult Render(string jobs, int shards) =>
        PrometheusConfiguration.Render(
            new()
            {
                Namespace = "monitoring",
                Name = "main",
                Spec = SpecNode.Parse($$"""{"scrapeInterval":"30s","evaluationInterval":"30s","shards":{{shards}}}"""),
                Version = PrometheusVersion.Parse("3.5.3"),
                AdditionalScrapeConfigs = jobs,
            }
        );

    private static (string Job, string Rules) Split(string text)
    {
        var jobs = text[(text.IndexOf("scrape_configs:\n", StringComparison.Ordinal) + 16)..];
        var rules = jobs.IndexOf("  relabel_configs:", StringComparison.Ordinal);
        return (jobs[..rules], jobs[rules..]);
    }
}
