using GitOpsOperator.Domains.Prometheus.Configuration;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Compares the operator's configurations with the configurations that prometheus-operator renders for its own test cases.
/// </summary>
public sealed class UpstreamRenderingTests(ITestOutputHelper output)
{
    [Fact]
    public void Configurations_match_the_prometheus_operator_output() => Compare(UpstreamCase.Folder);

    /// <summary>
    /// The operator keeps the key order of the earlier prometheus-operator release. The order has no meaning, but changing it would reload
    /// every Prometheus.
    /// </summary>
    [Fact]
    public void Configurations_match_a_later_prometheus_operator_except_for_key_order() =>
        Compare(UpstreamCase.LaterFolder, inAnyOrder: true);

    private void Compare(string? folder, bool inAnyOrder = false)
    {
        var files = Cases(folder, "*.input.json");
        var differences = files
            .Select(file => (Case: Path.GetFileName(file), Difference: Difference(file, inAnyOrder)))
            .Where(found => found.Difference is not null)
            .ToArray();
        output.WriteLine($"golden: {files.Length - differences.Length} of {files.Length}");
        Assert.Empty(differences);
    }

    [Fact]
    public void Input_rejected_by_prometheus_operator_is_rejected()
    {
        foreach (var file in Cases(UpstreamCase.Folder, "errors/*.json"))
        {
            var result = PrometheusConfiguration.Render(UpstreamCase.Read(file));
            Assert.True(result.Configuration is null, $"{file} was rendered");
            Assert.Contains(result.Notes, note => note.IsError);
            output.WriteLine($"{Path.GetFileName(file)}: {result.Notes.First(note => note.IsError)}");
        }
    }

    [Fact]
    public void Rendering_is_deterministic() =>
        Assert.All(Cases(UpstreamCase.Folder, "*.input.json"), file =>
            Assert.Equal(
                PrometheusConfiguration.Render(UpstreamCase.Read(file)).Text,
                PrometheusConfiguration.Render(UpstreamCase.Read(file)).Text
            )
        );

    private static string[] Cases(string? folder, string pattern)
    {
        Assert.SkipWhen(
            folder is null,
            "no folder of golden cases: GOLDEN_DIR and GOLDEN_LATER_DIR name none, and none is in shared/ beside or above the checkout"
        );
        var files = Directory.GetFiles(folder!, pattern);
        Assert.NotEmpty(files);
        return [.. files.Order(StringComparer.Ordinal)];
    }

    private static string? Difference(string file, bool inAnyOrder)
    {
        var result = PrometheusConfiguration.Render(UpstreamCase.Read(file));
        return result.Text is { } text
            ? YamlComparison.FirstDifference(
                File.ReadAllText(file.Replace(".input.json", ".expected.yml", StringComparison.Ordinal)),
                text,
                inAnyOrder
            )
            : $"refused: {string.Join("; ", result.Notes.Where(note => note.IsError).Select(note => note.Message))}";
    }
}
