namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Describes one type of Git provider, such as GitHub. Each provider has its own source folder with implementations of this interface and
/// <see cref="IForge"/>. Providers are registered in <see cref="ForgeFactory"/>. The code for configuration, validation and messages uses
/// only this interface, so that code is independent of the provider.
/// </summary>
public interface IForgeKind
{
    /// <summary>The provider's name in the configuration.</summary>
    string Name { get; }

    /// <summary>An example API root URL, for use in messages.</summary>
    string ApiExample { get; }

    /// <summary>The format of the provider's repository names, such as <c>OWNER/NAME</c>, for use in messages.</summary>
    string RepositoryForm { get; }

    /// <summary>The provider's well-known public hosts, such as <c>github.com</c>.</summary>
    IReadOnlyList<string> PublicHosts { get; }

    ForgePages Pages { get; }

    /// <summary>Derives the API root and the repository name from a repository URL. Returns null if they cannot be derived.</summary>
    (Uri Api, string Repository)? InferEndpoint(Uri repositoryUrl);

    bool IsValidRepositoryName(string repository);

    /// <summary>
    /// Returns the validation errors for the app options. Each error starts with the option's name, such as <c>id: …</c>. A provider
    /// without app support always returns an error.
    /// </summary>
    IEnumerable<string> ValidateApp(ForgeAppOptions app) =>
        [$"id: app authentication is not supported for {Name}. Remove the app section and set tokenFile instead"];

    IForge Open(ForgeOptions options, TimeProvider time);

    /// <summary>Returns a source of app tokens for Git operations, or null if no app is configured.</summary>
    ITokenSource? OpenAppTokens(ForgeOptions options, TimeProvider time) => null;
}
