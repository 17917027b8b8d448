namespace GitOpsOperator.Specs;

/// <summary>Describes how a manifest is reached through Kustomize, Flux or Argo CD.</summary>
/// <param name="Entry">The kustomization, Flux Kustomization or Application in the followed folder that leads to the manifest.</param>
/// <param name="Inputs">The files that can change the manifest in addition to its own file, such as kustomizations and patches.</param>
public sealed record ManifestOrigin(SourceLocation Entry, InputSet Inputs);

/// <summary>The files that determine a manifest's content.</summary>
/// <param name="Path">The file that contains the manifest.</param>
/// <param name="Inputs">Null if no other file can change the manifest.</param>
public readonly record struct ManifestFiles(string Path, InputSet? Inputs = null);
