using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Sync.Rendering.Helm;

/// <summary>Determines where the releases of a repository are searched.</summary>
/// <param name="Path">The folder from which the Flux and Argo CD sources are followed, relative to the repository's root.</param>
public sealed record HelmOptions(string Path, RepositoryIdentity Identity)
{
    /// <summary>False to also search the rest of the repository.</summary>
    public bool IsPathComplete { get; init; }

    /// <summary>The name under which the user sets <see cref="Path"/>, for use in messages.</summary>
    public string PathSetting { get; init; } = "helm.path";

    /// <summary>The values files for a chart that renders Applications and has no Application of its own.</summary>
    public IReadOnlyList<string> RootValues { get; init; } = [];

    /// <summary>The name under which the user sets <see cref="RootValues"/>, for use in messages.</summary>
    public string RootValuesSetting { get; init; } = "helm.rootValues";

    public RepositoryLimits Limits { get; init; } = new();

    /// <summary>The repository's part of the shared budgets, or null in a CLI command.</summary>
    public RepositoryShare? Share { get; init; }
}

/// <summary>The facts about Kubernetes that templates can test.</summary>
/// <param name="ApiVersions">Each item is <c>GROUP/VERSION</c> or <c>GROUP/VERSION/KIND</c>.</param>
public sealed record KubeCapabilities(string Version, IReadOnlyList<string> ApiVersions);
