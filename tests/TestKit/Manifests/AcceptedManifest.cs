using GitOpsOperator.Specs.Manifests;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>A manifest that passed validation.</summary>
/// <param name="Yaml">The text as it would appear in a repository, including any accompanying manifests.</param>
/// <param name="State">The desired state that was parsed from the text.</param>
/// <param name="Root">The JSON from which the text was generated, or null if the manifest was supplied as text.</param>
public sealed record AcceptedManifest(string Yaml, DesiredState State, JsonObject? Root)
{
    /// <summary>The cluster that the manifest defines or belongs to.</summary>
    public ClusterManifest Cluster => State.Manifests.MinBy(manifest => manifest.Location.Line)!;
}
