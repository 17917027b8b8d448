using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

public sealed class EtcdClusterTests
{
    [Fact]
    public void Every_field_is_parsed()
    {
        var state = SpecManifests.Read(SpecManifests.File("clusters/orders.yaml", "# about orders\n" + SpecManifests.Valid));

        Assert.Empty(state.Findings);
        var document = Assert.IsType<EtcdClusterManifest>(Assert.Single(state.Manifests));
        Assert.Equal(new("etcd", "shop", "orders"), document.Key);
        Assert.Equal(new("clusters/orders.yaml", 2, 1), document.Location);
        Assert.Equal(64, document.BlobId.Length);
        Assert.Equal(["team=orders", "tier=1"], document.Labels.Select(pair => $"{pair.Key}={pair.Value}"));
        Assert.Equal("the orders team", document.Annotations["example.com/owner"]);
        Assert.Equal(3, document.Spec.Size);
        Assert.Equal(new(3, 5, 33), document.Spec.Version);
        Assert.Equal("registry.example:5000/etcd", document.Spec.ImageRepository);
        var storage = Assert.IsType<MemberStorage.Persistent>(document.Spec.Storage);
        Assert.Equal("8Gi fast", $"{storage.Size} {storage.StorageClassName}");
        Assert.Equal("500m 1Gi", string.Join(' ', document.Spec.Resources.Requests.Values));
        Assert.Equal("2 5Gi", string.Join(' ', document.Spec.Resources.Limits.Values));
        Assert.False(document.Spec.Suspend);
    }

    [Fact]
    public void Omitted_fields_get_their_defaults()
    {
        var text = SpecManifests.Minimal("orders");
        var document = Assert.Single(SpecManifests.Read(text[..text.IndexOf("  resources", StringComparison.Ordinal)]).Manifests);

        Assert.Equal("default", document.Key.Namespace);
        var spec = Assert.IsType<EtcdClusterManifest>(document).Spec;
        Assert.Equal(EtcdSpec.DefaultImageRepository, spec.ImageRepository);
        Assert.Equal(ResourceRequirements.None, spec.Resources);
        Assert.Null(Assert.IsType<MemberStorage.Persistent>(spec.Storage).StorageClassName);
        Assert.False(spec.Suspend);
    }

    /// <summary>With a reserved name, the operator would wait for external certificates in a Secret that it writes itself.</summary>
    [Theory]
    [InlineData("orders-client-tls", true)]
    [InlineData("orders-operator-tls", true)]
    [InlineData("orders-tls-0", true)]
    [InlineData("orders-user.billing", true)]
    [InlineData("orders-tls-members", false)]
    [InlineData("orders-members", false)]
    public void External_certificate_Secret_cannot_use_a_reserved_name(string secret, bool isRefused)
    {
        var certificates = $"certificates: {{memberSecret: members, clientSecret: {secret}}}\n    overlap: 7d";

        var findings = SpecManifests
            .Read(SpecManifests.Minimal("orders").Replace("clusterDomain: cluster.local", certificates, StringComparison.Ordinal))
            .Findings.Where(finding => finding.Severity == FindingSeverity.Error)
            .ToArray();

        Assert.Equal(isRefused ? 1 : 0, findings.Length);
        Assert.All(findings, finding => Assert.Contains($"{secret} is reserved", finding.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    [InlineData(4, true)]
    [InlineData(5, false)]
    [InlineData(6, true)]
    [InlineData(7, false)]
    public void Sizes_1_to_7_are_accepted_with_warnings_for_one_member_and_even_sizes(int size, bool warned)
    {
        var state = SpecManifests.Read(SpecManifests.Minimal("orders").Replace("size: 3", $"size: {size}", StringComparison.Ordinal));

        Assert.Equal(size, Assert.IsType<EtcdClusterManifest>(Assert.Single(state.Manifests)).Spec.Size);
        string[] expected =
            warned ? ["size-even"]
            : size == 1 ? ["single-member"]
            : [];
        Assert.Equal(expected, state.Findings.Select(finding => finding.Rule));
    }

    [Fact]
    public void Name_is_limited_to_40_characters()
    {
        Assert.Single(SpecManifests.Read(SpecManifests.Minimal(new string('a', 40))).Manifests);
        Assert.Empty(SpecManifests.Read(SpecManifests.Minimal(new string('a', 41))).Manifests);
    }
}
