using GitOpsOperator.Drift.Ledger;

namespace GitOpsOperator.Reconcile.Tests.Preflight;

/// <summary>Writes and compares objects as an operator process does.</summary>
internal sealed class AdmissionSession : IAsyncDisposable
{
    public static readonly OwnerId Owner = new("default");

    private readonly ApiConnection _connection;
    private readonly KubernetesView _view;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _watching;

    private AdmissionSession(KubernetesClientConfiguration configuration, DelegatingHandler[] handlers)
    {
        var maxAge = TimeSpan.FromMinutes(5);
        _connection = ApiConnection.Open(configuration, maxAge, TimeProvider.System, handlers);
        var cache = new KubernetesCache(_connection, Owner, new() { MaxAge = maxAge }, TimeProvider.System, NullLoggerFactory.Instance);
        _view = new(cache);
        _watching = cache.RunAsync(_stop.Token);
        Objects = new(_connection.Client, _view, Leadership.Unconditional, TimeProvider.System);
    }

    public OwnedObjects Objects { get; }

    public IKubernetes Client => _connection.Client;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static async Task<AdmissionSession> StartAsync(AdmittingApi api)
    {
        var session = new AdmissionSession(await api.ConfigureAsync(), api.CreateHandlers());
        await session._view.WaitSyncedAsync(Token);
        return session;
    }

    /// <summary>Describes each difference with its class and path, and states whether the operator counts or reverts it.</summary>
    public static string[] Describe(ImmutableArray<DriftFact> facts)
    {
        var ledger = new DriftLedger(new(), TimeProvider.System);
        ledger.RecordObservation(facts);
        return
        [
            .. ledger.Entries.Select(entry =>
                $"{entry.Fact.Class} {entry.Fact.Path}{(entry.IsOpen ? " open" : "")}{(entry.Fact.Reverts ? " reverts" : "")}"
            ),
        ];
    }

    public Task ApplyAsync(V1StatefulSet rendered) => Objects.ApplyAsync(Objects.Kinds.StatefulSets, rendered, Token);

    public Task<V1StatefulSet> ReadAsync(string name) => Objects.Kinds.StatefulSets.ReadAsync(new("default", name), Token);

    public async Task<ImmutableArray<DriftFact>> CompareAsync(V1StatefulSet rendered, bool sameDesired = false) =>
        ObjectDrift.Compare(rendered, await ReadAsync(rendered.Metadata.Name), sameDesired);

    /// <summary>Compares an object with the watch cache, as a reconcile pass does.</summary>
    public string[] Observe(V1StatefulSet rendered) =>
        Describe(ObjectDrift.Compare(rendered, _view.StatefulSets.Find("default", rendered.Name())!));

    public async Task RevertAsync(V1StatefulSet rendered, bool sameDesired = false) =>
        await Objects.RevertAsync(rendered, await CompareAsync(rendered, sameDesired), Owner, Token);

    /// <summary>Changes a StatefulSet with a strategic merge patch, as <c>kubectl patch</c> does.</summary>
    public Task EditAsync(string name, string patch) =>
        Client.AppsV1.PatchNamespacedStatefulSetAsync(
            new V1Patch(patch, V1Patch.PatchType.StrategicMergePatch),
            name,
            "default",
            fieldManager: "kubectl-patch",
            cancellationToken: Token
        );

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _watching);
        _stop.Dispose();
        _connection.Dispose();
    }
}
