namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>Rollouts must agree with the reconcile loop about whether a cluster is suspended, or they wait for it forever.</summary>
public sealed class SuspendedManifestTests
{
    private const string Etcd =
        "apiVersion: gitops-operator.dev/v1alpha1\nkind: EtcdCluster\nmetadata: {name: a}\n"
        + "spec: {size: 3, version: 3.5.33, storage: {size: 1Gi}, suspend: ";
    private const string Prometheus = "apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {name: a}\nspec: {paused: ";
    private const string Alertmanager = "apiVersion: monitoring.coreos.com/v1\nkind: Alertmanager\nmetadata: {name: a}\nspec: {paused: ";

    [Theory]
    [InlineData("true", true)]
    [InlineData("True", true)]
    [InlineData("TRUE", true)]
    [InlineData("False", false)]
    public void Every_YAML_spelling_of_a_boolean_suspends_or_resumes_a_cluster(string value, bool isSuspended)
    {
        foreach (var start in (string[])[Etcd, Prometheus, Alertmanager])
        {
            Assert.Equal(isSuspended, Read($"{start}{value}}}\n").IsSuspended);
        }
    }

    [Theory]
    [InlineData(Prometheus)]
    [InlineData(Alertmanager)]
    public void Switch_of_another_kind_rejects_the_manifest(string start) =>
        Assert.Empty(ReadState($"{start}false, suspend: true}}\n").Manifests);

    private static ClusterManifest Read(string text) => Assert.Single(ReadState(text).Manifests);

    private static DesiredState ReadState(string text) =>
        new ManifestReader(Modules.AllKinds).Read([new("a.yaml", "blob", Encoding.UTF8.GetBytes(text))]);
}
