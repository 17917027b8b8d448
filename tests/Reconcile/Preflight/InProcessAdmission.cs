using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

/// <summary>Imitates a mutating webhook by changing the patches that clients send to the sandbox's API server.</summary>
public sealed class InProcessAdmission : AdmittingApi
{
    private readonly ConcurrentDictionary<string, bool> _created = new(StringComparer.Ordinal);
    private ApiServer? _server;

    public override DelegatingHandler[] CreateHandlers() => [new MutatingHandler(_created)];

    protected override async Task<KubernetesClientConfiguration> StartAsync(CancellationToken cancellationToken)
    {
        _server = await ApiServer.StartAsync(new(), cancellationToken);
        return _server.ClientConfiguration();
    }

    protected override async Task StopAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }
    }

    private sealed class MutatingHandler(ConcurrentDictionary<string, bool> created) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            if (
                request.Method == HttpMethod.Patch
                && request.Content is { } content
                && JsonNode.Parse(await content.ReadAsStringAsync(cancellationToken)) is JsonObject patch
            )
            {
                var name = request.RequestUri!.Segments[^1];
                MutatingPolicy.Mutate(name, patch, isCreation: created.TryAdd(name, true));
                request.Content = new StringContent(patch.ToJsonString(), content.Headers.ContentType);
            }

            return await base.SendAsync(request, cancellationToken);
        }
    }
}
