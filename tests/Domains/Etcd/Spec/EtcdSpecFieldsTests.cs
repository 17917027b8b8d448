namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

public sealed class EtcdSpecFieldsTests
{
    [Theory]
    [InlineData(SpecManifests.Valid)]
    [InlineData(EtcdManifestWithEverything.Text)]
    [InlineData(
        """
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: cache}
            spec: {size: 1, version: 3.4.23, storage: {ephemeral: true}, mode: correct}
            """
    )]
    [InlineData(
        """
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: cache}
            spec:
              size: 1
              version: 3.5.33
              storage: {size: 1Gi}
              tls: {certificates: {memberSecret: members, clientSecret: operator}}
            """
    )]
    [InlineData(
        """
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: cache}
            spec:
              size: 1
              version: 3.5.33
              storage: {size: 1Gi}
              importFrom: {endpoint: "https://old:2379", clientSecret: old}
            """
    )]
    [InlineData(
        """
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: cache}
            spec:
              size: 1
              version: 3.5.33
              storage: {size: 1Gi}
              tls: {}
              auth: {}
              restore: {endpoint: "http://old:2379", rootPassword: {secret: old, key: etcd-root-password}}
            """
    )]
    public void Spec_round_trips_through_manifest_fields(string document)
    {
        var spec = SpecManifests.ParseSpec(document);

        // JSON is valid YAML, so the manifest reader can parse this text.
        var back = SpecManifests.ParseSpec(
            $$"""{"apiVersion": "gitops-operator.dev/v1alpha1", "kind": "EtcdCluster", "metadata": {"name": "back"}, "spec": """
                + $$"""{{EtcdSpecFields.Write(spec)}} }"""
        );
        Assert.Equal(spec, back);
    }
}
