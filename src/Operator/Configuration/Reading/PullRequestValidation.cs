using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.Configuration.Reading;

internal static class PullRequestValidation
{
    public static IEnumerable<string> Validate(RepositoryConfiguration repository, PullRequestConfiguration settings, string path) =>
        Validate(repository, settings, path, ForgeFactory.Kinds);

    internal static IEnumerable<string> Validate(
        RepositoryConfiguration repository,
        PullRequestConfiguration settings,
        string path,
        IReadOnlyList<IForgeKind> kinds
    )
    {
        var providerNames = string.Join(", ", kinds.Select(provider => provider.Name));
        var configuredKind = FindProvider(settings, kinds);
        if (configuredKind is null)
        {
            yield return $"{path}.forge: unknown Git provider '{settings.Forge}'. Supported providers: {providerNames}";
        }

        // If the configured Git provider is invalid, continue with the first supported provider, so that the remaining options are
        // validated in the same run.
        var kind = configuredKind ?? kinds[0];

        if (FindBranch(repository) is null)
        {
            yield return $"{path}: pull requests need a target branch, but ref '{repository.Ref}' is not a branch. "
                + "Specify a branch such as refs/heads/main";
        }

        if (CreateForgeOptions(repository, settings, kind) is { } options)
        {
            foreach (var error in ValidateApiAccess(options, settings, kind, path))
            {
                yield return error;
            }
        }
        else if (ParseUrl(repository.Url) is { Scheme: "http", IsLoopback: false })
        {
            yield return $"{path}: pull request plans require HTTPS, because the operator sends its token with each request. "
                + "Use an https:// URL for the repository. If the server has a private CA, also set caFile";
        }
        else
        {
            yield return $"{path}: cannot derive the {kind.Name} API address from the repository URL. "
                + $"Set 'api' (for example, {kind.ApiExample}) and 'repository' ({kind.RepositoryForm}). "
                + $"If you use a different Git provider, set 'forge' to one of: {providerNames}";
        }

        if (settings.App is { UseForGit: true } && FindAppForGitError(repository) is { } gitError)
        {
            yield return $"{path}.app.useForGit: {gitError}";
        }

        foreach (var error in ConfigurationValidation.ValidateMinimum($"{path}.interval", settings.Interval, TimeSpan.FromSeconds(1)))
        {
            yield return error;
        }

        foreach (var error in ValidateVerdictRules(settings.PassingVerdicts, $"{path}.passingVerdicts"))
        {
            yield return error;
        }
    }

    public static IEnumerable<string> ValidateVerdictRules(IList<VerdictRuleConfiguration> rules, string path)
    {
        var advice = $"List any of: {string.Join(", ", PassingVerdicts.Names)}";
        foreach (var (index, rule) in rules.Index())
        {
            if (rule.Verdicts.Count == 0)
            {
                yield return $"{path}[{index}].verdicts: missing verdicts. {advice}";
            }

            foreach (var verdict in rule.Verdicts.Except(PassingVerdicts.Names))
            {
                yield return $"{path}[{index}].verdicts: invalid verdict {DisplayText.Quote(verdict)}. {advice}";
            }

            if (rule.Authors.Count == 0 && index < rules.Count - 1)
            {
                yield return $"{path}[{index}]: a rule without authors hides all later rules. Move it to the end of the list";
            }
        }
    }

    private static IEnumerable<string> ValidateApiAccess(
        ForgeOptions options,
        PullRequestConfiguration settings,
        IForgeKind kind,
        string path
    )
    {
        if (!IsSafeForToken(options.Api))
        {
            yield return $"{path}.api: cannot safely send a token to '{settings.Api}'. Specify an https:// URL without credentials "
                + "or a query string. Plain http:// is allowed only for localhost";
        }

        if (!kind.IsValidRepositoryName(options.Repository))
        {
            yield return $"{path}.repository: invalid repository name '{options.Repository}'. Use {kind.RepositoryForm}";
        }

        if (options.App is { } app)
        {
            foreach (var error in kind.ValidateApp(app))
            {
                yield return $"{path}.app.{error}";
            }
        }
        else if (options.TokenFile.Length == 0)
        {
            yield return $"{path}.tokenFile: missing token file. The operator needs a token to comment on pull requests. "
                + "Set tokenFile here or on the repository";
        }
    }

    /// <summary>Returns the short name of the tracked branch, or null if the ref is not a branch.</summary>
    public static string? FindBranch(RepositoryConfiguration repository) =>
        repository.Ref.StartsWith("refs/heads/", StringComparison.Ordinal) ? repository.Ref["refs/heads/".Length..] : null;

    /// <summary>
    /// Returns the options for the Git provider's client. Returns null if neither the configuration nor the URL identifies the provider and
    /// the repository.
    /// </summary>
    public static ForgeOptions? CreateForgeOptions(RepositoryConfiguration repository, PullRequestConfiguration settings) =>
        FindProvider(settings, ForgeFactory.Kinds) is { } kind ? CreateForgeOptions(repository, settings, kind) : null;

    internal static ForgeOptions? CreateForgeOptions(RepositoryConfiguration repository, PullRequestConfiguration settings, IForgeKind kind)
    {
        var inferredEndpoint = ParseUrl(repository.Url) is { } url ? kind.InferEndpoint(url) : null;
        var api = settings.Api.Length == 0 ? inferredEndpoint?.Api : ParseUrl(settings.Api);
        var repositoryName = settings.Repository.Length == 0 ? inferredEndpoint?.Repository : settings.Repository;
        if (api is null || repositoryName is null)
        {
            return null;
        }

        return new()
        {
            Kind = settings.Forge,
            Api = api,
            Repository = repositoryName,
            TokenFile = settings.TokenFile.Length > 0 ? settings.TokenFile : repository.TokenFile,
            App = settings.App is { } app ? new(app.Id, app.Installation, app.PrivateKeyFile) : null,
            Login = settings.Login,
            Proxy = repository.Proxy,
            CaFile = repository.CaFile.Length > 0 ? repository.CaFile : null,
        };
    }

    private static Uri? ParseUrl(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null;

    private static IForgeKind? FindProvider(PullRequestConfiguration settings, IReadOnlyList<IForgeKind> kinds) =>
        kinds.FirstOrDefault(kind => kind.Name == settings.Forge);

    private static string? FindAppForGitError(RepositoryConfiguration repository)
    {
        if (repository.TokenFile.Length > 0)
        {
            return "cannot be combined with the repository's tokenFile. Remove one of the two options";
        }

        return Uri.TryCreate(repository.Url, UriKind.Absolute, out var url) && IsSafeForToken(url)
            ? null
            : "app tokens can only be sent over HTTPS. Use an https:// URL for the repository";
    }

    private static bool IsSafeForToken(Uri api)
    {
        var isLocalHttp = api.Scheme == Uri.UriSchemeHttp && api.IsLoopback;
        var isSecure = api.Scheme == Uri.UriSchemeHttps || isLocalHttp;
        return isSecure && api is { UserInfo: "", Query: "", Fragment: "" };
    }
}
