namespace GitOpsOperator.Specs.Manifests;

/// <summary>Describes how Kustomize, Flux or Argo CD includes a manifest.</summary>
/// <param name="Entry">
/// The location of the kustomization, Flux Kustomization or Argo CD Application that includes the manifest, directly or indirectly. This
/// location is always in the repository's configured folder.
/// </param>
/// <param name="Inputs">The other files that can change the manifest, such as kustomizations and patches.</param>
public sealed record ManifestOrigin(SourceLocation Entry, InputSet Inputs)
{
    /// <summary>Null except in a preview, whose path can cover several clusters.</summary>
    public DeploymentEnvironment? Environment { get; init; }
}

/// <summary>The files that determine a manifest's content.</summary>
/// <param name="Path">The file that contains the manifest.</param>
/// <param name="Inputs">Null if no other file can change the manifest.</param>
public readonly record struct ManifestFiles(string Path, InputSet? Inputs = null);
