using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Reconcile.References;

/// <summary>Objects that another tool is about to apply. A plan uses them instead of the live objects with the same names.</summary>
/// <param name="Contents">The data of the Secrets and ConfigMaps.</param>
/// <param name="Resources">The selectable resources, such as monitors.</param>
public sealed record ProposedObjects(
    IReadOnlyDictionary<ReferencedObject, IReadOnlyDictionary<string, string>> Contents,
    ImmutableArray<CustomObject> Resources
)
{
    public static readonly ProposedObjects None = new(ImmutableDictionary<ReferencedObject, IReadOnlyDictionary<string, string>>.Empty, []);

    /// <summary>The ServiceAccounts, as <c>NAMESPACE/NAME</c>.</summary>
    public ImmutableArray<string> ServiceAccounts { get; init; } = [];
}

/// <summary>The objects that a Helm chart has rendered for an upgrade.</summary>
public interface IChartOutput
{
    ProposedObjects Objects { get; }

    /// <summary>The locations of the rendered objects that cannot be parsed.</summary>
    ImmutableArray<SourceLocation> Unreadable { get; }

    /// <summary>Adds the rendered spec to a manifest that awaits one. Other manifests are returned unchanged.</summary>
    DesiredState ReadStateWithRenderedSpec(ClusterManifest manifest);
}
