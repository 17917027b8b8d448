namespace GitOpsOperator.Monitoring.Selection;

/// <summary>A monitor, rule or AlertmanagerConfig that a server may select.</summary>
/// <param name="Location">The file and line in Git, or a note that the resource comes from the cluster.</param>
/// <param name="Path">The file in Git. Empty for a resource from the cluster. Null if an older release did not record the file.</param>
public sealed record Candidate(string Kind, ClusterKey Key, string Location, string? Path)
{
    /// <summary>The resource, formatted as <c>KIND NAMESPACE/NAME</c>.</summary>
    public string Name { get; } = $"{Kind} {Key.Namespace}/{Key.Name}";

    /// <summary>The newest valid manifest, or null if the operator has none in memory.</summary>
    public ClusterManifest? Manifest { get; init; }

    /// <summary>The resource's labels, or null if its manifest in Git is unreadable.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    public bool HasOptionalTargets => Labels?.GetValueOrDefault("health.gitops-operator.dev/targets") == "optional";

    /// <summary>The reason why the current manifest is invalid, or null if it is valid.</summary>
    public string? Error { get; init; }
}
