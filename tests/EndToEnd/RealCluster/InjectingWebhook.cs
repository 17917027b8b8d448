using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using GitOpsOperator.TestKit.Git;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using static GitOpsOperator.EndToEnd.Tests.RealCluster.RealKubernetes;

namespace GitOpsOperator.EndToEnd.Tests.RealCluster;

/// <summary>
/// A mutating admission webhook that behaves like a service mesh and a resource policy. It inserts a sidecar as the first container of
/// every pod, and raises the memory requests of StatefulSets.
/// </summary>
internal sealed class InjectingWebhook : IAsyncDisposable
{
    public const string Name = "gitops-operator-test";
    public const string Sidecar = "proxy";
    public const string RaisedMemory = "200Mi";

    private const string MemoryPath = "/spec/template/spec/containers/0/resources/requests/memory";

    private const string RestrictedProbe = $$"""
        {"spec": {"containers": [{"name": "probe", "securityContext": {{ClusterManifests.RestrictedContainer}} }] } }
        """;

    private readonly X509Certificate2 _certificate = SelfSignedCertificate.Create(GatewayPod.Host);
    private readonly WebApplication _server;
    private readonly PodRelay _relay;

    private InjectingWebhook(string folder)
    {
        var port = LoopbackPorts.Free();
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, listen => listen.UseHttps(_certificate)));
        _server = builder.Build();
        _server.Run(ReviewAsync);
        _relay = GatewayPod.Relay(GatewayPod.WebhookPort, port, folder);
    }

    /// <summary>Registers the webhook for the given namespaces, and waits until the API server calls it.</summary>
    public static async Task<InjectingWebhook> StartAsync(string folder, string[] namespaces, CancellationToken cancellationToken)
    {
        var webhook = new InjectingWebhook(folder);
        try
        {
            await webhook._server.StartAsync(cancellationToken);
            await ApplyAsync(webhook.Configuration(namespaces));
            await Eventually.SucceedsAsync(
                () => AssertInjectsAsync(namespaces[0]),
                () => "the webhook is not in effect",
                cancellationToken
            );
            return webhook;
        }
        catch
        {
            await webhook.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _relay.DisposeAsync();
        await _server.DisposeAsync();
        _certificate.Dispose();
    }

    private static async Task AssertInjectsAsync(string @namespace) =>
        Assert.Equal(
            [Sidecar, "probe"],
            await ListAsync(
                "-n",
                @namespace,
                "run",
                "probe",
                $"--image={SandboxImage}",
                "--dry-run=server",
                "--override-type=strategic",
                $"--overrides={RestrictedProbe}",
                "-o",
                "jsonpath={.spec.containers[*].name}"
            )
        );

    private static async Task ReviewAsync(HttpContext context)
    {
        var request = (await JsonNode.ParseAsync(context.Request.Body, cancellationToken: context.RequestAborted))!["request"]!;
        var patch = (string?)request["kind"]!["kind"] == "Pod" ? InjectSidecar() : RaiseMemory(request["object"]!);
        await context.Response.WriteAsJsonAsync(
            new
            {
                apiVersion = "admission.k8s.io/v1",
                kind = "AdmissionReview",
                response = new
                {
                    uid = (string?)request["uid"],
                    allowed = true,
                    patchType = "JSONPatch",
                    patch = Encoding.UTF8.GetBytes(patch),
                },
            },
            context.RequestAborted
        );
    }

    /// <summary>The sidecar runs until it is terminated. It uses the Prometheus image, because that image has a shell.</summary>
    private static string InjectSidecar() =>
        $$"""
            [{"op": "add", "path": "/spec/containers/0", "value": {
              "name": "{{Sidecar}}",
              "image": "quay.io/prometheus/prometheus:v{{Binaries.Prometheus(Binaries.Newest)}}",
              "command": ["sh", "-c", "trap exit TERM; sleep 2147483647 & wait"],
              "securityContext": {{ClusterManifests.RestrictedContainer}}
            } }]
            """;

    private static string RaiseMemory(JsonNode statefulSet) =>
        statefulSet["spec"]!["template"]!["spec"]!["containers"]![0]!["resources"]?["requests"]?["memory"] is null
            ? "[]"
            : $$"""[{"op": "replace", "path": "{{MemoryPath}}", "value": "{{RaisedMemory}}"}]""";

    private string Configuration(string[] namespaces) =>
        $$"""
            apiVersion: admissionregistration.k8s.io/v1
            kind: MutatingWebhookConfiguration
            metadata: {name: {{Name}} }
            webhooks:
              - name: inject.test.gitops-operator.dev
                admissionReviewVersions: [v1]
                sideEffects: None
                timeoutSeconds: 30
                clientConfig:
                  service: {namespace: {{GatewayPod.Namespace}}, name: {{GatewayPod.Name}}, port: {{GatewayPod.WebhookPort}} }
                  caBundle: {{Convert.ToBase64String(Encoding.UTF8.GetBytes(_certificate.ExportCertificatePem()))}}
                namespaceSelector:
                  matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: [{{string.Join(", ", namespaces)}}]}]
                rules:
                  - {apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}
                  - {apiGroups: [apps], apiVersions: [v1], resources: [statefulsets], operations: [CREATE, UPDATE]}
            """;
}
