using static GitOpsOperator.OperatorKit.Charts.ReleaseCheckout;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Cli.Tests.Planning.Charts;

/// <summary>A changed HelmRelease is rendered with the chart, name and values that Flux would use.</summary>
[Tier(Tier.Test)]
public sealed class FluxReleaseTests
{
    [Fact]
    public async Task Upgrade_renders_both_versions_with_the_name_that_Flux_uses()
    {
        const string Settings =
            "targetNamespace: metrics\ncommonMetadata: {labels: {team: a}}\nvalues: {icon: 🔥, quoted: 'no', chart: null}";
        await using var checkout = await StartAsync();
        checkout.CommitBase(("source.yaml", checkout.Source), ("app.yaml", Release("1.0.0", Settings)));

        var change = await checkout.RenderOneAsync(("app.yaml", Release("1.x", Settings)));

        Assert.Equal("HelmRelease shop/app: echo 1.0.0 → 1.1.0", $"{change.Source}: {change.DescribeVersions()}");
        var item = Assert.Single(change.After!.Objects);
        Assert.Equal("ConfigMap metrics/metrics-app", $"{item}");
        Assert.Equal("a", item.Root["metadata"]["labels"]["team"].Text);
        Assert.True(item.Root["hasMonitors"].Boolean);
        Assert.Equal(["icon 🔥", "quoted no"], item.Root["values"].Fields.Select(field => $"{field.Key} {field.Value.Text}"));
    }

    [Fact]
    public async Task Values_follow_the_precedence_of_Flux_after_patches_and_variables()
    {
        const string Settings = """
            valuesFrom:
              - {kind: ConfigMap, name: generated}
              - {kind: ConfigMap, name: generated, valuesKey: one, targetPath: nested.count}
              - {kind: Secret, name: slack, targetPath: slack_api_url}
            values: {inline: inline, site: '${SITE}', host: 'a.${DOMAIN}', patched: base}
            """;
        const string Kustomization = """
            namespace: shop
            resources: [app.yaml]
            generatorOptions: {disableNameSuffixHash: true}
            configMapGenerator: [{name: generated, files: [values.yaml], literals: [one=7]}]
            """;
        const string Flux1 = """
            postBuild: {substitute: {SITE: west}, substituteFrom: [{kind: Secret, name: private}]}
            patches: [{target: {kind: HelmRelease}, patch: '[{"op": "add", "path": "/spec/values/patched", "value": "overlay"}]'}]
            """;
        await using var checkout = await StartAsync();
        checkout.Options = checkout.Options with { Path = "cluster", IsPathComplete = true };
        checkout.CommitBase(
            ("sources/charts.yaml", checkout.Source),
            ("cluster/apps.yaml", Flux("apps", "../apps", Flux1)),
            ("apps/kustomization.yaml", Kustomization),
            ("apps/values.yaml", "file: old\ninline: file"),
            ("apps/app.yaml", Release(more: Settings))
        );

        var change = await checkout.RenderOneAsync(("apps/values.yaml", "file: new\ninline: file"));

        Assert.Equal("old", ValuesOf(change.Before)["file"].Text);
        Assert.Equal(
            """
            {"chart":"1.0.0","file":"new","host":"a.value-not-in-git","inline":"inline","nested":{"count":7},
            "patched":"overlay","site":"west","slack_api_url":"https://value-not-in-git"}
            """.ReplaceLineEndings(""),
            $"{ValuesOf(change.After)}"
        );
        Assert.Collection(change.NotChecked, note => Assert.Contains("Secret slack", note), note => Assert.Contains("${DOMAIN}", note));
        Assert.Contains("apps/values.yaml", change.Inputs);
    }

