using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Reconcile.Tests.Objects;

public sealed class PodContainersTests
{
    [Theory]
    [InlineData("etcd", null, "etcd")]
    [InlineData("etcd", "exporter", "exporter")]
    [InlineData("etcd", "missing", "etcd")]
    [InlineData("other", null, null)]
    public void Main_container_is_found_behind_an_injected_proxy(string application, string? annotation, string? expected)
    {
        var pod = new V1Pod
        {
            Metadata = new(),
            Spec = new() { Containers = [new() { Name = "proxy" }, new() { Name = "etcd" }, new() { Name = "exporter" }] },
        };
        pod.SetLabel(ObjectLabels.Application, application);
        pod.SetAnnotation("kubectl.kubernetes.io/default-container", annotation);

        Assert.Equal(expected, PodContainers.FindMain(pod)?.Name);
    }
}
