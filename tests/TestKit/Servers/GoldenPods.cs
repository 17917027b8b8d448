using System.Text.Encodings.Web;
using GitOpsOperator.TestKit.Manifests;
using k8s;

namespace GitOpsOperator.TestKit.Servers;

/// <summary>Manifests with golden files of their rendered objects. Set <c>UPDATE_GOLDEN=1</c> to rewrite the files.</summary>
internal sealed class GoldenPods(string domain)
{
    private static readonly JsonSerializerOptions Indented = new()
    {
        WriteIndented = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private readonly string _folder = GoldenFolder.At($"Domains/{domain}/golden-pods");

    public TheoryData<string> Cases =>
        [.. Directory.GetFiles(_folder, "*.yaml").Select(file => Path.GetFileNameWithoutExtension(file)).Order(StringComparer.Ordinal)];

    public string ReadManifest(string name) => File.ReadAllText(Path.Combine(_folder, $"{name}.yaml"));

    public void AssertMatches(string file, object rendered)
    {
        var text = JsonSerializer.Serialize(JsonSerializer.Deserialize<JsonElement>(KubernetesJson.Serialize(rendered)), Indented) + "\n";
        var expected = Path.Combine(_folder, file);
        if (GoldenFolder.Updating)
        {
            File.WriteAllText(expected, text);
        }

        Assert.Equal(File.Exists(expected) ? File.ReadAllText(expected) : "", text);
    }
}
