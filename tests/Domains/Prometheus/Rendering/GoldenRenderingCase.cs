using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Configuration.Selection;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>
/// Reads the test cases in the <c>golden</c> folder. In each case, <c>input.yaml</c> defines one Prometheus and its resources, and each
/// shard has an expected configuration file.
/// </summary>
internal static class GoldenRenderingCase
{
    public static readonly string Folder = GoldenFolder.At("Domains/Prometheus/golden");

    public static IEnumerable<string> Names =>
        Directory.GetDirectories(Folder).Select(folder => Path.GetFileName(folder)!).Order(StringComparer.Ordinal);

    public static RenderingInput Read(string name)
    {
        var content = File.ReadAllBytes(Path.Combine(Folder, name, "input.yaml"));
        var state = new ManifestReader(MonitoringKind.All).Read([new("input.yaml", name, content)]);

        // One case checks how each release expands an environment variable in an external label.
        Assert.All(state.Findings, finding =>
            Assert.Equal(("unresolved-variable", "spec.externalLabels.cluster"), (finding.Rule, finding.Field))
        );
        var manifest = Assert.IsType<PrometheusManifest>(Assert.Single(state.Manifests));
        var prometheus = manifest.Prometheus;
        var others = manifest.Objects;
        Assert.All(others, document => Assert.True(MonitorSelection.Evaluate(prometheus, document, namespaceLabels: null).IsSelected));
        return SelectedObjects.CreateInput(prometheus, others) with
        {
            Values = new(
                ImmutableDictionary<ValueReference, string>
                    .Empty.Add(new(IsSecret: true, "monitoring", "credentials", "username"), "reader")
                    .Add(new(IsSecret: true, "monitoring", "credentials", "password"), "a: \"secret\" #")
            ),
        };
    }
}
