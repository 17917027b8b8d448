using GitOpsOperator.Operator.Records;
using GitOpsOperator.Sandbox.Api;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Stores the operator's persistent repository records in a test API server.</summary>
internal sealed class RepositoryRecordsFixture(ApiServer api) : IAsyncDisposable
{
    private Kubernetes? _client;

    public const string Name = "operator-revisions";

    public IKubernetes Client => _client ??= new(api.ClientConfiguration(), new AccessSwitch(() => IsDenied));

    /// <summary>Whether every request fails as it does without permission.</summary>
    public bool IsDenied { get; set; }

    /// <summary>Opens the records of an operator that has no permission for the ConfigMap. No request leaves the process.</summary>
    public static RepositoryRecords OpenDenied() =>
        Open(new Kubernetes(new() { Host = "http://127.0.0.1" }, new AccessSwitch(() => true)), null, null);

    public static async Task<RepositoryRecordsFixture> StartAsync() =>
        new(await ApiServer.StartAsync(new ApiServerOptions(), TestContext.Current.CancellationToken));

    /// <summary>Opens the records as a newly started operator would.</summary>
    /// <param name="isStopped">Returns whether the operator is suspended. If null, the operator is never suspended.</param>
    public RepositoryRecords Open(Func<bool>? isStopped = null, TimeProvider? time = null) => Open(Client, isStopped, time);

    private static RepositoryRecords Open(IKubernetes client, Func<bool>? isStopped, TimeProvider? time) =>
        new(
            client,
            LeadershipState.CreateAlwaysActive(TimeProvider.System),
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

    private sealed class AccessSwitch(Func<bool> isDenied) : DelegatingHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            isDenied()
                ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.Forbidden) { RequestMessage = request })
                : base.SendAsync(request, cancellationToken);
    }
}
