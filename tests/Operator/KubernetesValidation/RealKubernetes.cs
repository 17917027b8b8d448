using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using GitOpsOperator.OperatorKit.Deploy;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Sandbox.Kube;
using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>
/// Runs a real kube-apiserver with <c>deploy/</c> and its admission policies applied. The operator's requests are sent as dry runs.
/// </summary>
public sealed class RealKubernetes : IAsyncDisposable
{
    private const string Account = "system:serviceaccount:gitops-operator-system:gitops-operator";

    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("accepted-");
    private readonly SemaphoreSlim _once = new(1, 1);
    private KubeServer? _server;
    private Kubernetes? _client;
    private int _namespaces;

    /// <summary>Starts the API server on the first call. Skips the test if kube-apiserver is not installed.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var assets = RealApiServer.Assets();
        await _once.WaitAsync(cancellationToken);
        try
        {
            if (_client is null)
            {
                await StartAsync(assets, cancellationToken);
            }
        }
        finally
        {
            _once.Release();
        }
    }

    /// <summary>Creates a namespace that allows the operator's pods to use the given Secrets and service accounts.</summary>
    public async Task<string> AddNamespaceAsync(string secrets, string serviceAccounts, CancellationToken cancellationToken)
    {
        var name = $"shown-{Interlocked.Increment(ref _namespaces)}";
        await _client!.CoreV1.CreateNamespaceAsync(
            new()
            {
                Metadata = new()
                {
                    Name = name,
                    Labels = new Dictionary<string, string> { ["pod-security.kubernetes.io/enforce"] = "baseline" },
                    Annotations = new Dictionary<string, string>
                    {
                        ["gitops-operator.dev/secrets"] = secrets,
                        ["gitops-operator.dev/service-accounts"] = serviceAccounts,
                    },
                },
            },
            cancellationToken: cancellationToken
        );

        // Admission policies read the namespace from a cache, and reject requests while the cache lacks it.
        var probe = new V1ConfigMap
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new()
            {
                Name = "probe",
                Labels = new Dictionary<string, string> { ["gitops-operator.dev/owner"] = "a" },
            },
        };
        await Eventually.ReturnsAsync(
            () => ApplyAsync(probe, name, cancellationToken),
            refusal => refusal is null,
            refusal => refusal!,
            cancellationToken
        );
        return name;
    }

    /// <summary>Applies an object as the operator, in a dry run.</summary>
    /// <returns>The API server's error message, or null if the request was accepted.</returns>
    public Task<string?> ApplyAsync(IKubernetesObject<V1ObjectMeta> item, string @namespace, CancellationToken cancellationToken)
    {
        var request = new HttpRequestMessage(
            HttpMethod.Patch,
            Url(item, @namespace, $"/{item.Metadata.Name}?fieldManager=gitops-operator&dryRun=All")
        );
        request.Headers.Add("Impersonate-User", Account);
        item.Metadata.NamespaceProperty = @namespace;
        return SendAsync(request, item, (string)ApplyPatch.Create(item).Content, "application/apply-patch+yaml", cancellationToken);
    }

    /// <summary>Creates an object in a dry run, as a Kubernetes controller would.</summary>
    /// <inheritdoc cref="ApplyAsync"/>
    public Task<string?> CreateAsync(IKubernetesObject<V1ObjectMeta> item, string @namespace, CancellationToken cancellationToken)
    {
        item.Metadata.NamespaceProperty = @namespace;
        var request = new HttpRequestMessage(HttpMethod.Post, Url(item, @namespace, "?dryRun=All"));
        return SendAsync(request, item, KubernetesJson.Serialize(item), "application/json", cancellationToken);
    }

    /// <summary>Stores an object as the administrator, so that the operator can then try to change it.</summary>
    /// <inheritdoc cref="ApplyAsync"/>
    public Task<string?> StoreAsync(IKubernetesObject<V1ObjectMeta> item, string @namespace, CancellationToken cancellationToken) =>
        SendAsync(
            new(HttpMethod.Post, Url(item, @namespace, "")),
            item,
            KubernetesJson.Serialize(item),
            "application/json",
            cancellationToken
        );

    /// <summary>Patches or deletes a stored object as the operator, in a dry run.</summary>
    /// <param name="patch">A strategic merge patch, or null to delete the object.</param>
    /// <inheritdoc cref="ApplyAsync"/>
    public Task<string?> ChangeAsync(
        IKubernetesObject<V1ObjectMeta> item,
        string @namespace,
        string? patch,
        CancellationToken cancellationToken
    )
    {
        var url = Url(item, @namespace, $"/{item.Metadata.Name}?dryRun=All");
        var request = new HttpRequestMessage(patch is null ? HttpMethod.Delete : HttpMethod.Patch, url);
        request.Headers.Add("Impersonate-User", Account);
        return patch is null
            ? SendAsync(request, item, """{"dryRun": ["All"]}""", "application/json", cancellationToken)
            : SendAsync(request, item, patch, "application/strategic-merge-patch+json", cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        _client?.Dispose();
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _once.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task StartAsync(string assets, CancellationToken cancellationToken)
    {
        _server = await KubeServer.StartAsync(
            new()
            {
                Assets = assets,
                Folder = Path.Combine(_folder.FullName, "server"),
                Controllers = ["namespace"],
                // The manifests reference PriorityClasses and RuntimeClasses that the operator does not create.
                DisabledAdmission = ["Priority", "RuntimeClass"],
            },
            TimeProvider.System,
            cancellationToken
        );
        var kubeconfig = Path.Combine(_folder.FullName, "kubeconfig");
        await File.WriteAllTextAsync(kubeconfig, _server.KubeconfigFor(_server.Url), cancellationToken);
        var deploy = await DeployCopy.WithAsync(_folder.FullName, ["prometheus", "alertmanager", "admission"], cancellationToken);
        await Kubectl.RunAsync(cancellationToken, "--kubeconfig", kubeconfig, "apply", "--server-side", "-k", deploy);
        var configuration = KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig);

        // The API server closes an HTTP/2 connection if the first frame does not arrive within two seconds. This can happen on a busy
        // machine.
        configuration.DisableHttp2 = true;
        var client = new Kubernetes(configuration);
        _client = client;

        // The API server loads new policies asynchronously, so wait until it enforces them.
        var foreign = new V1ConfigMap
        {
            ApiVersion = "v1",
            Kind = "ConfigMap",
            Metadata = new() { Name = "foreign" },
        };
        var reckless = new V1Pod
        {
            ApiVersion = "v1",
            Kind = "Pod",
            Metadata = new()
            {
                Name = "reckless",
                Labels = new Dictionary<string, string> { ["gitops-operator.dev/owner"] = "a" },
            },
            Spec = new() { HostPID = true, Containers = [new() { Name = "a", Image = "a" }] },
        };
        foreach (var refused in (IKubernetesObject<V1ObjectMeta>[])[foreign, reckless])
        {
            while (
                await ApplyAsync(refused, "default", cancellationToken) is not { } refusal
                || !refusal.Contains("denied request", StringComparison.Ordinal)
            )
            {
                await Task.Delay(Poll, cancellationToken);
            }
        }
    }

    private Uri Url(IKubernetesObject<V1ObjectMeta> item, string @namespace, string rest)
    {
        var root = item.ApiVersion.Contains('/', StringComparison.Ordinal) ? "apis" : "api";
        var kind = item.Kind.ToLowerInvariant();
        var plural = kind.EndsWith('y') ? $"{kind[..^1]}ies" : $"{kind}s";
        return new(_client!.BaseUri, $"{root}/{item.ApiVersion}/namespaces/{@namespace}/{plural}{rest}");
    }

    private async Task<string?> SendAsync(
        HttpRequestMessage request,
        IKubernetesObject<V1ObjectMeta> item,
        string body,
        string contentType,
        CancellationToken cancellationToken
    )
    {
        using var sent = request;
        sent.Content = new StringContent(body, Encoding.UTF8);
        sent.Content.Headers.ContentType = new MediaTypeHeaderValue(contentType);
        await _client!.Credentials.ProcessHttpRequestAsync(sent, cancellationToken);
        using var response = await _client.HttpClient.SendAsync(sent, cancellationToken);
        if (response.IsSuccessStatusCode)
        {
            return null;
        }

        var responseText = await response.Content.ReadAsStringAsync(cancellationToken);
        return response.StatusCode == HttpStatusCode.TooManyRequests
            ? throw new InvalidOperationException(
                $"{item.Kind} {item.Metadata.Name} was not looked at: {(int)response.StatusCode} {responseText}"
            )
            : $"{item.Kind} {item.Metadata.Name}: {JsonNode.Parse(responseText)!["message"]}";
    }
}
