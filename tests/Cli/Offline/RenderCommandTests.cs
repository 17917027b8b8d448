using GitOpsOperator.OperatorKit.Rendering;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary><c>validate</c> renders a folder as the operator does.</summary>
[Tier(Tier.Test)]
public sealed class RenderCommandTests : IDisposable
{
    private readonly RenderedFolder _folder = new RenderedFolder().Write(
        ("base/kustomization.yaml", "resources: [etcd.yaml]"),
        ("base/etcd.yaml", Etcd()),
        ("live/kustomization.yaml", "resources: [../base]\nnamespace: live"),
        ("staging/kustomization.yaml", "resources: [../base]\nnamespace: staging"),
        ("cluster/apps.yaml", Flux("apps", "./base", "targetNamespace: flux"))
    );

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("live", "etcd/live/orders")]
    [InlineData("cluster", "etcd/flux/orders")]
    public async Task Folder_outside_a_working_copy_finds_its_bases_and_Flux_paths(string folder, string cluster)
    {
        var (code, result) = await ValidateAsync(folder);

        Assert.Equal((0, cluster), (code, $"{Assert.Single(result["clusters"]!.AsArray())}"));
        Assert.Equal("../base/etcd.yaml", $"{result["findings"]![0]!["path"]}");
    }

    [Theory]
    [InlineData(".")]
    [InlineData("base")]
    [InlineData("live")]
    public async Task Configuration_selects_the_overlay_that_the_operator_follows(string folder)
    {
        _folder.Write(
            (".git/config", $"[remote \"origin\"]\n  url = {Url}\n"),
            ("../config.yaml", $"repositories: [{{name: live, url: '{Url}', path: live, allow: {{namespaces: [live]}}}}]")
        );

        var (code, result) = await ValidateAsync(folder, "--config", Path.Combine(_folder.Root, "..", "config.yaml"));

        Assert.Equal((0, "etcd/live/orders"), (code, $"{Assert.Single(result["clusters"]!.AsArray())}"));
    }

    [Fact]
    public async Task Failed_build_is_an_error_and_the_plain_reading_can_be_selected()
    {
        _folder.Write(("base/kustomization.yaml", "resources: [etcd.yaml, missing.yaml]"));

        Assert.Equal(4, (await ValidateAsync("base")).Code);
        Assert.Equal(0, (await ValidateAsync("base", "--render", "plain")).Code);
    }

    [Fact]
    public async Task Patch_that_a_pre_commit_hook_passes_is_not_read_as_a_manifest()
    {
        _folder.Write(
            ("live/kustomization.yaml", "resources: [../base]\npatches: [{path: patches/size.yaml}]"),
            ("live/patches/size.yaml", EtcdPatch("size: 5"))
        );

        var (code, result) = await ValidateAsync("live/patches/size.yaml");

        Assert.Equal((0, "patch-skipped"), (code, $"{Assert.Single(result["findings"]!.AsArray())!["rule"]}"));
    }

    [Fact]
    public async Task Skipping_every_source_fails_with_one_warning_and_the_options_read_the_sources()
    {
        const string Mirror = "https://mirror.example/platform.git";
        _folder.Write(
            (".git/config", $"[remote \"origin\"]\n  url = {Mirror}\n"),
            ("argocd/a.yaml", Application("live", server: "west")),
            ("argocd/b.yaml", Application("staging", server: "east"))
        );

        var (code, result) = await ValidateAsync("argocd");
        Assert.Equal((2, "Not checked: 2 skipped sources."), (code, $"{result["notChecked"]![0]}"));
        Assert.Contains("and 1 more", $"{Assert.Single(result["findings"]!.AsArray())}", StringComparison.Ordinal);
        Assert.Equal(2, (await ValidateAsync("argocd", "--verbose")).Result["findings"]!.AsArray().Count);

        (code, result) = await ValidateAsync("argocd", "--argo-destination", "west", "--argo-destination", "east", "--repository-url", Url);
        Assert.Equal((0, 2), (code, result["clusters"]!.AsArray().Count));
    }

    [Theory, InlineData("", "chart: kube-prometheus-stack"), InlineData("generated", "")]
    public async Task Only_source_fails_the_validation_if_it_needs_another_tool(string path, string fields)
    {
        _folder.Write(("argocd/a.yaml", Application(path, fields)), ("generated/main.jsonnet", "{}"));

        Assert.Equal(2, (await ValidateAsync("argocd")).Code);
    }

    [Theory, InlineData("."), InlineData("linked"), InlineData("live")]
    public async Task Configured_path_that_is_a_link_is_an_error(string folder)
    {
        _folder.Write(
            (".git/config", $"[remote \"origin\"]\n  url = {Url}\n"),
            ("../config.yaml", $"repositories: [{{name: live, url: '{Url}', path: linked}}]")
        );
        Directory.CreateSymbolicLink(Path.Combine(_folder.Root, "linked"), "live");

        var (code, result) = await ValidateAsync(folder, "--config", Path.Combine(_folder.Root, "..", "config.yaml"));

        Assert.Equal(4, code);
        Assert.Contains("link to \"live\"", $"{result["findings"]![0]!["message"]}", StringComparison.Ordinal);
    }

    private async Task<(int Code, JsonNode Result)> ValidateAsync(string folder, params string[] options)
    {
        using var output = new StringWriter();
        string[] arguments = ["validate", Path.Combine(_folder.Root, folder), "--output", "json", .. options];
        var code = await CommandLine.RunAsync(arguments, Modules.Create, new() { Output = output, Error = TextWriter.Null });
        return (code, JsonNode.Parse(output.ToString())!);
    }
}
