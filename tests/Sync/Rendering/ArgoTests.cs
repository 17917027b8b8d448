using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>The operator renders Argo CD Applications that point to the same repository, and applies their settings.</summary>
[Tier(Tier.Test)]
public sealed class ArgoTests : IDisposable
{
    private readonly RenderedFolder _folder = new RenderedFolder().Write(
        ("app/a.yaml", Rule("a")),
        ("app/b.yaml", Rule("b").Replace("metadata:\n", "metadata:\n  namespace: own\n", StringComparison.Ordinal)),
        ("app/skipped.yaml", $"# +argocd:skip-file-rendering\n{Rule("skipped")}"),
        ("app/sub/c.yaml", Rule("c"))
    );

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("", "own/b shop/a")]
    [InlineData("directory: {recurse: true}", "own/b shop/a shop/c")]
    [InlineData("directory: {recurse: true, include: '*c.yaml'}", "shop/c")]
    [InlineData("directory: {recurse: true, exclude: '{sub/*,[!a].yaml}'}", "shop/a")]
    public void Directory_source_selects_files_and_fills_in_missing_namespaces(string directory, string expected)
    {
        _folder.Write(("root/app.yaml", Application("app", directory)));

        Assert.Equal(expected.Split(' '), _folder.Read("root").Names);
        Assert.Equal(0, _folder.Renderer.BuildCount);
    }

    [Fact]
    public void App_of_apps_is_followed_with_its_Kustomize_options()
    {
        _folder.Write(
            ("root/app.yaml", Application("apps")),
            ("apps/app.yaml", Application("app", "kustomize: {namePrefix: live-, commonLabels: {tier: live}}")),
            ("app/kustomization.yaml", "resources: [a.yaml, b.yaml]")
        );

        var reading = _folder.Read("root");

        Assert.Equal(["own/live-b", "shop/live-a"], reading.Names);
        Assert.Equal("live", reading.Field("shop/live-a", "metadata.labels.tier"));
    }

    [Theory]
    [InlineData("", "https://other.example", Url)]
    [InlineData("", "https://kubernetes.default.svc", "https://git.example/other.git")]
    [InlineData("targetRevision: v1.0.0", "https://kubernetes.default.svc", Url)]
    [InlineData("helm: {releaseName: app}", "https://kubernetes.default.svc", Url)]
    [InlineData("plugin: {name: cue}", "https://kubernetes.default.svc", Url)]
    public void Application_that_cannot_be_followed_is_reported(string more, string server, string url)
    {
        _folder.Write(("root/app.yaml", Application("app", more, server, url)));

        var reading = _folder.Read("root");

        Assert.Empty(reading.Names);
        Assert.Equal(["root/app.yaml:1"], reading.Locate("source-skipped"));
    }

    [Fact]
    public void Directory_block_with_only_defaults_does_not_disable_Kustomize()
    {
        _folder.Write(
            ("root/app.yaml", Application("app", "directory: {recurse: false, jsonnet: {}}")),
            ("app/kustomization.yaml", "resources: [a.yaml]")
        );

        Assert.Equal(["shop/a"], _folder.Read("root").Names);
    }

    [Fact]
    public void Configured_destination_replaces_the_cluster_that_runs_Argo_CD()
    {
        _folder.ArgoDestinations = ["https://west.example"];
        _folder.Write(
            ("root/west.yaml", Application("app", server: _folder.ArgoDestinations[0])),
            ("root/hub.yaml", Application("app/sub"))
        );

        Assert.Equal(["own/b", "shop/a"], _folder.Read("root").Names);
    }

    [Fact]
    public void Helm_expression_in_a_quoted_value_does_not_hide_the_other_Applications_of_a_file()
    {
        var chart = Application("chart", "helm: {values: 'name: {{ .Release.Name }}'}");
        _folder.Write(("root/apps.yaml", $"{Application("app")}---\n{chart}"));

        Assert.Equal(["own/b", "shop/a"], _folder.Read("root").Names);
    }

    [Fact]
    public void Application_of_another_repository_does_not_hide_a_local_folder_of_the_same_name()
    {
        _folder.Write(("root/app.yaml", Application("app/sub", server: "https://other.example", url: "https://git.example/other.git")));

        Assert.Contains("default/c", _folder.Read("").Names);
    }

    [Fact]
    public void Last_definition_in_an_Application_wins_unless_it_is_unreadable()
    {
        var sources = $"  sources: [{{repoURL: '{Url}', path: shared}}, {{repoURL: '{Url}', path: live}}]";
        _folder.Write(
            ("root/app.yaml", Application("unused") + sources),
            ("shared/a.yaml", Etcd(size: "1")),
            ("live/a.yaml", Etcd(size: "0")),
            ("live/b.yaml", Etcd(size: "5"))
        );
        var reading = _folder.Read("root");

        Assert.Equal("5", reading.Field("shop/orders", "spec.size"));
        Assert.Equal(["live/a.yaml:1", "shared/a.yaml:1"], reading.Locate("defined-twice"));
        Assert.Empty(_folder.Write(("live/a.yaml", ""), ("live/b.yaml", "apiVersion: [")).Read("root").Names);
    }

    [Fact]
    public void Unreadable_override_in_the_same_source_does_not_activate_the_earlier_definition()
    {
        _folder.Write(
            ("root/app.yaml", Application("live")),
            ("live/a.yaml", Etcd()),
            ("live/b.yaml", Etcd("other")),
            ("live/c.yaml", $"[{Etcd(size: "5")}")
        );

        Assert.Equal(["shop/other"], _folder.Read("root").Names);
    }

    [Fact]
    public void Two_Applications_cannot_override_each_other()
    {
        _folder.Write(("root/apps.yaml", $"{Application("a")}---\n{Application("b")}"), ("a/a.yaml", Etcd()), ("b/b.yaml", Etcd()));

        Assert.Equal(["a/a.yaml:1 defined-twice", "b/b.yaml:1 defined-twice"], _folder.Read("root").Errors);
    }

    [Fact]
    public void Values_file_gets_no_warning()
    {
        _folder.Write(
            ("root/app.yaml", Application("", "chart: web\n    helm: {valueFiles: [$values/root/values.yaml]}")),
            ("root/values.yaml", "a: b")
        );

        Assert.Empty(_folder.Read("root").Findings);
    }

    [Theory, InlineData("root"), InlineData("")]
    public void Application_that_its_parent_excludes_is_reported_instead_of_followed(string path)
    {
        var reading = _folder.Write(("root/root.yaml", Application("root")), ("root/disabled/app.yaml", Application("app"))).Read(path);

        Assert.Empty(reading.Names);
        Assert.Contains("root/disabled/app.yaml:1", reading.Locate("manifest-omitted"));
    }

    [Fact]
    public void Replicas_apply_next_to_a_skipped_chart()
    {
        _folder.Write(
            (
                "db/kustomization.yaml",
                "resources: [a.yaml]\nhelmCharts: [{name: a}]\nconfigurations: [b.yaml]\nreplicas: [{name: orders, count: 5}]"
            ),
            ("db/a.yaml", Etcd()),
            ("db/b.yaml", "replicas: [{kind: EtcdCluster, path: spec/size}]")
        );

        Assert.Equal("5", _folder.Read("db").Field("default/orders", "spec.size"));
    }

    [Theory, InlineData("Secret", 1), InlineData("PrometheusRule", 0)]
    public void Replacement_from_a_skipped_chart_fails_only_if_it_targets_a_manifest(string kind, int read)
    {
        var replacement = $"{{source: {{kind: Secret, name: a}}, targets: [{{select: {{kind: {kind}}}, fieldPaths: [metadata.name]}}]}}";
        _folder.Write(("app/kustomization.yaml", $"resources: [a.yaml]\nhelmCharts: [{{name: a}}]\nreplacements: [{replacement}]"));

        Assert.Equal(read, _folder.Read("app").Names.Length);
    }
}