    [Fact]
    public async Task Change_of_a_referenced_object_builds_only_the_folders_that_use_it()
    {
        static string Values(string size) =>
            $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: shared, namespace: shop}}\ndata: {{values.yaml: 'size: {size}'}}";
        await using var checkout = await StartAsync();
        var apps = Enumerable
            .Range(0, 20)
            .SelectMany(index =>
                ((string, string?)[])
                    [
                        ($"apps/{index}/kustomization.yaml", "resources: [app.yaml]"),
                        (
                            $"apps/{index}/app.yaml",
                            Release(name: $"app-{index}", more: index == 1 ? "valuesFrom: [{kind: ConfigMap, name: shared}]" : "")
                        ),
                    ]
            );
        checkout.CommitBase([.. apps, ("source.yaml", checkout.Source), ("shared.yaml", Values("small"))]);

        Assert.Empty(await checkout.RenderAsync(("README.md", "unrelated"), ("etcd.yaml", Etcd())));
        Assert.Equal((0, 0), (checkout.Releases.HelmRuns, checkout.Releases.KustomizeRuns));

        var change = await checkout.RenderOneAsync(("shared.yaml", Values("large")));

        Assert.Equal("app-1 large", $"{change.Name} {ValuesOf(change.After)["size"].Text}");
        Assert.Equal((2, 1), (checkout.Releases.HelmRuns, checkout.Releases.KustomizeRuns));

        await checkout.RenderOneAsync(("README.md", "unrelated again"));

        Assert.Equal(2, checkout.Releases.HelmRuns);
    }

    [Fact]
    public async Task Values_files_replace_the_defaults_of_the_chart()
    {
        await using var checkout = await StartAsync();
        checkout.CommitBase(("source.yaml", checkout.Source), ("app.yaml", Release()));

        var change = await checkout.RenderOneAsync(("app.yaml", Release(template: "valuesFiles: [large.yaml]")));

        Assert.Equal("""{"size":"large"}""", $"{ValuesOf(change.After)}");
    }

    [Fact]
    public async Task Edit_of_a_local_library_renders_its_users_and_reports_the_unchanged_version()
    {
        var release = Release(chart: "./charts/app").Replace("HelmRepository, name: charts", "GitRepository, name: flux-system");
        await using var checkout = await StartAsync();
        var dependencies =
            $"dependencies: [{{name: part, version: 0.1.0, repository: 'file://../part'}}, "
            + $"{{name: echo, version: 1.x, repository: '{checkout.Server.Url}'}}]";
        checkout.CommitBase([("app.yaml", release), .. LocalChart("charts/app", "", dependencies), .. LocalChart("charts/part", "")]);

        var change = await checkout.RenderOneAsync(LocalChart("charts/part", "kind: Service\napiVersion: v1\nmetadata: {name: added}"));

        Assert.Equal(["ConfigMap shop/app"], change.Before!.Objects.Select(item => $"{item}"));
        Assert.Equal(["ConfigMap shop/app", "Service shop/added"], change.After!.Objects.Select(item => $"{item}"));
        Assert.Contains("until the version in Chart.yaml changes", Assert.Single(change.NotChecked));
    }

    [Fact]
    public async Task Tag_of_an_OCI_repository_changes_the_release_but_an_interval_does_not()
    {
        static string Source(string tag) =>
            $"apiVersion: source.toolkit.fluxcd.io/v1\nkind: OCIRepository\nmetadata: {{name: stack}}\n"
            + $"spec: {{url: 'oci://registry.invalid/kube-prometheus-stack', ref: {{tag: {tag}}}}}";
        const string Stack =
            "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: kps}\n"
            + "spec:\n  chartRef: {kind: OCIRepository, name: stack}\n";
        await using var checkout = await StartAsync();
        checkout.CommitBase(("source.yaml", Source("1.0.0")), ("app.yaml", Stack));

        Assert.Empty(checkout.List(("app.yaml", $"{Stack}  interval: 5m")));

        var change = Assert.Single(await checkout.RenderAsync(("source.yaml", Source("2.0.0"))));
        Assert.True(change is { MayInstallServers: true, IsEnabled: false, After: null });
        Assert.Contains("registry.invalid", change.AfterFailure);
    }

    [Fact]
    public async Task Removed_release_is_empty_but_a_release_in_a_broken_build_is_unknown()
    {
        await using var checkout = await StartAsync();
        checkout.CommitBase(
            ("source.yaml", checkout.Source),
            ("app/kustomization.yaml", "resources: [app.yaml]"),
            ("app/app.yaml", Release())
        );

        var broken = Assert.Single(await checkout.RenderAsync(("app/kustomization.yaml", "resources: [app.yaml, typo.yaml]")));
        var removed = await checkout.RenderOneAsync(("app/kustomization.yaml", null), ("app/app.yaml", null));

        Assert.Contains("typo.yaml", broken.AfterFailure);
        Assert.Equal("echo 1.0.0 is removed", removed.DescribeVersions());
    }

    [Fact]
    public async Task Path_selects_the_environment_and_falls_back_to_the_whole_repository()
    {
        await using var checkout = await StartAsync();
        checkout.Options = checkout.Options with { Path = "prod" };
        checkout.CommitBase(
            ("source.yaml", checkout.Source),
            ("prod/app.yaml", Release()),
            ("staging/app.yaml", Release()),
            ("infra/db.yaml", Release(name: "db")),
            ("infra/a.yaml", Release(name: "twice")),
            ("infra/b.yaml", Release(name: "twice"))
        );

        Assert.Empty(checkout.List(("staging/app.yaml", Release("1.1.0"))));

        var changes = await checkout.RenderAsync(
            ("infra/db.yaml", Release("1.1.0", name: "db")),
            ("infra/a.yaml", Release("1.1.0", name: "twice"))
        );
        Assert.Equal(["db", "twice"], changes.Select(change => change.Name).Order());
        Assert.All(changes, change => Assert.True(change.IsOutsidePath));
        Assert.Contains("Set helm.path", changes.Single(change => change.Name == "twice").AfterFailure);
    }

    [Theory]
    [InlineData("infra/app.yaml")]
    [InlineData("infra/values.yaml")]
    public async Task Release_that_no_source_includes_is_still_reported(string changedFile)
    {
        await using var checkout = await StartAsync();
        checkout.CommitBase((".gitopsignore", "infra/"), ("etcd.yaml", Etcd()), ("infra/app.yaml", Release()));

        var change = Assert.Single(await checkout.RenderAsync((changedFile, changedFile == "infra/app.yaml" ? Release("1.1.0") : "a: 1")));

        Assert.Contains("no Flux or Argo CD source", change.AfterFailure);
    }

    [Theory]
    [InlineData("typo")]
    [InlineData("prod")]
    public async Task Missing_or_broken_path_hides_no_release(string path)
    {
        await using var checkout = await StartAsync();
        checkout.Options = checkout.Options with { Path = path, IsPathComplete = true };
        var resources = path == "prod" ? "app.yaml, missing.yaml" : "app.yaml";
        checkout.CommitBase(
            ("source.yaml", checkout.Source),
            ("prod/kustomization.yaml", $"resources: [{resources}]"),
            ("prod/app.yaml", Release())
        );

        var change = Assert.Single(await checkout.RenderAsync(("prod/app.yaml", Release("1.1.0"))));

        Assert.False(change.IsOutsidePath);
        Assert.Contains(path == "prod" ? "missing.yaml" : "1.0.0 → 1.1.0", change.AfterFailure ?? change.DescribeVersions());
    }

    [Fact]
    public async Task New_tag_of_a_chart_in_another_repository_is_a_change()
    {
        await using var checkout = await StartAsync();
        static string Source(string tag) =>
            "apiVersion: source.toolkit.fluxcd.io/v1\nkind: GitRepository\nmetadata: {name: charts, namespace: flux-system}\n"
            + $"spec: {{url: 'https://git.example/other.git', ref: {{tag: {tag}}}}}";
        checkout.CommitBase(("source.yaml", Source("v1")), ("app.yaml", Release().Replace("HelmRepository", "GitRepository")));

        var change = Assert.Single(await checkout.RenderAsync(("source.yaml", Source("v2"))));

        Assert.Contains("cannot read the chart", change.AfterFailure);
    }

    [Fact]
    public async Task Removal_of_a_release_that_cannot_be_rendered_is_not_planned()
    {
        await using var checkout = await StartAsync();
        checkout.CommitBase(("source.yaml", checkout.Source), ("app.yaml", Release(more: "upgrade: {preserveValues: true}")));

        var change = Assert.Single(await checkout.RenderAsync(("app.yaml", null)));

        Assert.True(change is { After: null, IsFixable: false });
        Assert.Contains("preserveValues", change.AfterFailure);
    }

    [Fact]
    public async Task Values_of_a_Kustomize_chart_are_reported_as_unsupported()
    {
        await using var checkout = await StartAsync();
        checkout.CommitBase(("app/kustomization.yaml", "helmCharts: [{name: echo, valuesFile: values.yaml}]"), ("app/values.yaml", "a: 1"));

        var change = Assert.Single(await checkout.RenderAsync(("app/values.yaml", "a: 2")));

        Assert.Contains("helmCharts is not supported", change.AfterFailure);
    }
}
