using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Kube;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Runs;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

/// <summary>A real kube-apiserver that calls a mutating webhook on loopback.</summary>
public sealed class RealAdmission : AdmittingApi
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("admission-");
    private readonly X509Certificate2 _certificate = CreateCertificate();
    private WebApplication? _webhook;
    private KubeServer? _server;

    protected override async Task<KubernetesClientConfiguration> StartAsync(CancellationToken cancellationToken)
    {
        _server = await KubeServer.StartAsync(
            new()
            {
                Assets = RealApiServer.Assets(),
                Folder = _folder.FullName,
                Controllers = ["namespace"],
            },
            TimeProvider.System,
            cancellationToken
        );
        using var kubeconfig = new MemoryStream(Encoding.UTF8.GetBytes(_server.KubeconfigFor(_server.Url)));
        var configuration = await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(kubeconfig);

        // On a busy machine, the API server can close an HTTP/2 connection before the first frame arrives.
        configuration.DisableHttp2 = true;
        using var client = new Kubernetes(configuration);
        await RegisterAsync(client, await ServeAsync(cancellationToken), cancellationToken);
        return configuration;
    }

    protected override async Task StopAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        if (_webhook is not null)
        {
            await _webhook.DisposeAsync();
        }

        _certificate.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<string> ServeAsync(CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(_certificate)));
        _webhook = builder.Build();
        _webhook.MapPost("/", (JsonObject review) => Results.Json(Review(review["request"]!)));
        await _webhook.StartAsync(cancellationToken);
        return _webhook.Urls.Single();
    }

    private async Task RegisterAsync(Kubernetes client, string url, CancellationToken cancellationToken)
    {
        var webhook = new V1MutatingWebhook
        {
            Name = "policy.example.com",
            AdmissionReviewVersions = ["v1"],
            SideEffects = "None",
            TimeoutSeconds = 30,
            ClientConfig = new() { Url = url, CaBundle = Encoding.ASCII.GetBytes(_certificate.ExportCertificatePem()) },
            Rules =
            [
                new()
                {
                    ApiGroups = ["", "apps"],
                    ApiVersions = ["v1"],
                    Resources = ["pods", "statefulsets"],
                    Operations = ["CREATE", "UPDATE"],
                },
            ],
        };
        await client.AdmissionregistrationV1.CreateMutatingWebhookConfigurationAsync(
            new()
            {
                Metadata = new() { Name = "policy" },
                Webhooks = [webhook],
            },
            cancellationToken: cancellationToken
        );

        // The API server loads webhooks asynchronously.
        var probe = new V1Pod
        {
            Metadata = new()
            {
                Name = "label-probe",
                Labels = new Dictionary<string, string> { ["team"] = "shop" },
            },
            Spec = new() { Containers = [new() { Name = "main", Image = "example:1" }] },
        };
        await Eventually.SucceedsAsync(
            async () =>
            {
                var pod = await client.CoreV1.CreateNamespacedPodAsync(probe, "default", "All", cancellationToken: cancellationToken);
                Assert.Equal("platform", pod.GetLabel("team"));
            },
            () => "the API server calls the webhook",
            cancellationToken
        );
    }

    private static JsonObject Review(JsonNode request)
    {
        var item = request["object"]!.DeepClone();
        MutatingPolicy.Mutate((string)request["name"]!, item, isCreation: (string?)request["operation"] == "CREATE");
        var patch = new JsonArray(Replace("/spec", item["spec"]), Replace("/metadata/labels", item["metadata"]!["labels"]));
        return new()
        {
            ["apiVersion"] = "admission.k8s.io/v1",
            ["kind"] = "AdmissionReview",
            ["response"] = new JsonObject
            {
                ["uid"] = (string?)request["uid"],
                ["allowed"] = true,
                ["patchType"] = "JSONPatch",
                ["patch"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(patch.ToJsonString())),
            },
        };

        static JsonObject Replace(string path, JsonNode? value) =>
            new()
            {
                ["op"] = "replace",
                ["path"] = path,
                ["value"] = value?.DeepClone(),
            };
    }

    private static X509Certificate2 CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=webhook", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }
}
