using System.Text.Json.Nodes;
using GitOpsOperator.Operator.Commands;

namespace GitOpsOperator.Operator.Tests.Commands;

/// <summary>What only promtool can say of a rule: a CI job is told before the operator is.</summary>
public sealed class ValidateExpressionsTests : IDisposable
{
    private const string Rules = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata: {name: NAME}
        spec:
          groups:
          - name: a
            rules:
            - {alert: Down, expr: "EXPRESSION"}
        ---

        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("expressions-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    [Tier(Tier.Test)]
    public async Task An_expression_that_promtool_refuses_is_an_error_of_its_document()
    {
        var (code, said) = await ValidateAsync(Promtool.Versions);

        Assert.Equal(4, code);
        Assert.Matches(
            """rules\.yaml:17:27: error: spec\.groups\[0\]\.rules\[0\]: promtool [^:]+: group .*"=" \[prometheus-refuses\]""",
            said
        );
        Assert.EndsWith("0 clusters and 2 rules in 1 file: 1 error, 0 warnings\n", said);
    }

    [Fact]
    public async Task Without_promtool_it_is_said_that_nobody_has_read_them()
    {
        var (code, said) = await ValidateAsync(_folder.FullName);

        Assert.Equal(0, code);
        Assert.Matches("^.+ 2 PrometheusRules were not validated.+ --promtool", said);
    }

    [Fact]
    public async Task Programs_are_told_as_well_that_nobody_has_read_them()
    {
        var (_, said) = await ValidateAsync(_folder.FullName, "json");

        var unread = Assert.Single(JsonNode.Parse(said)!["notChecked"]!.AsArray());
        Assert.Contains("2 PrometheusRules were not validated", $"{unread}", StringComparison.Ordinal);
    }

    private async Task<(int Code, string Said)> ValidateAsync(string promtool, string format = "text")
    {
        var file = Path.Combine(_folder.FullName, "rules.yaml");
        await File.WriteAllTextAsync(
            file,
            Rules.Replace("NAME", "good").Replace("EXPRESSION", "up == 0") + Rules.Replace("NAME", "bad").Replace("EXPRESSION", "up = 0"),
            TestContext.Current.CancellationToken
        );
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync(
            ["validate", file, "--promtool", promtool, "--output", format],
            Modules.Create,
            new() { Output = output }
        );
        return (code, output.ToString());
    }
}
