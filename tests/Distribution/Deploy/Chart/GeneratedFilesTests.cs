using System.Text.Encodings.Web;

namespace GitOpsOperator.Distribution.Tests.Deploy.Chart;

/// <summary>Checks that the generated files in deploy/ are up to date.</summary>
public sealed class GeneratedFilesTests
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    [Fact]
    [Tier(Tier.Test)]
    public async Task Plain_manifests_match_the_chart_and_versions_match_the_image_list()
    {
        var token = TestContext.Current.CancellationToken;
        await Helm.RunAsync(token, "version");
        var folder = Directory.CreateTempSubdirectory("manifests-");
        try
        {
            var (code, text) = await Programs.RunAsync(Checkout.File("scripts", "render-manifests.sh"), [folder.FullName], "", token);

            Assert.True(code == 0, text);
            var files = folder.GetFiles("*", SearchOption.AllDirectories);
            Assert.NotEmpty(files);
            foreach (var name in files.Select(file => Path.GetRelativePath(folder.FullName, file.FullName)))
            {
                var expected = await File.ReadAllTextAsync(Path.Combine(folder.FullName, name), token);
                var actual = await File.ReadAllTextAsync(Path.Combine(Checkout.Deploy, name), token);
                Assert.True(expected == actual, $"deploy/{name} differs from the chart. Edit the chart, and then run make manifests.");
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Only the schema of <c>config</c> is generated. To update it, set UPDATE_DOCS=1.</summary>
    [Fact]
    public void Chart_configuration_schema_matches_the_code()
    {
        var schema = JsonNode.Parse(File.ReadAllText(Checkout.File("deploy", "chart", "values.schema.json")))!;
        schema["properties"]!["config"] = ConfigurationSchema.Write();

        GeneratedPage.Matches(schema.ToJsonString(Indented) + "\n", "deploy", "chart", "values.schema.json");
    }
}
