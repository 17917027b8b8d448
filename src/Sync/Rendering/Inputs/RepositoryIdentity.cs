namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Determines whether a Flux or Argo CD source refers to the repository and revision that the operator is reading.</summary>
/// <param name="Urls">The repository's URLs. Empty for a folder that has no Git remote.</param>
/// <param name="Ref">The configured branch, tag or commit. Null for a working copy, which is assumed to match any revision.</param>
public sealed record RepositoryIdentity(ImmutableArray<string> Urls, string? Ref)
{
    public static readonly RepositoryIdentity Unknown = new([], null);

    /// <summary>The names and server URLs of this Kubernetes cluster in Argo CD. An empty list means <c>in-cluster</c>.</summary>
    public IReadOnlyList<string> ArgoDestinations { get; init; } = [];

    /// <summary>
    /// True for a preview, which applies nothing and should work without settings. Any URL may then be a mirror of the repository, and any
    /// destination is accepted unless <see cref="ArgoDestinations"/> selects one.
    /// </summary>
    public bool IsPreview { get; init; }

    /// <summary>A local path cannot be compared with the URL that Flux or Argo CD uses for the same repository.</summary>
    internal bool HasRemoteUrl => Urls.Any(url => !RepositoryUrl.GetIdentity(url).StartsWith('/'));

    internal bool HasUrl(string url) => Urls.Any(ownUrl => RepositoryUrl.GetIdentity(ownUrl) == RepositoryUrl.GetIdentity(url));

    internal bool HasRevision(string revision) => Ref is null || revision is "" or "HEAD" || ShortenRef(revision) == ShortenRef(Ref);

    private static string ShortenRef(string name) => name.Split('/', 3) is ["refs", "heads" or "tags", var shortName] ? shortName : name;
}
