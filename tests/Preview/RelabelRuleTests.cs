using GitOpsOperator.Demo;

namespace GitOpsOperator.Preview.Tests;

/// <summary>Targets and alerts use the same relabeling code, so promtool's service discovery check provides the expected labels.</summary>
[Tier(Tier.Test)]
public sealed class RelabelRuleTests
{
    private const string Rules = """
        - {source_labels: [a, b, none], regex: '(.+)-(.+);(.*);', target_label: 'c_$2', replacement: '${1}x$1x$3$$'}
        - {source_labels: [a], regex: '(?P<first>.).*', target_label: d, replacement: $first}
        - {source_labels: [a], regex: One, target_label: unanchored, replacement: x}
        - {source_labels: [a], action: hashmod, modulus: 1000, target_label: e}
        - {source_labels: [a], action: lowercase, target_label: f}
        - {source_labels: [b], action: uppercase, target_label: g}
        - {action: labelmap, regex: 'c_(.*)', replacement: m_$1}
        - {source_labels: [c_two], action: keepequal, target_label: m_two}
        - {source_labels: [a], action: dropequal, target_label: f}
        - {source_labels: [b], action: keep, regex: x|three}
        - {action: labeldrop, regex: a}
        - {action: labelkeep, regex: '[^b].*'}
        """;

    [Fact]
    public async Task Actions_agree_with_Prometheus()
    {
        using var checkout = new PreviewCheckout("").Write(
            "config",
            $"scrape_configs:\n- job_name: test\n  static_configs: [{{targets: ['127.0.0.1:1'], labels: {{a: One-two, b: three}}}}]\n"
                + $"  relabel_configs:\n  {Rules.ReplaceLineEndings("\n  ")}"
        );
        var promtool = $"{Binaries.Folder}/prometheus/{Binaries.FindLatest("prometheus")}/promtool";
        var output = await ProgramRun.OutputAsync(
            [promtool, "check", "service-discovery", "--timeout=3s", $"{checkout.Git.Work}/config", "test"],
            null,
            TestContext.Current.CancellationToken
        );
        var expected = JsonNode.Parse(output)![0]!["labels"]!
            .AsObject()
            .Where(label => label.Key is not (['_', ..] or "job" or "instance"));

        var labels = ((ConfigSequence)ConfigParser.Parse(Rules)!).Aggregate(
            AlertLabels.None.With("a", "One-two").With("b", "three"),
            (result, rule) => new RelabelRule((ConfigMapping)rule).Apply(result)!
        );

        Assert.Equal(expected.Select(label => $"{label}").Order(), labels.KnownValues.Select(label => $"{label}").Order());
    }

    [Theory, InlineData("{source_labels: [pod], action: drop}"), InlineData("{regex: '[[:alpha:]]', target_label: a}")]
    public void Undecidable_rule_is_not_guessed(string rule) =>
        Assert.Throws<RelabelingException>(() => new RelabelRule((ConfigMapping)ConfigParser.Parse(rule)!).Apply(AlertLabels.Any));
}
