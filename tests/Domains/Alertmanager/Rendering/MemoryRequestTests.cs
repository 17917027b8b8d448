namespace GitOpsOperator.Domains.Alertmanager.Tests.Rendering;

public sealed class MemoryRequestTests
{
    [Theory]
    [InlineData("", "200Mi")]
    [InlineData("resources: {limits: {memory: 1Gi}}", "200Mi")]
    [InlineData("resources: {requests: {memory: 50Mi}}", "50Mi")]
    [InlineData("resources: {limits: {memory: 100Mi}}", null)]
    [InlineData("containers: [{name: alertmanager, resources: {limits: {memory: 100Mi}}}]", null)]
    public void Default_request_never_exceeds_the_limit(string spec, string? request)
    {
        var container = AlertmanagerRendering.RenderStatefulSet(AlertmanagerTestStates.Desired(spec), 1).Spec.Template.Spec.Containers[0];

        Assert.Equal(request, container.Resources.Requests?.Values.SingleOrDefault()?.ToString());
    }
}
