namespace GitOpsOperator.Reconcile.Tests.Preflight;

/// <summary>An API server whose writes pass through <see cref="MutatingPolicy"/>. The server starts on first use.</summary>
public abstract class AdmittingApi : IAsyncDisposable
{
    private readonly Lazy<Task<KubernetesClientConfiguration>> _started;

    protected AdmittingApi() => _started = new(() => StartAsync(TestContext.Current.CancellationToken));

    public Task<KubernetesClientConfiguration> ConfigureAsync() => _started.Value;

    /// <summary>Creates the HTTP handlers that a new client needs.</summary>
    public virtual DelegatingHandler[] CreateHandlers() => [];

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        GC.SuppressFinalize(this);
    }

    protected abstract Task<KubernetesClientConfiguration> StartAsync(CancellationToken cancellationToken);

    protected abstract Task StopAsync();
}
