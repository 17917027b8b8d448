using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Specs;

/// <summary>Links a <see cref="SourceFile"/> that was selected or built through Kustomize, Flux or Argo CD to its source files.</summary>
public interface IManifestRendering
{
    ManifestOrigin Origin { get; }

    /// <summary>True if the content is one manifest of Kustomize's output. False if it is a file of the repository.</summary>
    bool IsBuilt { get; }

    /// <summary>
    /// True if variables were substituted. Any remaining <c>${NAME}</c> was then escaped on purpose or is already reported.
    /// </summary>
    bool IsSubstituted { get; }

    /// <summary>
    /// Completes a parsed manifest: applies the default namespace, and points its nodes and findings to the source files.
    /// </summary>
    void Complete(YamlDocument manifest);
}
