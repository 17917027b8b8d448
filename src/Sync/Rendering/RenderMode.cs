namespace GitOpsOperator.Sync.Rendering;

/// <summary>Determines how a folder is turned into manifests.</summary>
public enum RenderMode
{
    /// <summary>
    /// Behaves like <see cref="Kustomize"/>. Uses <c>Plain</c> instead if rendering with Kustomize would change clusters that were created
    /// in plain mode.
    /// </summary>
    Auto,

    /// <summary>Builds Kustomize folders, renders the folders that Flux and Argo CD manifests refer to, and reads JSON manifests.</summary>
    Kustomize,

    /// <summary>Reads every YAML file as a complete manifest.</summary>
    Plain,

    /// <summary>
    /// The reading of release a1aff899. It skips ApplicationSets, rejects repeated resources, ignores byte order marks, and reads some
    /// folders of Flux and Argo CD sources as plain files.
    /// </summary>
    KustomizeV1,

    /// <summary>The current reading. Unlike <see cref="Kustomize"/>, it also applies if it changes an existing installation.</summary>
    KustomizeV2,
}
