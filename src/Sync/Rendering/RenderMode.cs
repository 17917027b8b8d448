namespace GitOpsOperator.Sync.Rendering;

/// <summary>Determines how a folder is turned into manifests.</summary>
public enum RenderMode
{
    /// <summary>Behaves like <see cref="Kustomize"/>, unless the repository was last read in <see cref="Plain"/> mode.</summary>
    Auto,

    /// <summary>Builds Kustomize folders, renders the folders that Flux and Argo CD manifests refer to, and reads JSON manifests.</summary>
    Kustomize,

    /// <summary>Reads every YAML file as a complete manifest.</summary>
    Plain,

    /// <summary>Like <see cref="Kustomize"/>, but also applies to a repository that was last read in the removed first version.</summary>
    KustomizeV2,
}
