using System.Net;
using GitOpsOperator.Sandbox.Node;
using GitOpsOperator.TestKit.Git;
using k8s;
using k8s.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Preview.Tests.Installations;

/// <summary>Serves the ports of fake pods, and registers the pods in Kubernetes. It must run inside a sandbox.</summary>
internal static class FakePodServer
{
    public static async Task<WebApplication> StartAsync(
        IReadOnlyList<FakePod> pods,
        IKubernetes client,
        CancellationToken cancellationToken
    )
    {
        var addAddresses = string.Concat(pods.Select(pod => $"addr add {pod.Address}/32 dev lo\n"));
        await HostProgram.RunAsync("ip", ["-batch", "-"], cancellationToken, addAddresses);
        var ports = pods.SelectMany(
                pod => pod.Ports,
                (pod, port) => (Endpoint: new IPEndPoint(IPAddress.Parse(pod.Address), port.Number), port)
            )
            .ToDictionary();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(server =>
        {
            foreach (var (endpoint, port) in ports)
            {
                server.Listen(endpoint, port.UsesTls ? listener => listener.UseHttps(SelfSignedCertificate.Create()) : _ => { });
            }
        });
        var application = builder.Build();
        application.Run(context => RespondAsync(context, ports[new(context.Connection.LocalIpAddress!, context.Connection.LocalPort)]));
        await application.StartAsync(cancellationToken);
        await Task.WhenAll(pods.Select(pod => RegisterAsync(pod, client, cancellationToken)));
        return application;
    }

    private static async Task RespondAsync(HttpContext context, FakePort port)
    {
        var text = await port.Respond(context.Request);
        context.Response.StatusCode = text is null ? StatusCodes.Status404NotFound : StatusCodes.Status200OK;
        context.Response.ContentType = "text/plain; version=0.0.4";
        await context.Response.WriteAsync($"{text}\n", context.RequestAborted);
    }

    /// <summary>The pod's node does not exist, so no kubelet starts the pod or replaces its status.</summary>
    private static async Task RegisterAsync(FakePod pod, IKubernetes client, CancellationToken cancellationToken)
    {
        var labels = pod.Labels.Split(',').Select(pair => pair.Split('=')).ToDictionary(pair => pair[0], pair => pair[1]);
        var container = new V1Container
        {
            Name = "app",
            Image = "fake",
            Ports = [.. pod.Ports.Select(port => new V1ContainerPort { Name = port.Name, ContainerPort = port.Number })],
        };
        var manifest = new V1Pod
        {
            Metadata = new() { Name = pod.Name, Labels = labels },
            Spec = new() { NodeName = "fake", Containers = [container] },
        };
        var created = await client.CoreV1.CreateNamespacedPodAsync(manifest, pod.Namespace, cancellationToken: cancellationToken);
        created.Status = new()
        {
            Phase = "Running",
            PodIP = pod.Address,
            Conditions = [new() { Type = "Ready", Status = "True" }],
        };
        await client.CoreV1.ReplaceNamespacedPodStatusAsync(created, pod.Name, pod.Namespace, cancellationToken: cancellationToken);
    }
}
