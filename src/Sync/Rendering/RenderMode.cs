namespace GitOpsOperator.Sync.Rendering;

/// <summary>Determines how a folder is turned into manifests.</summary>
public enum RenderMode
{
    /// <summary>Like <see cref="Kustomize"/>, unless that would change clusters that were created from a plain reading.</summary>
    Auto,

    /// <summary>Builds Kustomize folders, follows Flux and Argo CD, and reads JSON manifests.</summary>
    Kustomize,

    /// <summary>Reads every YAML file as a complete manifest.</summary>
    Plain,
}
