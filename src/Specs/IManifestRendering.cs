using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs;

/// <summary>
/// Describes how Kustomize, Flux or Argo CD produced a <see cref="SourceFile"/>, and which repository files it came from.
/// </summary>
public interface IManifestRendering
{
    ManifestOrigin Origin { get; }

    /// <summary>True if the content is one manifest from Kustomize's output. False if the content is a file from the repository.</summary>
    bool IsBuilt { get; }

    /// <summary>
    /// True if Flux variables were substituted. If a <c>${NAME}</c> expression remains, it was either escaped on purpose or has already
    /// been reported.
    /// </summary>
    bool IsSubstituted { get; }

    /// <summary>
    /// Completes a parsed manifest: applies the default namespace, and points its nodes and findings to the source files.
    /// </summary>
    void Complete(YamlDocument manifest);
}
