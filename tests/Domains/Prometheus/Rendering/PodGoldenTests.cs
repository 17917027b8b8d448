using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Reconcile.Tests;
using k8s;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusScene;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Compares each rendered StatefulSet, including the hashes that identify outdated pods, with a golden file. If a golden file changes, the
/// affected pods restart at the first manifest change after an operator upgrade. Set <c>UPDATE_GOLDEN=1</c> to rewrite the files.
/// </summary>
public sealed class PodGoldenTests
{
    private static readonly string Folder = GoldenFolder.At("Domains/Prometheus/golden-pods");
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static TheoryData<string> Cases =>
        [.. Directory.GetFiles(Folder, "*.yaml").Select(file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Cases))]
    public void StatefulSet_matches_the_golden_file(string name)
    {
        var desired = Of(("clusters/main.yaml", File.ReadAllText(Path.Combine(Folder, $"{name}.yaml"), Encoding.UTF8)));
        var rendered = KubernetesJson.Serialize(PrometheusRendering.StatefulSet(desired, 0, desired.Replicas));
        var text = JsonSerializer.Serialize(JsonSerializer.Deserialize<JsonElement>(rendered), Indented) + "\n";
        var expected = Path.Combine(Folder, $"{name}.json");
        if (GoldenFolder.Updating)
        {
            File.WriteAllText(expected, text);
        }

        Assert.Equal(File.Exists(expected) ? File.ReadAllText(expected) : "", text);
    }
}
