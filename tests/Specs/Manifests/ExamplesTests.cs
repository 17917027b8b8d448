using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Specs.Tests.Manifests;

/// <summary>Validates the examples, because new users copy them.</summary>
public sealed class ExamplesTests
{
    [Fact]
    public void Examples_are_valid_without_warnings()
    {
        var files = Directory
            .GetFiles(SourceTree.Examples, "*", SearchOption.AllDirectories)
            .Select(path => SpecManifests.File(Path.GetRelativePath(SourceTree.Examples, path), File.ReadAllBytes(path)))
            .ToArray();

        var state = SpecManifests.Read(files);

        Assert.Empty(state.Findings);
        var orders = Assert.IsType<EtcdClusterManifest>(
            Assert.Single(state.Manifests, manifest => manifest.Key == SpecManifests.Etcd("orders"))
        );
        Assert.Equal(3, orders.Spec.Size);
        Assert.Equal(EtcdReleases.Recommended, orders.Spec.Version);
    }

    [Fact]
    public void Every_example_YAML_file_contains_a_manifest()
    {
        foreach (var path in Directory.GetFiles(SourceTree.Examples, "*.yaml", SearchOption.AllDirectories))
        {
            Assert.NotEmpty(SpecManifests.Read(SpecManifests.File("example.yaml", File.ReadAllBytes(path))).Manifests);
        }
    }
}
