using GitOpsOperator.Reconcile.Preflight.Quotas;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

public sealed class PodResourcesTests
{
    private const string Server = "{resources: {requests: {cpu: 1}, limits: {cpu: 2}}}";
    private const string Sidecar = "{restartPolicy: Always, resources: {limits: {cpu: 1000m}}}";
    private const string Setup = "{resources: {limits: {cpu: 5}}}";

    [Theory]
    [InlineData($"containers: [{Server}, {Server}]", 2, 4)]
    [InlineData($"containers: [{Server}], initContainers: [{Sidecar}]", 2, 3)]
    [InlineData($"containers: [{Server}], initContainers: [{Setup}, {Sidecar}]", 5, 5)]
    [InlineData($"containers: [{Server}], initContainers: [{Sidecar}, {Setup}]", 6, 6)]
    [InlineData($"containers: [{Server}], overhead: {{cpu: 1}}", 2, 3)]
    [InlineData("containers: [{}], overhead: {cpu: 1}", 1, 0)]
    [InlineData($"containers: [{Server}], resources: {{limits: {{cpu: 8}}}}", 1, 8)]
    [InlineData($"containers: [{Server}], resources: {{requests: {{cpu: 2}}}}", 2, 2)]
    [InlineData("containers: [{}], resources: {limits: {cpu: 8}}", 8, 8)]
    public void Totals_follow_the_rules_of_Kubernetes(string spec, int request, int limit)
    {
        var pod = KubernetesYaml.Deserialize<V1PodSpec>($"{{{spec}}}");

        Assert.Equal(request, PodResources.SumRequests(pod)["cpu"]);
        Assert.Equal(limit, PodResources.SumLimits(pod).GetValueOrDefault("cpu"));
    }
}
