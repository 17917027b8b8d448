using System.CommandLine;

namespace GitOpsOperator.Preview;

/// <summary>A workload type whose clusters route alerts to receivers, such as Alertmanager.</summary>
public interface IAlertRouter
{
    /// <summary>Observes a cluster without changing it, and returns its routes.</summary>
    /// <param name="objects">See <see cref="PreviewedCluster.Objects"/>.</param>
    Task<AlertRouterState> ReadRoutesAsync(ClusterManifest manifest, ManifestOverlay? objects, CancellationToken cancellationToken);

    /// <summary>Returns true if alerts that are sent to the destination arrive at the cluster.</summary>
    Task<bool> ReceivesAsync(ClusterManifest manifest, AlertDestination destination, CancellationToken cancellationToken);
}

/// <summary>Reads routes from manifests alone, for the <c>explain KIND/NAME PATH</c> command.</summary>
public interface IOfflineAlertRouter
{
    /// <returns>The routes, or null if the manifests do not produce a configuration.</returns>
    IAlertRoutes? ReadRoutes(ClusterManifest manifest, ParseResult parsed);
}

/// <param name="Proposed">The routes that the cluster would load from the manifest, or null if the manifest cannot be rendered.</param>
/// <param name="Active">The last known good routes, or null for a new cluster.</param>
public sealed record AlertRouterState(IAlertRoutes? Proposed, IAlertRoutes? Active);

/// <summary>The routes of one server before and after a change. A version is null if it is unknown.</summary>
/// <param name="UnknownReason">Explains a missing version, as a sentence without a period.</param>
public sealed record RouteChange(IAlertRoutes? Before, IAlertRoutes? After, string UnknownReason)
{
    public bool IsChanged => After is not null && After.Digest != Before?.Digest;
}

/// <summary>The routing tree of one configuration.</summary>
public interface IAlertRoutes
{
    /// <summary>Two trees with the same digest notify about every alert in the same way.</summary>
    string Digest { get; }

    /// <summary>A digest of each template and template file.</summary>
    IEnumerable<string> TemplateDigests { get; }

    /// <summary>The labels that the routes read.</summary>
    IReadOnlyList<string> Labels { get; }

    IReadOnlyList<InhibitionRule> Inhibitions { get; }

    AlertRoute Route(AlertLabels labels);

    /// <summary>Renders the messages of an alert in both versions, and returns those that this version breaks.</summary>
    Task<List<AlertLoss>> CompareMessagesAsync(
        IAlertRoutes routesBefore,
        SentAlert alertBefore,
        SentAlert alertAfter,
        CancellationToken cancellationToken
    );
}

/// <summary>Reports that the result of relabeling is unknown.</summary>
/// <param name="message">The cause, as a sentence without a period. It must not quote the configuration.</param>
public sealed class RelabelingException(string message) : Exception(message);
