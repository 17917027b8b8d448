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
}
