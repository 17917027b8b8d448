using System.Text;

namespace GitOpsOperator.Specs.Tests.Manifests;

/// <summary>
/// Each folder in <c>golden</c> is one test case, with a manifest in <c>input.yaml</c> and the reader's output in <c>expected.txt</c>.
/// Cases whose names start with <c>from-</c> are read with the kinds of other operators enabled. Set <c>UPDATE_GOLDEN=1</c> to rewrite the
/// expected output, and then review the diff.
/// </summary>
public sealed class GoldenTests
{
    public static TheoryData<string> Cases =>
        [.. Directory.GetDirectories(SourceTree.Golden).Select(folder => Path.GetFileName(folder)!).Order()];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Validation_output_matches_the_golden_file(string name)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var folder = Path.Combine(SourceTree.Golden, name);
        var input = await File.ReadAllBytesAsync(Path.Combine(folder, "input.yaml"), cancellation);
        var kinds = name.StartsWith("from-", StringComparison.Ordinal) ? ManifestKinds.AllAndOthers : ManifestKinds.All;
        var actual = Render(new ManifestReader(kinds).Read([SpecManifests.File("input.yaml", input)]));
        var expectedFile = Path.Combine(folder, "expected.txt");
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            await File.WriteAllTextAsync(expectedFile, actual, cancellation);
        }

        Assert.Equal(await File.ReadAllTextAsync(expectedFile, cancellation), actual);
    }

    [Fact]
    public async Task Every_rule_has_a_golden_case_or_a_listed_exemption()
    {
        // These rules need binary content, large inputs or a policy, which a golden case cannot provide. LimitsTests, EncodingTests,
        // PolicyTests, PodPrivilegeTests and EtcdSpecSizeTests cover them. No known manifest triggers reader-failed, so ManifestReaderTests
        // simulates that failure.
        string[] elsewhere =
        [
            "too-many-files",
            "too-many-bytes",
            "file-name",
            "file-size",
            "too-many-documents",
            "too-many-nodes",
            "not-utf8",
            "annotation",
            "reader-failed",
            "spec-size",
            "kind-not-allowed",
            "namespace-not-allowed",
            "image-not-allowed",
            "deletion-not-allowed",
            "privilege-not-allowed",
            "service-account-not-allowed",
            "import-not-allowed",
            "service-not-allowed",
        ];
        var output = new StringBuilder();
        foreach (var file in Directory.GetFiles(SourceTree.Golden, "expected.txt", SearchOption.AllDirectories))
        {
            output.Append(await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken));
        }

        Assert.DoesNotContain(ManifestKinds.Rules, rule =>
            !elsewhere.Contains(rule.Id) && !output.ToString().Contains($"[{rule.Id}]", StringComparison.Ordinal)
        );
    }

    private static string Render(DesiredState state)
    {
        var text = new StringBuilder();
        foreach (var finding in state.Findings)
        {
            text.Append(finding).Append('\n');
        }

        var subjects = state.Findings.Select(finding => finding.Subject?.ToString() ?? "unknown").Distinct();
        text.Append("about: ").AppendJoin(", ", subjects).Append('\n');
        text.Append("clusters: ")
            .AppendJoin(", ", state.Manifests.Select(manifest => $"{manifest.Key} at line {manifest.Location.Line}"))
            .Append('\n');
        return text.ToString();
    }
}
