using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Reconcile.Tests;
using k8s;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusScene;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// A StatefulSet as Kubernetes gets it, with the hashes by which pods are found outdated: where one of these files changes, pods of such a
/// document are restarted after an upgrade of the operator, at the document's next change. UPDATE_GOLDEN=1 rewrites them.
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
