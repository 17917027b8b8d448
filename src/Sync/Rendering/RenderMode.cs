namespace GitOpsOperator.Sync.Rendering;

/// <summary>Determines how a folder is turned into manifests.</summary>
public enum RenderMode
{
    /// <summary>Behaves like <see cref="Kustomize"/>, unless that would change clusters that were created in plain mode.</summary>
    Auto,

    /// <summary>Builds Kustomize folders, follows Flux and Argo CD, and reads JSON manifests.</summary>
    Kustomize,

    /// <summary>Reads every YAML file as a complete manifest.</summary>
    Plain,
}
