namespace GitOpsOperator.Drift.Cache;

/// <summary>The non-generic members of <c>CachedKind</c>.</summary>
public interface ICachedKind
{
    string Kind { get; }

    /// <summary>Completes when all requested objects have been loaded.</summary>
    Task Synced { get; }

    /// <summary>
    /// The age of the cached data, or null if the kind is not in use. If the kind has several watches, the most outdated watch determines
    /// the age.
    /// </summary>
    ViewAge? Age { get; }

    /// <summary>Watches the kind whenever it is in use, until canceled.</summary>
    internal Task RunAsync(CancellationToken cancellationToken);
}
