using GitOpsOperator.Reconcile.Objects.Writing;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Rendering;

public sealed class GoverningServiceTests
{
    [Theory]
    [InlineData("replicas: 1")]
    [InlineData("portName: web")]
    [InlineData("portName: tcp-mesh")]
    public void Service_without_a_usable_custom_name_keeps_its_ports_and_hash_format(string spec)
    {
        var service = AlertmanagerRendering.RenderGoverningService(Desired(spec), liveHash: null);

        Assert.Equal(["web 9093", "tcp-mesh 9094", "udp-mesh 9094"], service.Spec.Ports.Select(port => $"{port.Name} {port.Port}"));
        Assert.Equal(RenderedHash.ComputeHash(service), AlertmanagerHashes.Rendered.Service(Desired(spec), null));
    }

    [Fact]
    public void Shared_Service_has_the_port_name_of_every_instance_and_the_default_name()
    {
        var (chart, other, plain) = (Desired("portName: http-web"), Desired("portName: api"), Desired("replicas: 1"));
        var first = AlertmanagerHashes.Rendered.Service(chart, null);

        Assert.Equal(
            ["http-web 9093 9093", "api 19093 9093", "web 19094 9093", "tcp-mesh 9094 9094", "udp-mesh 9094 9094"],
            AlertmanagerRendering
                .RenderGoverningService(other, first)
                .Spec.Ports.Select(port => $"{port.Name} {port.Port} {port.TargetPort.Value}")
        );
        var both = AlertmanagerHashes.Rendered.Service(other, first);
        Assert.All([chart, other, plain], desired => Assert.Equal(both, AlertmanagerHashes.Rendered.Service(desired, both)));
    }
}
