using System.Text;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Tests.PullRequests;

public sealed class LostReferencesTests
{
    private const string Password =
        "remoteWrite: [{url: 'https://a.example', basicAuth: {username: {name: b, key: b}, password: {name: item, key: password}}}]";

    [Theory]
    [InlineData("secrets: [item]", "Secret", true)]
    [InlineData("secrets: [item]", "ConfigMap", false)]
    [InlineData("configMaps: [item]", "ConfigMap", true)]
    [InlineData("serviceAccountName: item", "ServiceAccount", true)]
    [InlineData("volumes: [{name: a, secret: {secretName: item}}]", "Secret", true)]
    [InlineData("volumes: [{name: item, emptyDir: {}}]", "Secret", false)]
    [InlineData(Password, "Secret", true)]
    public void Removed_object_is_reported_if_the_manifest_names_it(string spec, string kind, bool isLost)
    {
        var proposed = ProposedObjects.None with { Removed = [new(kind, "shop", "item", Digest: "")] };

        Assert.Equal(isLost, LostReferences.List(Read(spec), proposed).Any());
        Assert.Empty(LostReferences.List(Read(spec), proposed with { Removed = [new(kind, "other", "item", Digest: "")] }));
    }

    [Theory]
    [InlineData("password", false)]
    [InlineData("pass", true)]
    public void Edited_Secret_must_keep_the_keys_that_the_manifest_names(string key, bool isLost)
    {
        var secret = Prerequisite.Read(
            $$"""{apiVersion: v1, kind: Secret, metadata: {name: item, namespace: shop}, stringData: { {{key}}: a } }"""
        );

        Assert.Equal(isLost, LostReferences.List(Read(Password), ProposedObjects.None.With(secret)).Any());
    }

    [Fact]
    public void Removed_Namespace_is_reported() =>
        Assert.Single(LostReferences.List(Read(""), ProposedObjects.None with { Removed = [new("Namespace", null, "shop", Digest: "")] }));

    private static ClusterManifest Read(string spec)
    {
        var text =
            $$"""{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, metadata: {name: item, namespace: shop}, spec: { {{spec}} } }""";
        return Assert.Single(
            new ManifestReader([.. MonitoringKind.All]).Read([new("main.yaml", "blob", Encoding.UTF8.GetBytes(text))]).Manifests
        );
    }
}
