using GitOpsOperator.Domains.Etcd.Migration;
using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Etcd.Tests.Migration;

/// <summary>
/// Tests that manifests written for other operators keep their meaning. The expected validation messages are in
/// <c>tests/Specs/golden/from-*</c>.
/// </summary>
public sealed class OtherOperatorManifestTests
{
    private const string CoreOs = """
        apiVersion: etcd.database.coreos.com/v1beta2
        kind: EtcdCluster
        metadata: {name: orders, namespace: shop, labels: {team: shop}}
        spec:
          size: 5
          version: v3.5.33
          paused: true
          pod:
            labels: {app: mine}
            resources: {requests: {memory: 512Mi}}
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                - labelSelector:
                    matchExpressions: [{key: etcd_cluster, operator: In, values: [orders]}, {key: app, operator: In, values: [a]}]
                  topologyKey: kubernetes.io/hostname
            etcdEnv: [{name: ETCD_AUTO_COMPACTION_RETENTION, value: "1"}, {name: GODEBUG, value: "on"}]
            persistentVolumeClaimSpec: {storageClassName: fast, resources: {requests: {storage: 8Gi}}}
        """;

    private const string EtcdIo = """
        apiVersion: operator.etcd.io/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders}
        spec:
          size: 3
          version: 3.5.33-0
          imageRegistry: registry.k8s.io/etcd
          storageSpec: {volumeSizeRequest: 8Gi}
          tls: {providerCfg: {autoCfg: {altNames: {dnsNames: [etcd.example.com], ipAddresses: [10.0.0.1]}}}}
          etcdOptions: [--snapshot-count=5000, -quota-backend-bytes, "1073741824", --pre-vote, --snapshot-count=6000]
          podTemplate:
            spec:
              affinity:
                podAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                  - {labelSelector: {matchLabels: {app: orders, controller: orders}}, topologyKey: zone}
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms: [{matchExpressions: [{key: app, operator: In, values: [orders]}]}]
        """;

    [Fact]
    public void CoreOS_operator_manifest_maps_to_an_equivalent_spec()
    {
        var document = Read(CoreOs);

        var spec = document.Spec;
        Assert.Equal(new("etcd", "shop", "orders"), document.Key);
        Assert.Equal((5, "quay.io/coreos/etcd:v3.5.33", true), (spec.Size, spec.Image, spec.Suspend));
        Assert.Equal("fast", Assert.IsType<MemberStorage.Persistent>(spec.Storage).StorageClassName);
        Assert.Equal(new("periodic", "1"), spec.Options.AutoCompaction);
        Assert.Contains(
            """[{"key":"gitops-operator.dev/cluster","operator":"In","values":["orders"]},{"key":"app","operator":"In","values":["a"]}]""",
            spec.Pods.Spec,
            StringComparison.Ordinal
        );
        Assert.Equal("""{"containers":[{"name":"etcd","env":[{"name":"GODEBUG","value":"on"}]}]}""", spec.Pods.Template);
    }

    [Fact]
    public void Manifest_for_the_etcd_io_operator_maps_to_an_equivalent_spec()
    {
        var spec = Read(EtcdIo).Spec;

        Assert.Equal((new EtcdVersion(3, 5, 33), "registry.k8s.io/etcd:3.5.33-0"), (spec.Version, spec.Image));
        Assert.Equal((6000, 1L << 30), (spec.Options.SnapshotCount, spec.Options.QuotaBackendBytes));
        Assert.Equal("true", Assert.Single(spec.Options.ExtraFlags).Value);
        Assert.Equal((TimeSpan.FromDays(365), "10.0.0.1,etcd.example.com"), (spec.Tls!.Duration, spec.Tls.SubjectAltNames));
        Assert.Contains("""{"matchLabels":{"gitops-operator.dev/cluster":"orders"}}""", spec.Pods.Spec, StringComparison.Ordinal);
        Assert.Contains("""[{"key":"app","operator":"In","values":["orders"]}]""", spec.Pods.Spec, StringComparison.Ordinal);
    }

    /// <summary>Neither of the other operators creates persistent volumes by default.</summary>
    [Theory]
    [InlineData("etcd.database.coreos.com/v1beta2")]
    [InlineData("operator.etcd.io/v1alpha1")]
    public void Storage_defaults_to_ephemeral(string apiVersion) =>
        Assert.IsType<MemberStorage.Ephemeral>(
            Read(
                $"{{apiVersion: {apiVersion}, kind: EtcdCluster, metadata: {{name: a}}, spec: {{size: 3, version: v3.5.33}}}}"
            ).Spec.Storage
        );

    /// <summary>This guarantees that replacing a manifest with its converted form does not change the cluster.</summary>
    [Theory]
    [InlineData(CoreOs)]
    [InlineData(EtcdIo)]
    public void Converted_manifest_has_the_same_key_spec_and_labels(string text)
    {
        var foreign = Read(text);

        var native = Assert.IsType<EtcdClusterManifest>(Assert.Single(SpecManifests.Read(NativeManifestWriter.Write(foreign)).Manifests));

        Assert.Null(native.WrittenFor);
        Assert.Equal((foreign.Key, foreign.Spec), (native.Key, native.Spec));
        Assert.Equal(foreign.Labels, native.Labels);
    }

    /// <summary>If both manifests exist, the operator cannot determine which one to apply.</summary>
    [Fact]
    public void Cluster_defined_in_two_manifest_formats_is_rejected_as_a_duplicate()
    {
        var state = Others()
            .Read([SpecManifests.File("a.yaml", CoreOs), SpecManifests.File("b.yaml", NativeManifestWriter.Write(Read(CoreOs)))]);

        Assert.Empty(state.Manifests);
        Assert.Equal(2, state.Findings.Count(finding => finding.Rule == ManifestRules.DefinedTwice.Id));
    }

    private static EtcdClusterManifest Read(string text)
    {
        var state = Others().Read([SpecManifests.File("input.yaml", text)]);
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        return Assert.IsType<EtcdClusterManifest>(Assert.Single(state.Manifests));
    }

    private static ManifestReader Others() => new([.. ManifestKinds.Etcd, .. new EtcdModule().ForeignKinds]);
}
