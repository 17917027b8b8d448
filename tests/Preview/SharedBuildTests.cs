using GitOpsOperator.Operator;
using GitOpsOperator.OperatorKit.Charts;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Helm;
using GitOpsOperator.Sync.Rendering.Inputs;
using GitOpsOperator.TestKit.Git;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Preview.Tests;

/// <summary>A preview runs each Kustomize build once, although it reads both revisions for their manifests and their releases.</summary>
[Tier(Tier.Test)]
public sealed class SharedBuildTests
{
    private const string Replacement = """
        replacements:
        - source: {kind: PrometheusRule, fieldPath: spec.groups.0.rules.0.expr}
          targets: [{select: {kind: HelmRelease}, fieldPaths: [spec.values.text]}]
        """;

    [Theory]
    [InlineData("rule.yaml", "", 0)]
    [InlineData("rule.yaml", Replacement, 1)]
    [InlineData("release.yaml", "", 1)]
    public void Changed_releases_are_found_without_another_build(string changedFile, string settings, int expectedReleases)
    {
        Binaries.RequireTool("kustomize");
        Binaries.AddToolsToPath();
        using var git = new TestRepository();
        git.Commit(
            "Before",
            ("app/kustomization.yaml", $"resources: [rule.yaml, release.yaml]\n{settings}"),
            ("app/rule.yaml", Rule("app", "up == 0")),
            ("app/release.yaml", ReleaseCheckout.Release(more: "values: {text: up == 0}")),
            ("other/kustomization.yaml", "resources: [rule.yaml]"),
            ("other/rule.yaml", Rule("other"))
        );
        git.Commit("After", ($"app/{changedFile}", File.ReadAllText($"{git.Work}/app/{changedFile}").Replace("== 0", "== 1")));
        using var revisions = new CheckoutPair(git.Work, "HEAD~1", Directory.CreateDirectory(git.Folder("scratch")).FullName);
        var identity = RepositoryIdentity.Unknown with { IsPreview = true };
        var renderer = new ManifestRenderer(Modules.AllKinds, TimeProvider.System);
        var releases = new HelmReleases(Modules.AllKinds, new("", identity) { IsPathComplete = true }, TimeProvider.System);

        new ChangeRenderer(revisions, "", renderer, new(Modules.AllKinds), RenderMode.Kustomize, identity).Render();
        var changes = releases.List(revisions, "not rendered");

        Assert.Equal((expectedReleases, 3, 0), (changes.Length, renderer.BuildCount, releases.KustomizeRuns));
    }
}
