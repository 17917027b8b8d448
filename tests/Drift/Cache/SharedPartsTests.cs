namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class SharedPartsTests
{
    [Fact]
    public void Pod_shares_the_parts_that_equal_its_template()
    {
        var template = ReadPod("--name=a");
        var set = new V1StatefulSet
        {
            Metadata = new(),
            Spec = new()
            {
                Template = new() { Metadata = template.Metadata, Spec = template.Spec },
            },
        };
        var cachedTemplate = Pruning.PruneAndInternFullObject(set).Spec.Template;

        var pod = Pruning.PruneAndInternFullObject(ReadPod("--name=a"));

        Assert.Same(cachedTemplate.Spec.Containers[0].Args, pod.Spec.Containers[0].Args);
        Assert.Same(cachedTemplate.Spec.Volumes[0], pod.Spec.Volumes[0]);
    }

    [Fact]
    public void Sharing_changes_the_content_of_neither_object()
    {
        var first = Pruning.PruneAndInternFullObject(ReadPod("--name=a"));
        var second = Pruning.PruneAndInternFullObject(ReadPod("--name=b"));

        Assert.Equal(KubernetesJson.Serialize(ReadPod("--name=a")), KubernetesJson.Serialize(first));
        Assert.Equal(KubernetesJson.Serialize(ReadPod("--name=b")), KubernetesJson.Serialize(second));
    }

    [Fact]
    public void Shared_labels_cannot_be_modified()
    {
        var labels = Pruning.PruneAndInternFullObject(ReadPod("--name=a")).Metadata.Labels;

        Assert.Throws<NotSupportedException>(() => labels["app"] = "other");
    }

    private static V1Pod ReadPod(string argument) =>
        KubernetesJson.Deserialize<V1Pod>(
            $$"""
            {
              "metadata": {"name": "orders-0", "labels": {"app": "etcd"}, "managedFields": [{"fieldsV1": {"f:spec": {} } }]},
              "spec": {
                "securityContext": {},
                "containers": [{"name": "etcd", "args": ["{{argument}}"], "securityContext": {}, "resources": {} }],
                "volumes": [{"name": "data", "emptyDir": {} }]
              }
            }
            """
        );
}
