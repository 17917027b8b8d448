using System.Text.Json.Serialization;

namespace GitOpsOperator.Domains.Alertmanager.Configuration;

/// <param name="Path">The file in Git, or an empty string for a resource that exists only in the cluster.</param>
/// <param name="Inhibitions">
/// The number of inhibition rules that the resource added. The number is recorded because an inhibition rule has no name that identifies
/// its source.
/// </param>
public sealed record ConfigSource(
    [property: JsonPropertyName("Path")] string Path,
    [property: JsonPropertyName("Inhibitions")] int Inhibitions
);
