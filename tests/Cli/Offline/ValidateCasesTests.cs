namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary>
/// Runs <c>validate</c> on realistic manifests. Each NAME.yaml has a NAME.expect file with the expected results. Each line of that file is
/// <c>error LINE REGEX</c>, <c>warning LINE REGEX</c>, <c>clean</c>, <c>not REGEX</c> or <c>clusters N</c>.
/// </summary>
public sealed partial class ValidateCasesTests
{
    [Fact]
    public async Task Validate_output_matches_the_expectations_of_each_case_file()
    {
        var folder = CaseFolder.Find("cases", "CASES_DIR");
        Assert.SkipWhen(
            folder is null,
            "no folder of cases: CASES_DIR names none, and there is no shared/cases beside or above the checkout"
        );
        var cases = Directory
            .GetFiles(Path.Combine(folder!, "validate"), "*.yaml", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .ToArray();
        Assert.NotEmpty(cases);

        var shortfalls = new List<string>();
        foreach (var file in cases)
        {
            using var output = new StringWriter();
            var code = await CommandLine.RunAsync(["validate", file], Modules.Create, new() { Output = output, Error = output });
            shortfalls.AddRange(
                File.ReadAllLines(Path.ChangeExtension(file, ".expect"))
                    .Where(line => !IsMet(line, code, output.ToString()))
                    .Select(line => $"{Path.GetFileName(file)} wants '{line}', and is told: {output}")
            );
        }

        Assert.Empty(shortfalls);
    }

    private static bool IsMet(string expectation, int code, string output)
    {
        var findings = Finding().Matches(output);
        var word = expectation.Split(' ')[0];
        var rest = expectation[(expectation.IndexOf(' ') + 1)..];
        return word switch
        {
            "clean" => code == 0 && findings.All(finding => finding.Groups["level"].Value != "error"),
            "not" => findings.All(finding => !Regex.IsMatch(finding.Groups["text"].Value, rest, RegexOptions.IgnoreCase)),
            "clusters" => Regex.IsMatch(output, $@"\b{rest} clusters?\b"),
            _ => findings.Any(finding =>
                word.Split('|').Contains(finding.Groups["level"].Value)
                && rest.Split(' ')[0].Split('|') is var lines
                && (lines is ["-"] || lines.Contains(finding.Groups["line"].Value))
                && Regex.IsMatch(finding.Groups["text"].Value, rest[(rest.IndexOf(' ') + 1)..], RegexOptions.IgnoreCase)
            ),
        };
    }

    [GeneratedRegex(@":(?<line>[0-9]+):[0-9]+: (?<level>error|warning): (?<text>.*)")]
    private static partial Regex Finding();
}
