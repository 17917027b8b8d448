using GitOpsOperator.Specs.Findings;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>Findings about built manifests point to the base or patch that the user has to edit.</summary>
[Tier(Tier.Test)]
public sealed class BuildFindingTests : IDisposable
{
    private readonly RenderedFolder _folder = new RenderedFolder().Write(
        ("base/kustomization.yaml", "resources: [etcd.yaml, monitor.yaml]"),
        ("base/etcd.yaml", Etcd()),
        ("base/monitor.yaml", Monitor())
    );

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Error_points_to_the_patch_that_sets_the_field_and_otherwise_to_the_base()
    {
        _folder.Write(
            ("base/etcd.yaml", $"{Etcd("other")}---\n{Etcd(version: "three")}"),
            ("live/kustomization.yaml", "resources: [../base]\nnamePrefix: live-\npatches: [{path: size.yaml}, {path: other.yaml}]"),
            ("live/size.yaml", EtcdPatch("size: 99\n  sise: 5")),
            ("live/other.yaml", EtcdPatch("size: 5", "other"))
        );

        var locations = _folder.Read("live").Errors.Select(error => error.Split(' ')[0]);

        Assert.Equal(["base/etcd.yaml:16", "live/size.yaml:6", "live/size.yaml:7"], locations);
    }

    [Theory]
    [InlineData("/spec/endpoints/0/interval", "replace", "soon")]
    [InlineData("/spec/endpoints/-", "add", "{port: admin, interval: soon}")]
    [InlineData("/spec/endpoints/0", "add", "{port: admin, interval: soon}")]
    public void Error_points_into_an_inline_json_patch(string path, string operation, string value)
    {
        var kustomization = $$"""
            resources: [../base]
            patches:
              - target: {kind: ServiceMonitor}
                patch: |
                  - op: {{operation}}
                    path: {{path}}
                    value: {{value}}
            """;
        _folder.Write(("live/kustomization.yaml", kustomization));

        Assert.StartsWith("live/kustomization.yaml:7 ", Assert.Single(_folder.Read("live").Errors), StringComparison.Ordinal);
    }

    [Fact]
    public void Error_in_a_list_item_points_to_the_base_after_a_patch_has_shifted_the_item()
    {
        const string Insert = """[{"op": "add", "path": "/spec/endpoints/0", "value": {"port": "admin", "interval": "5s"}}]""";
        _folder.Write(
            ("base/monitor.yaml", Monitor("interval: soon")),
            ("live/kustomization.yaml", $"resources: [../base]\npatches: [{{target: {{kind: ServiceMonitor}}, patch: '{Insert}'}}]")
        );

        Assert.StartsWith("base/monitor.yaml:9 ", Assert.Single(_folder.Read("live").Errors), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("metadata: {name: orders}")]
    [InlineData("metadata:\r\n    name: orders\r\n    annotations:\r\n      team: a")]
    [InlineData("metadata: {name: orders, annotations: {}}")]
    [InlineData("metadata: &shared\n  name: orders")]
    [InlineData("metadata:\n  name: orders\n  labels: &team {team: a}\n  annotations: *team")]
    public void Manifest_is_traced_to_its_file_without_being_changed(string metadata)
    {
        var manifest = Etcd().Replace("metadata:\n  name: orders", metadata, StringComparison.Ordinal);
        _folder.Write(("base/etcd.yaml", $"# Orders\n---\n{manifest}"), ("plain/etcd.yaml", manifest));

        var built = _folder.Read("base").Manifests[0];

        Assert.Equal(new SourceLocation("base/etcd.yaml", 3, 1), built.Location);
        Assert.Equal(_folder.Read("plain").Manifests[0].Fields, built.Fields);
    }

    [Theory]
    [InlineData("010", "size-range")]
    [InlineData("09", "ambiguous-value")]
    public void Number_with_a_leading_zero_is_validated_as_without_Kustomize(string size, string rule)
    {
        _folder.Write(("base/etcd.yaml", Etcd(size: size)));

        Assert.Equal([$"base/etcd.yaml:6 {rule}"], _folder.Read("base").Errors);
    }

    [Fact]
    public void Policy_judges_the_namespace_that_the_overlay_sets()
    {
        _folder.Write(("live/kustomization.yaml", "resources: [../base]\nnamespace: kube-system"));

        var reading = _folder.Read("live", new ManifestPolicy { Namespaces = ["default"] });

        Assert.Empty(reading.Names);
        Assert.Equal(["base/etcd.yaml:1", "base/monitor.yaml:1"], reading.Locate("namespace-not-allowed"));
    }

    [Theory]
    [InlineData("resources:\n  - ../base\n  - gone.yaml", "live/kustomization.yaml:3", "gone.yaml")]
    [InlineData("namespace: a\nresource: [../base]", "live/kustomization.yaml:2", "resources")]
    [InlineData("resources: ../base", "live/kustomization.yaml:1", "list")]
    [InlineData("namespace: a\nresources:\n", "live/kustomization.yaml:2", "truncated")]
    [InlineData("", "live/kustomization.yaml:1", "empty")]
    [InlineData("resources: [../base, .]", "live/kustomization.yaml:1", "itself")]
    [InlineData("resources: [../base]\npatches: [{path: typo.yaml}]", "live/typo.yaml:1", "odrers")]
    [InlineData("resources: [../base, broken.yaml]", "live/broken.yaml:3", "broken.yaml")]
    [InlineData("resources: [pointer.yaml]", "live/pointer.yaml:1", "pointer.yaml")]
    public void Invalid_kustomization_fails_the_whole_reading(string kustomization, string location, string cause)
    {
        _folder.Write(
            ("live/kustomization.yaml", kustomization),
            ("live/typo.yaml", EtcdPatch("size: 5", "odrers")),
            ("live/broken.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: a: b\n"),
            ("live/pointer.yaml", "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 12\n")
        );

        var reading = _folder.Read("live");

        Assert.Equal([$"{location} build-failed"], reading.Errors);
        Assert.Contains(cause, reading.Findings[0].Message, StringComparison.Ordinal);
        Assert.DoesNotContain(Path.GetTempPath(), reading.Findings[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Variable_without_a_Flux_Kustomization_is_a_warning_but_a_capture_group_is_not()
    {
        _folder.Write(
            ("plain/rule.yaml", Rule(expression: "up{cluster=\"${CLUSTER}\"} == 0")),
            ("plain/monitor.yaml", Monitor("relabelings: [{sourceLabels: [a], targetLabel: b, replacement: '${1}'}]")),
            ("plain/prometheus.yaml", Prometheus("externalLabels: {pod: '${POD_NAME}'}"))
        );

        var reading = _folder.Read("plain");

        Assert.Empty(reading.Errors);
        Assert.Equal(["plain/rule.yaml:10"], reading.Locate("unresolved-variable"));
    }
}
