using GitOpsOperator.Specs.Findings;
using static GitOpsOperator.OperatorKit.Rendering.Manifests;

namespace GitOpsOperator.Sync.Tests.Rendering;

/// <summary>Tests that a manifest is invalid, but not removed, if Flux or Kustomize would not apply it as the operator reads it.</summary>
[Tier(Tier.Test)]
public sealed class HeldManifestTests : IDisposable
{
    private const string Remote = "components: ['https://git.example/shared//tls?ref=v1']";

    private readonly RenderedFolder _folder = new RenderedFolder().Write(("a/etcd.yaml", Etcd()), ("b/etcd.yaml", Etcd("other")));

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Remote_component_holds_only_the_manifests_that_it_can_change_until_it_is_copied()
    {
        _folder.Write(
            ("kustomization.yaml", "resources: [a, b]"),
            ("a/kustomization.yaml", $"resources: [etcd.yaml]\n{Remote}"),
            ("b/kustomization.yaml", "resources: [etcd.yaml]")
        );

        AssertOnlyOrdersIsHeld("", "remote-base");

        _folder.Write(
            ("a/kustomization.yaml", "resources: [etcd.yaml]\ncomponents: [../tls]"),
            ("tls/kustomization.yaml", "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\npatches: [{path: size.yaml}]"),
            ("tls/size.yaml", EtcdPatch("size: 5"))
        );
        Assert.Equal("5", _folder.Read("").Field("default/orders", "spec.size"));
    }

    [Fact]
    public void Remote_component_holds_the_manifests_of_the_Flux_Kustomizations_that_it_can_patch()
    {
        _folder.Write(
            ("root/a/kustomization.yaml", $"resources: [a.yaml]\n{Remote}"),
            ("root/a/a.yaml", Flux("middle", "./middle")),
            ("middle/a.yaml", Flux("a", "./a")),
            ("root/b.yaml", Flux("b", "./b"))
        );

        AssertOnlyOrdersIsHeld("root", "remote-base");
    }

    [Theory]
    [InlineData("")]
    [InlineData("targetNamespace: default")]
    public void Suspended_Kustomization_holds_its_manifests_but_not_those_of_its_children(string settings)
    {
        _folder.Write(("root/a.yaml", Flux("a", "./a", $"suspend: true\n{settings}")), ("a/child.yaml", Flux("b", "./b")));
        _folder.Write(("a/values.yaml", "replicas: 3\n---\n"), ("a/settings.yaml", ConfigMap("settings", "{a: b}")));

        AssertOnlyOrdersIsHeld("root", "source-suspended");

        _folder.Write(("root/a.yaml", Flux("a", "./a", settings)));
        Assert.Equal(["default/orders", "default/other"], _folder.Read("root").Names);
    }

    [Fact]
    public void Suspended_GitRepository_holds_the_items_of_a_list()
    {
        var item = Etcd().Trim().Replace("\n", "\n  ", StringComparison.Ordinal);
        _folder.Write(
            ("a/etcd.yaml", $"apiVersion: v1\nkind: List\nitems:\n- {item}\n"),
            ("root/source.yaml", GitRepository("paused", Url) + "  suspend: true\n"),
            ("root/a.yaml", Flux("a", "./a", source: "paused")),
            ("root/b.yaml", Flux("b", "./b"))
        );

        AssertOnlyOrdersIsHeld("root", "source-suspended");
    }

    [Fact]
    public void Suspended_root_Kustomization_holds_the_configured_folder()
    {
        _folder.Write(("a/sync.yaml", Flux("root", "./a", "suspend: true")), ("a/child.yaml", Flux("b", "./b")));

        AssertOnlyOrdersIsHeld("a", "source-suspended");
    }

    private void AssertOnlyOrdersIsHeld(string path, string rule)
    {
        var reading = _folder.Read(path);

        var error = Assert.Single(reading.Findings, finding => finding.Severity == FindingSeverity.Error);
        Assert.Equal(("a/etcd.yaml", rule, false), (error.Location.Path, error.Rule, error.IsOfUnknownManifest));
        Assert.Equal(["default/other"], reading.Names);
    }
}
