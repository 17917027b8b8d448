namespace GitOpsOperator.Drift.Cache;

/// <summary>A kind in the cache, independent of the type of its objects.</summary>
public interface ICachedKind
{
    string Kind { get; }

    /// <summary>Completes when all requested objects have been loaded.</summary>
    Task Synced { get; }

    /// <summary>The age of the kind's most outdated watch, or null if the kind is not in use.</summary>
    ViewAge? Age { get; }

    /// <summary>Watches the kind whenever it is in use, until canceled.</summary>
    internal Task RunAsync(CancellationToken cancellationToken);
}
