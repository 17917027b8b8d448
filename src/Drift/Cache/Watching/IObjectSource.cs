namespace GitOpsOperator.Drift.Cache.Watching;

/// <summary>Provides the objects of one kind, from one namespace or from all namespaces.</summary>
public interface IObjectSource
{
    Task Synced { get; }

    bool Served { get; }

    ViewAge Age { get; }

    /// <summary>Watches the objects until canceled.</summary>
    Task RunAsync(CancellationToken cancellationToken);
}
