using GitOpsOperator.Domains.Prometheus.Configuration.Rules;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Tests rule expressions that are crafted to make the operator spend excessive CPU time.</summary>
[Tier(Tier.Test)]
public sealed class HostileExpressionTests
{
    private static readonly string[] Pieces =
    [
        "up",
        "{",
        "}",
        "(",
        ")",
        "[5m]",
        "[",
        "\"",
        "'",
        "`",
        "\\",
        "=",
        "=~",
        ",",
        "#",
        "\n",
        " ",
        " by ",
        " and ",
        "sum(",
        "offset ",
        "1",
        "é",
    ];

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Trait, Tier.Storm])]
    public void Hostile_expression_is_scoped_in_time_proportional_to_its_length(bool thorough) =>
        HostileText.Read(text => ScopedExpression.Rewrite(text, "namespace", "shop"), Pieces, thorough, thorough ? 1_000_000 : 100_000);

    [Theory]
    [InlineData(false)]
    [InlineData(true, Traits = [Tier.Trait, Tier.Long])]
    public void Hostile_duration_is_parsed_in_time_proportional_to_its_length(bool thorough) =>
        HostileText.Read(text => _ = PrometheusDuration.TryParse(text, out _), ["1", "0", "m", "s", "ms", "y", "é", " "], thorough);
}
