using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Operator.Tests.Deploy.Chart;

/// <summary>What of the chart is written from deploy/ and from the code is up to date. With UPDATE_DOCS=1 it is written instead.</summary>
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

    /// <summary>People write the other values.</summary>
    [Fact]
    public void Default_chart_configuration_matches_the_deploy_configuration()
    {
        var values = File.ReadAllText(Checkout.File("deploy", "chart", "values.yaml"));
        var at = values.IndexOf("\nconfig:\n", StringComparison.Ordinal) + 1;
        Assert.True(at > 0, "values.yaml has no config");

        GeneratedPage.Matches(values[..at] + ChartTemplates.Configuration(), "deploy", "chart", "values.yaml");
    }

    /// <summary>People write the schema of the other values.</summary>
    [Fact]
    public void Chart_configuration_schema_matches_the_code()
    {
        var schema = JsonNode.Parse(File.ReadAllText(Checkout.File("deploy", "chart", "values.schema.json")))!;
        schema["properties"]!["config"] = ConfigurationSchema.Write();

        GeneratedPage.Matches(schema.ToJsonString(Indented) + "\n", "deploy", "chart", "values.schema.json");
    }
}
