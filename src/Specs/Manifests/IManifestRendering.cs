namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// Describes how Kustomize, Flux or Argo CD produced a <see cref="SourceFile"/>, and which repository files were the inputs.
/// </summary>
public interface IManifestRendering
{
    ManifestOrigin Origin { get; }

    /// <summary>The number of the Argo CD Application that applies the file, and the index in its <c>sources</c>.</summary>
    (int Application, int Index)? ArgoSource { get; }

    /// <summary>True if the content is one manifest from Kustomize's output. False if the content is a file from the repository.</summary>
    bool IsBuilt { get; }

    /// <summary>
    /// True if Flux variables were substituted. After substitution, any remaining <c>${NAME}</c> expression was either escaped on purpose
    /// or already reported as unresolved.
    /// </summary>
    bool IsSubstituted { get; }

    /// <summary>
    /// Applies the default namespace to a parsed manifest. Also changes the locations of the manifest's nodes and findings to the original
    /// repository files.
    /// </summary>
    void ApplyTo(YamlDocument manifest);
}
