using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using GitOpsOperator.TestKit.Git;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>A mutating webhook on loopback that moves the images of new pods to a mirror, and replaces their CPU requests.</summary>
internal sealed class RewritingWebhook : IAsyncDisposable
{
    public const string Mirror = "mirror.example/";
    public const string Cpu = "17m";

    private readonly X509Certificate2 _certificate = SelfSignedCertificate.Create();
    private readonly WebApplication _server;

    public RewritingWebhook()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, Port, listen => listen.UseHttps(_certificate)));
        _server = builder.Build();
        _server.Run(ReviewAsync);
    }

    /// <summary>The port that the sandbox must forward.</summary>
    public int Port { get; } = LoopbackPorts.Free();

    /// <summary>Registers the webhook, and waits until the API server calls it.</summary>
    public async Task StartAsync(SandboxRun run, CancellationToken cancellationToken)
    {
        await _server.StartAsync(cancellationToken);
        var file = Path.Combine(run.Folder, "webhook.yaml");
        var configuration = $$"""
            apiVersion: admissionregistration.k8s.io/v1
            kind: MutatingWebhookConfiguration
            metadata: {name: rewrite}
            webhooks:
              - name: rewrite.example.com
                admissionReviewVersions: [v1]
                sideEffects: None
                timeoutSeconds: 30
                clientConfig:
                  url: https://127.0.0.1:{{Port}}/
                  caBundle: {{Convert.ToBase64String(Encoding.UTF8.GetBytes(_certificate.ExportCertificatePem()))}}
                rules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
            """;
        await File.WriteAllTextAsync(file, configuration, cancellationToken);
        await run.KubectlAsync(["create", "-f", file], cancellationToken);
        string[] probe = ["run", "probe", "--image=probe", "--dry-run=server", "-o", "jsonpath={.spec.containers[0].image}"];
        await run.Watchdog.UntilAsync(
            "the webhook",
            async token => await run.KubectlAsync(probe, token) == $"{Mirror}probe",
            cancellationToken
        );
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _certificate.Dispose();
    }

    private static async Task ReviewAsync(HttpContext context)
    {
        var request = (await JsonNode.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted))!["request"]!;
        var containers = request["object"]!["spec"]!["containers"]!.AsArray();
        foreach (var container in containers.OfType<JsonNode>())
        {
            container["image"] = Mirror + $"{container["image"]}".Replace(Mirror, "", StringComparison.Ordinal);
            var requests = container["resources"]!["requests"] ??= new JsonObject();
            requests["cpu"] = Cpu;
        }

        var patch = Encoding.UTF8.GetBytes(
            $$"""[{"op": "replace", "path": "/spec/containers", "value": {{containers.ToJsonString()}} }]"""
        );
        var response = new
        {
            uid = (string?)request["uid"],
            allowed = true,
            patchType = "JSONPatch",
            patch,
        };
        await context.Response.WriteAsJsonAsync(
            new
            {
                apiVersion = "admission.k8s.io/v1",
                kind = "AdmissionReview",
                response,
            },
            context.RequestAborted
        );
    }
}
