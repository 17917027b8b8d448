using System.Net;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Sandbox.Api;
using k8s;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Stores the operator's persistent repository records in a test API server.</summary>
internal sealed class KeptRecords(ApiServer api) : IAsyncDisposable
{
    private Kubernetes? _client;

    public const string Name = "operator-revisions";

    public IKubernetes Client => _client ??= new(api.ClientConfiguration(), new AccessSwitch(this));

    /// <summary>Whether every request fails as it does without permission.</summary>
    public bool IsDenied { get; set; }

    public static async Task<KeptRecords> StartAsync() =>
        new(await ApiServer.StartAsync(new ApiServerOptions(), TestContext.Current.CancellationToken));

    /// <summary>Opens the records as a newly started operator would.</summary>
    /// <param name="isStopped">Returns whether the operator is suspended. If null, the operator is never suspended.</param>
    public RepositoryRecords Open(Func<bool>? isStopped = null, TimeProvider? time = null) =>
        new(
            Client,
            LeadershipState.Unconditional(TimeProvider.System),
            "default",
            Name,
            isStopped ?? (() => false),
            time ?? TimeProvider.System,
            NullLogger<RepositoryRecords>.Instance
        );

    public async ValueTask DisposeAsync()
    {
        _client?.Dispose();
        await api.DisposeAsync();
    }

    private sealed class AccessSwitch(KeptRecords records) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            records.IsDenied
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden) { RequestMessage = request })
                : base.SendAsync(request, cancellationToken);
    }
}
