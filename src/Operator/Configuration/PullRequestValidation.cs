using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.Configuration;

/// <summary>Validates the <c>pullRequests</c> section of a repository.</summary>
internal static class PullRequestValidation
{
    public static IEnumerable<string> Errors(RepositoryConfiguration repository, PullRequestConfiguration pulls, string where) =>
        Errors(repository, pulls, where, ForgeFactory.Kinds);

    internal static IEnumerable<string> Errors(
        RepositoryConfiguration repository,
        PullRequestConfiguration pulls,
        string where,
        IReadOnlyList<IForgeKind> kinds
    )
    {
        if (KindOf(pulls, kinds) is not { } kind)
        {
            yield return $"{where}.forge: unknown Git provider '{pulls.Forge}'. Supported providers: "
                + string.Join(", ", kinds.Select(known => known.Name));

            // The configured Git provider is invalid. Continue with the first supported provider, so that the remaining options are
            // validated in the same run.
            kind = kinds[0];
        }

        if (BranchOf(repository) is null)
        {
            yield return $"{where}: pull requests need a target branch, but ref '{repository.Ref}' is not a branch. "
                + "Specify a branch such as refs/heads/main";
        }

        if (Options(repository, pulls, kind) is not { } options)
        {
            yield return $"{where}: cannot derive the {kind.Name} API address from the repository URL. "
                + $"Set 'api' (for example, {kind.ApiExample}) and 'repository' ({kind.RepositoryForm}). "
                + $"If you use a different Git provider, set 'forge' to one of: {string.Join(", ", kinds.Select(known => known.Name))}";
        }
        else
        {
            if (!MayGetToken(options.Api))
            {
                yield return $"{where}.api: cannot safely send a token to '{pulls.Api}'. Specify an https:// URL without credentials "
                    + "or a query string. Plain http:// is allowed only for localhost";
            }

            if (!kind.IsRepository(options.Repository))
            {
                yield return $"{where}.repository: invalid repository name '{options.Repository}'. Use {kind.RepositoryForm}";
            }

            if (options.App is { } app)
            {
                foreach (var error in kind.AppErrors(app))
                {
                    yield return $"{where}.app.{error}";
                }
            }
            else if (options.TokenFile.Length == 0)
            {
                yield return $"{where}.tokenFile: missing token file. The operator needs a token to comment on pull requests. "
                    + "Set tokenFile here or on the repository";
            }
        }

        if (pulls.App is { UseForGit: true } && AppForGitError(repository) is { } forGit)
        {
            yield return $"{where}.app.useForGit: {forGit}";
        }

        foreach (var error in ConfigurationValidation.AtLeast($"{where}.interval", pulls.Interval, TimeSpan.FromSeconds(1)))
        {
            yield return error;
        }
    }

    /// <summary>Returns the short name of the tracked branch, or null if the ref is not a branch.</summary>
    public static string? BranchOf(RepositoryConfiguration repository) =>
        repository.Ref.StartsWith("refs/heads/", StringComparison.Ordinal) ? repository.Ref["refs/heads/".Length..] : null;

    /// <summary>
    /// Returns the options for the Git provider's client. Returns null if neither the configuration nor the URL identifies the provider and
    /// the repository.
    /// </summary>
    public static ForgeOptions? Options(RepositoryConfiguration repository, PullRequestConfiguration pulls) =>
        KindOf(pulls, ForgeFactory.Kinds) is { } kind ? Options(repository, pulls, kind) : null;

    internal static ForgeOptions? Options(RepositoryConfiguration repository, PullRequestConfiguration pulls, IForgeKind kind)
    {
        var implied = ParseUrl(repository.Url) is { } url ? kind.Implied(url) : null;
        var api = pulls.Api.Length == 0 ? implied?.Api : ParseUrl(pulls.Api);
        var name = pulls.Repository.Length == 0 ? implied?.Repository : pulls.Repository;
        if (api is null || name is null)
        {
            return null;
        }

        return new()
        {
            Kind = pulls.Forge,
            Api = api,
            Repository = name,
            TokenFile = pulls.TokenFile.Length > 0 ? pulls.TokenFile : repository.TokenFile,
            App = pulls.App is { } app ? new(app.Id, app.Installation, app.PrivateKeyFile) : null,
            Login = pulls.Login,
            Proxy = repository.Proxy,
            CaFile = repository.CaFile.Length > 0 ? repository.CaFile : null,
        };
    }

    private static Uri? ParseUrl(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null;

    private static IForgeKind? KindOf(PullRequestConfiguration pulls, IReadOnlyList<IForgeKind> kinds) =>
        kinds.FirstOrDefault(kind => kind.Name == pulls.Forge);

    private static string? AppForGitError(RepositoryConfiguration repository)
    {
        if (repository.TokenFile.Length > 0)
        {
            return "cannot be combined with the repository's tokenFile. Remove one of the two options";
        }

        return Uri.TryCreate(repository.Url, UriKind.Absolute, out var url) && MayGetToken(url)
            ? null
            : "app tokens can only be sent over HTTPS. Use an https:// URL for the repository";
    }

    private static bool MayGetToken(Uri api) =>
        (api.Scheme == Uri.UriSchemeHttps || (api.Scheme == Uri.UriSchemeHttp && api.IsLoopback))
        && api.UserInfo.Length == 0
        && api.Query.Length == 0
        && api.Fragment.Length == 0;
}
