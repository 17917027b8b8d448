using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Deploy.Chart;

/// <summary>
/// Checks that the chart files generated from deploy/ and from the code are up to date. Set UPDATE_DOCS=1 to regenerate them.
/// </summary>
public sealed class ChartTemplatesTests
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    [Fact]
    public void Chart_templates_match_the_deploy_manifests()
    {
        foreach (var (path, text) in ChartTemplates.Write())
        {
            GeneratedPage.Matches(text, ["deploy", "chart", .. path.Split('/')]);
        }
    }

    /// <summary>Only the <c>config</c> value is generated. The other values are maintained manually.</summary>
    [Fact]
    public void Default_chart_configuration_matches_the_deploy_configuration()
    {
        var values = File.ReadAllText(Checkout.File("deploy", "chart", "values.yaml"));
        var at = values.IndexOf("\nconfig:\n", StringComparison.Ordinal) + 1;
        Assert.True(at > 0, "values.yaml has no config");

        GeneratedPage.Matches(values[..at] + ChartTemplates.Configuration(), "deploy", "chart", "values.yaml");
    }

    /// <summary>Only the schema of <c>config</c> is generated. The rest of the schema is maintained manually.</summary>
    [Fact]
    public void Chart_configuration_schema_matches_the_code()
    {
        var schema = JsonNode.Parse(File.ReadAllText(Checkout.File("deploy", "chart", "values.schema.json")))!;
        schema["properties"]!["config"] = ConfigurationSchema.Write();

        GeneratedPage.Matches(schema.ToJsonString(Indented) + "\n", "deploy", "chart", "values.schema.json");
    }
}
