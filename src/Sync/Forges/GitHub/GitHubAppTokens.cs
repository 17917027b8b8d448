namespace GitOpsOperator.Sync.Forges.GitHub;

/// <summary>Provides GitHub App installation tokens, which GitHub also accepts for Git operations.</summary>
internal sealed class GitHubAppTokens(ForgeAppOptions app, GitHubApp tokens) : ITokenSource
{
    public string Name => $"the GitHub App {app.Id} (installation {app.Installation})";

    public string Username => "x-access-token";

    public string Remedy =>
        "Check that the App is installed on the repository with the 'contents: read' permission ('contents: write' for the status branch)";

    public async Task<(string? Token, SyncError? Error)> GetTokenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await tokens.GetTokenAsync(cancellationToken), null);
        }
        catch (ForgeException exception)
        {
            return (null, new(ClassifyError(exception), $"cannot obtain a token for {Name}: {exception.Message}"));
        }
    }

    public Task<bool> TryWaitForTokenReplicationAsync(CancellationToken cancellationToken) =>
        tokens.TryWaitForTokenReplicationAsync(cancellationToken);

    public void DiscardToken() => tokens.DiscardToken();

    private static SyncErrorKind ClassifyError(ForgeException error) =>
        error.Kind switch
        {
            ForgeErrorKind.Unreachable => SyncErrorKind.Unreachable,
            ForgeErrorKind.RateLimited or ForgeErrorKind.Server => SyncErrorKind.Busy,
            _ => SyncErrorKind.Auth,
        };
}
