using System.Text.Json;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>The record stores the accepted spec as JSON, so deserialization must return an equal spec.</summary>
public sealed class EtcdSpecJsonTests
{
    [Theory]
    [InlineData(SpecManifests.Valid)]
    [InlineData(Ephemeral)]
    [InlineData(Tuned)]
    public void Spec_round_trips_through_JSON(string document)
    {
        var spec = SpecManifests.ParseSpec(document);
        var json = JsonSerializer.Serialize(spec, EtcdJsonOptions.Compact);

        var back = JsonSerializer.Deserialize<EtcdSpec>(json)!;

        Assert.Equal(spec, back);
        Assert.Equal(spec.GetHashCode(), back.GetHashCode());
        Assert.Equal(json, JsonSerializer.Serialize(back, EtcdJsonOptions.Compact));
    }

    [Fact]
    public void Default_value_is_stored_if_the_property_is_initialized_to_another_value()
    {
        var tls = new EtcdTls { Peers = TlsMode.Disabled, Clients = TlsMode.Disabled };

        Assert.Equal(tls, JsonSerializer.Deserialize<EtcdTls>(JsonSerializer.Serialize(tls, EtcdJsonOptions.Compact)));
    }

    [Fact]
    public void Serialized_spec_contains_every_field()
    {
        var json = JsonSerializer.Serialize(SpecManifests.ParseSpec(SpecManifests.Valid), EtcdJsonOptions.Compact);
        Assert.Equal(
            """
            {"Size":3,"Version":"3.5.33","ImageRepository":"registry.example:5000/etcd",
            "Storage":{"$type":"persistent","Size":"8Gi","StorageClassName":"fast"},
            "Resources":{"Requests":{"cpu":"500m","memory":"1Gi"},"Limits":{"cpu":"2","memory":"5Gi"}},
            "Options":{"QuotaBackendBytes":null,"AutoCompaction":{"Mode":"periodic","Retention":"1h"},"SnapshotCount":null,
            "HeartbeatInterval":null,"ElectionTimeout":null,"ExtraFlags":{}},
            "Pods":{"Spec":"{}","Labels":"{}","Annotations":"{}"},
            "Tls":{"Peers":"Required","Clients":"Required","Duration":"90.00:00:00","ClusterDomain":"cluster.local"},
            "Suspend":false,"Mode":null}
            """.ReplaceLineEndings(""),
            json
        );
    }

    [Theory]
    [InlineData("size: 3", "size: 5")]
    [InlineData("3.5.33", "3.5.17")]
    [InlineData("5000/etcd", "5000/other")]
    [InlineData("size: 8Gi", "size: 9Gi")]
    [InlineData("fast", "slow")]
    [InlineData("cpu: 500m", "cpu: 501m")]
    [InlineData("limits: {cpu: 2", "limits: {cpu: 3")]
    [InlineData("suspend: false", "suspend: true")]
    public void Specs_with_a_different_field_are_not_equal(string from, string to)
    {
        Assert.Contains(from, SpecManifests.Valid, StringComparison.Ordinal);
        Assert.NotEqual(
            SpecManifests.ParseSpec(SpecManifests.Valid),
            SpecManifests.ParseSpec(SpecManifests.Valid.Replace(from, to, StringComparison.Ordinal))
        );
    }

    [Fact]
    public void Equivalent_notations_produce_equal_specs()
    {
        var same = SpecManifests
            .Valid.Replace("size: 8Gi", "size: 8192Mi", StringComparison.Ordinal)
            .Replace("cpu: 500m", "cpu: 0.5", StringComparison.Ordinal)
            .Replace("version: 3.5.33", "version: \"v3.5.33\"", StringComparison.Ordinal);
        Assert.Equal(SpecManifests.ParseSpec(SpecManifests.Valid), SpecManifests.ParseSpec(same));
    }

    /// <summary>The JSON comes from a release that did not support options or pod settings.</summary>
    [Fact]
    public void Spec_stored_by_an_earlier_release_equals_the_parsed_manifest()
    {
        const string Earlier = """
            {"Size":1,"Version":"3.4.23","ImageRepository":"gcr.io/etcd-development/etcd","Storage":{"$type":"ephemeral"},
            "Resources":{"Requests":{},"Limits":{}},"Suspend":true,"Mode":null}
            """;
        Assert.Equal(SpecManifests.ParseSpec(Ephemeral), JsonSerializer.Deserialize<EtcdSpec>(Earlier));
    }

    private const string Tuned = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: tuned}
        spec:
          size: 3
          version: 3.5.33
          storage: {size: 8Gi}
          options:
            {quotaBackendBytes: 4Gi, autoCompaction: {mode: revision, retention: 1000}, snapshotCount: 5000,
             extraFlags: {metrics: extensive}}
          nodeSelector: {disk: ssd}
          podLabels: {team: orders}
        """;

    private const string Ephemeral = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: cache}
        spec: {size: 1, version: 3.4.23, storage: {ephemeral: true}, suspend: true}
        """;
}
