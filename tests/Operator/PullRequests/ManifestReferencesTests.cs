using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Operator.Tests.PullRequests;

public sealed class ManifestReferencesTests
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
    [InlineData("volumes: [{name: a, secret: {secretName: item, optional: true}}]", "Secret", false)]
    [InlineData(Password, "Secret", true)]
    public void Removed_object_is_reported_if_the_manifest_names_it(string spec, string kind, bool isLost)
    {
        var proposed = ProposedObjects.None with { Removed = [new(kind, "shop", "item", Digest: "")] };

        Assert.Equal(isLost, ManifestReferences.ListLost(Read(spec), proposed).Any());
        Assert.Empty(ManifestReferences.ListLost(Read(spec), proposed with { Removed = [new(kind, "other", "item", Digest: "")] }));
    }

    [Theory]
    [InlineData("password", false)]
    [InlineData("pass", true)]
    public void Edited_Secret_must_keep_the_keys_that_the_manifest_names(string key, bool isLost)
    {
        var secret = Prerequisite.Read(
            $$"""{apiVersion: v1, kind: Secret, metadata: {name: item, namespace: shop}, stringData: { {{key}}: a } }"""
        );

        Assert.Equal(isLost, ManifestReferences.ListLost(Read(Password), ProposedObjects.None.With(secret)).Any());
    }

    [Theory]
    [InlineData("item", true)]
    [InlineData("other", false)]
    public void New_content_of_a_Secret_in_use_is_not_checked(string name, bool isUsed)
    {
        var secret = Prerequisite.Read($$"""{apiVersion: v1, kind: Secret, metadata: {name: {{name}}, namespace: shop} }""");

        Assert.Equal(isUsed, ManifestReferences.ListEditedObjects(Read(Password), ProposedObjects.None.With(secret)).Any());
    }

    [Theory]
    [InlineData("alertmanager-main", "monitoring", true)]
    [InlineData("pager", "shop", true)]
    [InlineData("pager", "monitoring", false)]
    public void Alertmanager_uses_its_default_Secret_and_those_of_its_receivers(string name, string namespaceName, bool isUsed)
    {
        const string Text = """
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: monitoring}
            spec: {alertmanagerConfigSelector: {}, alertmanagerConfigNamespaceSelector: {}}
            ---
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: AlertmanagerConfig
            metadata: {name: shop, namespace: shop}
            spec: {route: {receiver: a}, receivers: [{name: a, webhookConfigs: [{urlSecret: {name: pager, key: url}}]}]}
            """;
        var reader = new ManifestReader([AlertmanagerKind.Instance, .. AlertmanagerConfigKind.All]);
        var manifest = Assert.Single(reader.Read([new("main.yaml", "blob", Encoding.UTF8.GetBytes(Text))]).Manifests);
        var proposed = ProposedObjects.None.With([new Prerequisite("Secret", namespaceName, name, Digest: "")]);

        Assert.Equal(isUsed, ManifestReferences.ListEditedObjects(manifest, proposed).Any());
    }

    private static ClusterManifest Read(string spec)
    {
        var text =
            $$"""{apiVersion: monitoring.coreos.com/v1, kind: Prometheus, metadata: {name: item, namespace: shop}, spec: { {{spec}} } }""";
        return Assert.Single(
            new ManifestReader([.. MonitoringKind.All]).Read([new("main.yaml", "blob", Encoding.UTF8.GetBytes(text))]).Manifests
        );
    }
}
