using GitOpsOperator.Cli.Folders;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Cli.Tests.Folders;

/// <summary>Reads <c>examples/kustomize</c> as the root of a repository, as its README instructs.</summary>
[Tier(Tier.Test)]
public sealed class KustomizeExampleTests : IDisposable
{
    private readonly TestRepository _repository = new();

    public KustomizeExampleTests()
    {
        var example = Checkout.File("examples", "kustomize");
        var files = Directory.EnumerateFiles(example, "*", SearchOption.AllDirectories);
        _repository.Commit("example", [.. files.Select(file => (Path.GetRelativePath(example, file), (string?)File.ReadAllText(file)))]);
    }

    public void Dispose() => _repository.Dispose();

    [Theory]
    [InlineData("overlays/staging", "staging", 3, 0)]
    [InlineData("overlays/production", "production", 5, 1)]
    [InlineData("clusters/production", "production", 5, 0)]
    public async Task Folder_is_valid_and_warns_only_of_a_variable_without_Flux(string folder, string @namespace, int size, int warnings)
    {
        var path = Path.Combine(_repository.Work, folder);
        using var output = new StringWriter();

        var code = await CommandLine.RunAsync(["validate", path], Modules.Create, new() { Output = output, Error = output });
        var files = new LocalFolder(path, Modules.Create()).Read().Files;
        var clusters = new ManifestReader(Modules.AllKinds).Read(files).Manifests;

        Assert.True(code == 0, output.ToString());
        Assert.Matches($"3 clusters, 1 monitor and 1 rule in .*: 0 errors, {warnings} warning", output.ToString());
        Assert.Equal(warnings > 0, output.ToString().Contains("unresolved variable ${REGION}", StringComparison.Ordinal));
        Assert.All(clusters, cluster => Assert.Equal(@namespace, cluster.Key.Namespace));
        var etcd = Assert.Single(clusters.OfType<EtcdClusterManifest>());
        Assert.Equal((size, EtcdReleases.Recommended), (etcd.Spec.Size, etcd.Spec.Version));
    }
}
