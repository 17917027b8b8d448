using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>For common Kustomize layouts, the operator renders the same manifests as <c>kustomize build</c>.</summary>
[Tier(Tier.Test)]
public sealed class KustomizeLayoutTests : IDisposable
{
    private readonly RenderedFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("overlays/live")]
    [InlineData("")]
    public void Overlay_applies_namespace_prefix_labels_and_patches_to_an_outside_base(string path)
    {
        _folder.Write(
            ("base/kustomization.yaml", "resources: [etcd.yaml, prometheus.yaml, monitor.yaml]"),
            ("base/etcd.yaml", Etcd()),
            ("base/prometheus.yaml", Prometheus()),
            ("base/monitor.yaml", Monitor()),
            (
                "overlays/live/more.yaml",
                "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: main}\nspec: {replicas: 2}"
            ),
            (
                "overlays/live/kustomization.yaml",
                """
                resources: [../../base]
                namespace: metrics
                namePrefix: live-
                labels: [{pairs: {tier: live}}]
                patches:
                  - path: more.yaml
                  - target: {kind: EtcdCluster}
                    patch: '[{"op": "replace", "path": "/spec/size", "value": 5}]'
                  - target: {kind: ServiceMonitor, name: "sh.*"}
                    patch: '[{"op": "replace", "path": "/spec/endpoints/0/interval", "value": "20s"}]'
                """
            )
        );

        var reading = _folder.Read(path);

        Assert.Equal(["metrics/live-main", "metrics/live-orders", "metrics/live-shop"], reading.Names);
        Assert.Equal("5", reading.Field("metrics/live-orders", "spec.size"));
        Assert.Equal("2", reading.Field("metrics/live-main", "spec.replicas"));
        Assert.Equal("7d", reading.Field("metrics/live-main", "spec.retention"));
        Assert.Equal("20s", reading.Field("metrics/live-shop", "spec.endpoints[0].interval"));
        Assert.All(reading.Manifests, manifest => Assert.Equal("live", manifest.Labels["tier"]));
        Assert.All(reading.Manifests, manifest => Assert.Empty(manifest.Annotations));
        Assert.All(reading.Manifests, manifest => Assert.Equal("overlays/live/kustomization.yaml", manifest.Entry.Path));
        Assert.Equal(1, _folder.Renderer.BuildCount);
    }

    [Fact]
    public void Component_adds_its_resources_and_patches()
    {
        _folder.Write(
            ("app/kustomization.yaml", "resources: [etcd.yaml]\ncomponents: [../large]"),
            ("app/etcd.yaml", Etcd()),
            (
                "large/kustomization.yaml",
                "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [rule.yaml]\npatches: [{path: size.yaml}]"
            ),
            ("large/rule.yaml", Rule()),
            ("large/size.yaml", EtcdPatch("size: 7"))
        );

        var reading = _folder.Read("");

        Assert.Equal(["default/orders", "default/targets"], reading.Names);
        Assert.Equal("7", reading.Field("default/orders", "spec.size"));
    }

    [Fact]
    public void Generated_names_reach_the_manifests_and_generator_inputs_are_not_manifests()
    {
        _folder.Write(
            (
                "alerts/kustomization.yaml",
                """
                namespace: metrics
                resources: [alertmanager.yaml]
                configurations: [references.yaml]
                configMapGenerator: [{name: wording, files: [inputs/subject.tmpl]}]
                secretGenerator: [{name: routes, files: [alertmanager.yaml=inputs/routes.yaml], options: {disableNameSuffixHash: true}}]
                """
            ),
            ("alerts/references.yaml", "nameReference: [{kind: ConfigMap, fieldSpecs: [{kind: Alertmanager, path: spec/configMaps}]}]"),
            ("alerts/inputs/subject.tmpl", "{{ define \"subject\" }}Alert{{ end }}"),
            ("alerts/inputs/routes.yaml", "route: {receiver: none}\nreceivers: [{name: none}]"),
            (
                "alerts/alertmanager.yaml",
                "apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\nmetadata: {name: main}\n"
                    + "spec: {replicas: 3, configSecret: routes, configMaps: [wording]}"
            )
        );

        var reading = _folder.Read("alerts");

        Assert.Equal(["metrics/main"], reading.Names);
        Assert.Matches("^wording-[a-z0-9]{10}$", reading.Field("metrics/main", "spec.configMaps[0]"));
        Assert.Equal("routes", reading.Field("metrics/main", "spec.configSecret"));
        Assert.Empty(reading.Locate("not-a-document"));
    }

    [Fact]
    public void File_that_is_not_listed_is_not_applied()
    {
        _folder.Write(("kustomization.yaml", "resources: [a.yaml]\n# - b.yaml"), ("a.yaml", Rule("a")), ("b.yaml", Rule("b")));

        Assert.Equal(["default/a"], _folder.Read("").Names);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Json_manifests_are_read_and_large_files_of_other_tools_are_ignored(bool hasKustomization)
    {
        var half = ConfigMap("dashboards", $"{{a.json: {new string('x', 600_000)}}}");
        _folder.Write(
            ("dashboards.yaml", $"{half}---\n{half.Replace("dashboards", "more", StringComparison.Ordinal)}"),
            ("package.json", """{"name": "tools", "description": "for monitoring.coreos.com", "kind": "scripts"}"""),
            (
                "rule.json",
                "{\n\t\"apiVersion\": \"monitoring.coreos.com/v1\",\n\t\"kind\": \"PrometheusRule\",\n\t\"metadata\": {\"name\": \"up\"},\n"
                    + "\t\"spec\": {\"groups\": [{\"name\": \"up\", \"rules\": [{\"record\": \"job:up\", \"expr\": \"sum(up)\"}]}]}\n}"
            )
        );
        _folder.Write(hasKustomization ? [("kustomization.yaml", "resources: [dashboards.yaml, rule.json]")] : []);

        var reading = _folder.Read("");

        Assert.Equal("sum(up)", reading.Field("default/up", "spec.groups[0].rules[0].expr"));
        Assert.Empty(reading.Findings);
    }

    [Fact]
    public void Large_file_is_refused_only_if_it_contains_our_manifests()
    {
        var padding = ConfigMap("padding", $"{{a.txt: {new string('x', 1_100_000)}}}");
        const string Crd =
            "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\n"
            + "spec: {group: monitoring.coreos.com, names: {kind: Prometheus}}\n";
        _folder.Write(("crds.yaml", $"{padding}---\n{Crd}"), ("mixed.yaml", $"{padding}---\n{Rule()}"));

        Assert.Equal(["mixed.yaml:1 file-too-large"], _folder.Read("").Errors);
    }

    [Fact]
    public void Helm_template_is_an_error_only_if_it_declares_one_of_our_kinds()
    {
        const string Foreign = """
            {{- if .Capabilities.APIVersions.Has "monitoring.coreos.com/v1" }}
            apiVersion: {{ include "gitops.apiVersion" . }}
            kind: Deployment
            ---
            {{- end }}
            """;
        _folder.Write(("chart/templates/deployment.yaml", Foreign), ("chart/templates/etcd.yaml", Etcd(size: "{{ .Values.size }}")));

        var reading = _folder.Read("");

        Assert.Equal(["chart/templates/etcd.yaml:6 template"], reading.Errors);
        Assert.DoesNotContain(reading.Findings, finding => finding.Location.Path.EndsWith("deployment.yaml", StringComparison.Ordinal));
    }

    [Fact]
    public void Ignore_file_excludes_a_folder_from_the_scan_but_not_from_a_build()
    {
        _folder.Write(
            (".gitopsignore", "/base/\n/staging/\n"),
            ("base/kustomization.yaml", "resources: [etcd.yaml]"),
            ("base/etcd.yaml", Etcd()),
            ("live/kustomization.yaml", "resources: [../base]\nnamespace: live"),
            ("staging/kustomization.yaml", "resources: [missing.yaml]")
        );

        Assert.Equal(["live/orders"], _folder.Read("").Names);
    }

    [Fact]
    public void Files_above_the_folder_symbolic_links_and_built_in_transformers_are_supported()
    {
        _folder.Write(
            ("shared/etcd.yaml", Etcd()),
            ("shared/rule.yaml", Rule()),
            ("app/kustomization.yaml", "resources: [../shared/etcd.yaml, link.yaml]\ntransformers: [resize.yaml]"),
            ("app/resize.yaml", "apiVersion: builtin\nkind: PatchTransformer\nmetadata: {name: resize}\npath: size.yaml"),
            ("app/size.yaml", EtcdPatch("size: 5"))
        );
        File.CreateSymbolicLink(Path.Combine(_folder.Root, "app", "link.yaml"), "../shared/rule.yaml");

        var reading = _folder.Read("app");

        Assert.Equal("5", reading.Field("default/orders", "spec.size"));
        Assert.Equal(["shared/etcd.yaml", "shared/rule.yaml"], reading.Manifests.Select(manifest => manifest.Location.Path));
    }

    [Fact]
    public void Build_without_our_kinds_starts_no_process_and_cannot_fail_on_its_generators()
    {
        _folder.Write(
            ("web/kustomization.yaml", "resources: [a.yaml]\nsecretGenerator: [{name: web, envs: [.env]}]"),
            ("web/a.yaml", ConfigMap("a", "{}")),
            ("etcd.yaml", Etcd())
        );

        Assert.Equal(["default/orders"], _folder.Read("").Names);
        Assert.Equal(0, _folder.Renderer.BuildCount);
    }
}
