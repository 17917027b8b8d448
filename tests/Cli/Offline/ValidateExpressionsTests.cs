namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary><c>validate</c> runs promtool, so that a CI job detects invalid rule expressions before they reach the operator.</summary>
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
    public async Task Expression_rejected_by_promtool_is_an_error_at_its_manifest_location()
    {
        var (code, output) = await ValidateAsync(Promtool.Versions);

        Assert.Equal(4, code);
        Assert.Matches(
            """rules\.yaml:17:27: error: spec\.groups\[0\]\.rules\[0\]: promtool [^:]+: group .*"=" \[prometheus-refuses\]""",
            output
        );
        Assert.EndsWith("0 clusters and 2 rules in 1 file: 1 error, 0 warnings\n", output);
    }

    [Fact]
    public async Task Missing_promtool_is_reported_as_unvalidated_rules()
    {
        var (code, output) = await ValidateAsync(_folder.FullName);

        Assert.Equal(0, code);
        Assert.Matches("^.+ 2 PrometheusRules were not validated.+ --promtool", output);
    }

    [Fact]
    public async Task JSON_output_lists_unvalidated_rules_under_notChecked()
    {
        var (_, output) = await ValidateAsync(_folder.FullName, "json");

        var unread = Assert.Single(JsonNode.Parse(output)!["notChecked"]!.AsArray());
        Assert.Contains("2 PrometheusRules were not validated", $"{unread}", StringComparison.Ordinal);
    }

    private async Task<(int Code, string Output)> ValidateAsync(string promtool, string format = "text")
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
