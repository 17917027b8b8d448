using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>The operator renders Flux Kustomizations that point to the same repository, and applies their settings.</summary>
[Tier(Tier.Test)]
public sealed class FluxTests : IDisposable
{
    private const string Expression = "spec.groups[0].rules[0].expr";

    private readonly RenderedFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("clusters/west")]
    [InlineData("")]
    public void Kustomization_applies_its_namespace_and_variables(string path)
    {
        _folder.Write(
            (
                "clusters/west/apps.yaml",
                Flux("apps", "./apps", "targetNamespace: metrics\npostBuild: {substitute: {SITE: west, COUNT: '2'}}")
            ),
            ("apps/kustomization.yaml", "namespace: replaced\nresources: [prometheus.yaml, rule.yaml, monitor.yaml]"),
            ("apps/prometheus.yaml", Prometheus("shards: \"${COUNT}\"\n  externalLabels: {site: '${SITE}', zone: '${ZONE:=a}'}")),
            ("apps/rule.yaml", Rule(expression: "up{site=\"${SITE}\"} == 0")),
            ("apps/monitor.yaml", Monitor("relabelings: [{targetLabel: a, replacement: '$${1}'}, {targetLabel: b, replacement: '${1}'}]"))
        );

        var reading = _folder.Read(path);

        Assert.Equal(["metrics/main", "metrics/shop", "metrics/targets"], reading.Names);
        Assert.Equal("west", reading.Field("metrics/main", "spec.externalLabels.site"));
        Assert.Equal("a", reading.Field("metrics/main", "spec.externalLabels.zone"));
        Assert.Equal("2", reading.Field("metrics/main", "spec.shards"));
        Assert.Equal("up{site=\"west\"} == 0", reading.Field("metrics/targets", Expression));
        Assert.Equal("${1}", reading.Field("metrics/shop", "spec.endpoints[0].relabelings[0].replacement"));
        Assert.Equal("${1}", reading.Field("metrics/shop", "spec.endpoints[0].relabelings[1].replacement"));
        Assert.Empty(reading.Locate("unresolved-variable"));
    }

    [Fact]
    public void Path_that_leaves_the_repository_is_confined_to_its_root()
    {
        _folder.Write(("cluster/apps.yaml", Flux("apps", "../apps", "targetNamespace: shop")), ("apps/etcd.yaml", Etcd()));

        Assert.Equal(["shop/orders"], _folder.Read("cluster").Names);
    }

    [Fact]
    public void Patches_components_and_metadata_apply_to_a_folder_without_a_kustomization()
    {
        const string Settings = """
            namePrefix: west-
            components: [../extra]
            commonMetadata: {labels: {site: west}}
            patches:
              - target: {kind: EtcdCluster}
                patch: '[{"op": "replace", "path": "/spec/size", "value": 5}]'
            """;
        _folder.Write(
            ("cluster/apps.yaml", Flux("apps", "./apps", Settings)),
            ("apps/etcd.yaml", Etcd()),
            ("apps/hidden.yaml", Rule("hidden")),
            ("apps/.sourceignore", "hidden.yaml"),
            ("apps/nested/kustomization.yaml", "resources: [a.yaml]"),
            ("apps/nested/a.yaml", Rule("a")),
            ("apps/nested/unlisted.yaml", Rule("unlisted")),
            ("extra/kustomization.yaml", "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [b.yaml]"),
            ("extra/b.yaml", Rule("b"))
        );

        var reading = _folder.Read("cluster");

        Assert.Equal(["default/west-a", "default/west-b", "default/west-orders"], reading.Names);
        Assert.Equal("5", reading.Field("default/west-orders", "spec.size"));
        Assert.Equal("west", reading.Field("default/west-b", "metadata.labels.site"));
    }

    [Fact]
    public void Nested_Kustomization_gets_parent_patches_and_variables_from_another_build()
    {
        const string AddVariables = """
            patches:
              - target: {group: kustomize.toolkit.fluxcd.io}
                patch: '[{"op": "add", "path": "/spec/postBuild", "value": {"substituteFrom": [{"kind": "ConfigMap", "name": "site"}]}}]'
            """;
        _folder.Write(
            ("cluster/all.yaml", $"{Flux("apps", "./apps", AddVariables)}---\n{Flux("settings", "./settings")}"),
            (
                "settings/kustomization.yaml",
                "namespace: flux-system\nconfigMapGenerator: [{name: site, literals: [SIZE=5]}]\ngeneratorOptions: "
                    + "{disableNameSuffixHash: true}"
            ),
            ("apps/store.yaml", Flux("store", "./store")),
            ("store/etcd.yaml", Etcd(size: "${SIZE}"))
        );

        var reading = _folder.Read("cluster");

        Assert.Equal("5", reading.Field("default/orders", "spec.size"));
        Assert.Superset(
            new HashSet<string> { "cluster/all.yaml", "apps/store.yaml", "settings/kustomization.yaml" },
            reading.Manifests[0].Origin!.Inputs.Paths.ToHashSet()
        );
    }

    [Theory]
    [InlineData("{kind: ConfigMap, name: site}")]
    [InlineData("{kind: ConfigMap, name: defaults}, {kind: ConfigMap, name: site, optional: true}")]
    public void Kustomization_gets_variables_from_a_sibling(string sources)
    {
        _folder.Write(
            ("cluster/apps.yaml", Flux("apps", "./apps", $"postBuild: {{substituteFrom: [{sources}]}}")),
            ("cluster/defaults.yaml", ConfigMap("defaults", "{SIZE: '3'}")),
            ("cluster/settings.yaml", Flux("settings", "./settings")),
            ("settings/site.yaml", ConfigMap("site", "{SIZE: '5'}")),
            ("apps/etcd.yaml", Etcd(size: "${SIZE}"))
        );

        Assert.Equal("5", _folder.Read("cluster").Field("default/orders", "spec.size"));
    }

    [Theory]
    [InlineData("", "default/orders")]
    [InlineData("targetNamespace: shop", "shop/orders")]
    public void Kustomization_that_applies_its_own_folder_does_not_duplicate_the_manifests(string settings, string expected)
    {
        _folder.Write(
            ("cluster/flux-system/kustomization.yaml", "resources: [sync.yaml]"),
            ("cluster/flux-system/sync.yaml", Flux("flux-system", "./cluster", settings)),
            ("cluster/etcd.yaml", Etcd())
        );

        var reading = _folder.Read("cluster");

        Assert.Empty(reading.Errors);
        Assert.Equal([expected], reading.Names);
    }

    [Theory]
    [InlineData("${SIZE}", "substitute: {OTHER: a}")]
    [InlineData("${SIZE}", "substituteFrom: [{kind: ConfigMap, name: only-in-the-cluster}]")]
    [InlineData("${SIZE}", "substituteFrom: [{kind: Secret, name: values}]")]
    [InlineData("${SIZE:=3}", "substituteFrom: [{kind: Secret, name: values}]")]
    [InlineData("${SIZE:=3}", "substituteFrom: [{kind: Secret, name: only-in-the-cluster}]")]
    [InlineData("${SIZE:=3}", "substituteFrom: [{kind: ConfigMap, name: only-in-the-cluster, optional: true}]")]
    [InlineData("${SIZE:=3}", "substituteFrom: [{kind: ConfigMap, name: only-in-the-cluster}]")]
    [InlineData("${SIZE}", "substituteFrom: [{kind: ConfigMap, name: defaults}, {kind: ConfigMap, name: only-in-the-cluster}]")]
    public void Unresolved_variable_is_an_error_on_its_line_and_other_manifests_are_still_read(string size, string postBuild)
    {
        _folder.Write(
            ("cluster/apps.yaml", Flux("apps", "./apps", $"postBuild: {{{postBuild}}}")),
            (
                "cluster/secret.yaml",
                "apiVersion: v1\nkind: Secret\nmetadata: {name: values, namespace: flux-system}\nstringData: {SIZE: '5'}"
            ),
            ("cluster/defaults.yaml", ConfigMap("defaults", "{SIZE: '3'}")),
            ("apps/etcd.yaml", Etcd(size: size)),
            ("apps/rule.yaml", Rule())
        );

        var reading = _folder.Read("cluster");

        Assert.Equal(["apps/etcd.yaml:6 unresolved-variable"], reading.Errors);
        Assert.Equal(["default/targets"], reading.Names);
    }

    [Fact]
    public void Nested_Kustomization_does_not_pass_on_a_default_that_the_cluster_may_override()
    {
        _folder.Write(
            ("cluster/apps.yaml", Flux("apps", "./apps", "postBuild: {substituteFrom: [{kind: ConfigMap, name: only-in-the-cluster}]}")),
            ("apps/store.yaml", Flux("store", "./store", "postBuild: {substitute: {SIZE: '${SIZE:=3}'}}")),
            ("store/etcd.yaml", Etcd(size: "${SIZE}"))
        );

        Assert.Equal(["store/etcd.yaml:6 unresolved-variable"], _folder.Read("cluster").Errors);
    }

    [Fact]
    public void Manifest_can_opt_out_of_substitution()
    {
        var rule = Rule(expression: "up{a=\"${A}\"}")
            .Replace(
                "metadata:\n",
                "metadata:\n  annotations: {kustomize.toolkit.fluxcd.io/substitute: disabled}\n",
                StringComparison.Ordinal
            );
        _folder.Write(("cluster/apps.yaml", Flux("apps", "./apps", "postBuild: {substitute: {A: b}}")), ("apps/rule.yaml", rule));

        Assert.Equal("up{a=\"${A}\"}", _folder.Read("cluster").Field("default/targets", Expression));
    }

    [Theory]
    [InlineData("ssh://git@git.example/platform", "main", "", true)]
    [InlineData("https://git.example/other.git", "main", "", false)]
    [InlineData(Url, "release", "", false)]
    [InlineData(Url, "main", "kubeConfig: {secretRef: {name: remote}}", false)]
    public void Kustomization_is_followed_only_for_the_same_repository_branch_and_cluster(
        string url,
        string branch,
        string more,
        bool isFollowed
    )
    {
        _folder.Write(
            ("cluster/apps.yaml", Flux("apps", "./apps", more, source: "platform")),
            ("cluster/source.yaml", GitRepository("platform", url, branch)),
            ("apps/etcd.yaml", Etcd())
        );

        var reading = _folder.Read("cluster");

        Assert.Equal(isFollowed ? ["default/orders"] : [], reading.Names);
        Assert.Equal(isFollowed ? [] : ["cluster/apps.yaml:1"], reading.Locate("source-skipped"));
    }

    [Fact]
    public void Missing_folder_fails_the_reading_unless_it_is_ignored()
    {
        _folder.Write(("cluster/apps.yaml", Flux("apps", "./renamed")), ("cluster/etcd.yaml", Etcd()));
        Assert.Equal(["cluster/apps.yaml:6 build-failed"], _folder.Read("cluster").Errors);

        _folder.Write((".gitopsignore", "/renamed/"));
        Assert.Equal(["default/orders"], _folder.Read("cluster").Names);
    }

    [Fact]
    public void Monitoring_stack_chart_gets_one_line_that_links_to_the_migration_guide()
    {
        const string Release =
            "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: stack}\n"
            + "spec: {chart: {spec: {chart: kube-prometheus-stack}}}\n";
        _folder.Write(("a.yaml", Release), ("b.yaml", Application("", "chart: kube-prometheus-stack", url: "https://charts.example")));

        var finding = Assert.Single(_folder.Read("").Findings);

        Assert.Equal("helm-migration", finding.Rule);
        Assert.Contains("docs/monitoring/migration.md", finding.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(" prune: true\ntargetNamespace: shop")]
    [InlineData("targetNamspace: shop")]
    [InlineData("patchesJson6902: [{target: {kind: EtcdCluster}}]")]
    public void Kustomization_whose_settings_cannot_be_read_fails_the_reading(string settings)
    {
        _folder.Write(("cluster/apps.yaml", Flux("apps", "./apps", settings)), ("apps/etcd.yaml", Etcd()));

        Assert.Equal(["cluster/apps.yaml:7 build-failed"], _folder.Read("cluster").Errors);
    }

    [Fact]
    public void Folder_for_another_cluster_is_not_read_although_it_is_in_the_followed_path()
    {
        _folder.Write(("cluster/apps.yaml", Flux("apps", "./apps", "kubeConfig: {secretRef: {name: remote}}")), ("apps/etcd.yaml", Etcd()));

        Assert.Empty(_folder.Read("").Names);
    }

    [Fact]
    public void Bootstrap_source_on_another_branch_is_not_followed()
    {
        _folder.Write(
            ("cluster/apps.yaml", $"{Flux("apps", "./apps")}---\n{GitRepository("flux-system", Url, "release")}"),
            ("apps/etcd.yaml", Etcd())
        );

        Assert.Empty(_folder.Read("cluster").Names);
    }
}
