using GitOpsOperator.TestKit.Charts;
using static GitOpsOperator.OperatorKit.Charts.ReleaseCheckout;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Cli.Tests.Planning.Charts;

/// <summary>A release that cannot be rendered safely has a failure with its cause, and never counts as unchanged.</summary>
[Tier(Tier.Test)]
public sealed class ReleaseRefusalTests
{
    [Theory]
    [InlineData("{{ range until 100000 }}{{ range until 100000 }}{{ end }}{{ end }}", "helm template exceeded the CPU time limit of 1 s")]
    [InlineData("{{ range until 20000 }}# {{ repeat 1000 \"a\" }}\n{{ end }}kind: Service", "the output exceeds")]
    [InlineData("{{ fail \"set a password\" }}", "app/templates/all.yaml:1:3): set a password")]
    [InlineData("{{ env \"HOME\" }}", "function \"env\" not defined")]
    public async Task Bad_template_is_reported(string template, string expectedFailure)
    {
        await using var checkout = await StartAsync();
        var isEndless = expectedFailure.Contains("CPU", StringComparison.Ordinal);
        checkout.Options = checkout.Options with { Limits = new() { MaxReadSeconds = isEndless ? 4 : 60 } };
        checkout.CommitBase([("app.yaml", Application("app")), .. LocalChart("app")]);

        var change = Assert.Single(await checkout.RenderAsync(LocalChart("app", template)));

        Assert.Null(change.After);
        Assert.Contains(expectedFailure, change.AfterFailure);
    }

    [Theory]
    [InlineData("postRenderers: [{kustomize: {patchesJson6902: []}}]", "", "postRenderers")]
    [InlineData("", "valuesFiles: [../../etc/passwd]", "cannot find the values file")]
    [InlineData("releaseName: --help", "", "helm template failed")]
    public async Task Unsupported_setting_is_reported(string setting, string templateSetting, string expectedFailure)
    {
        await using var checkout = await StartAsync();
        checkout.CommitBase(("source.yaml", checkout.Source), ("app.yaml", Release()));

        var changes = await checkout.RenderAsync(("app.yaml", Release(more: setting, template: templateSetting)));

        Assert.Contains(expectedFailure, Assert.Single(changes, change => change.After is null).AfterFailure);
    }

    [Fact]
    public async Task Chart_cannot_read_a_file_outside_the_repository()
    {
        await using var checkout = await StartAsync();
        var outsideFile = checkout.Git.Folder("outside.yaml");
        await File.WriteAllTextAsync(outsideFile, "secret: value", TestContext.Current.CancellationToken);
        checkout.CommitBase([("app.yaml", Application("app")), .. LocalChart("app")]);

        var byPath = Assert.Single(
            await checkout.RenderAsync(("app.yaml", Application("app", "helm: {valueFiles: [../../outside.yaml]}")))
        );
        File.CreateSymbolicLink(Path.Combine(checkout.Git.Work, "app/values.yaml"), outsideFile);
        var byLink = Assert.Single(await checkout.RenderAsync(("app.yaml", Application("app"))));

        Assert.Contains("cannot find the values file", byPath.AfterFailure);
        Assert.StartsWith("app/values.yaml:1:1: the chart has a submodule, or a link", byLink.AfterFailure);
    }

    [Fact]
    public async Task Refused_download_is_reported_for_its_version_only()
    {
        await using var checkout = await StartAsync();
        checkout.Server.AddArchive("echo", "2.0.0", TestChart.Pack("echo", "2.0.0"), digest: TestChart.ComputeDigest([]));
        checkout.CommitBase(("source.yaml", checkout.Source), ("app.yaml", Release()));

        var change = Assert.Single(await checkout.RenderAsync(("app.yaml", Release("2.0.0"))));

        Assert.True(change is { Before: not null, After: null, IsEnabled: true });
        Assert.Contains("digest", change.AfterFailure);
    }
}
