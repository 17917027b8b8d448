namespace GitOpsOperator.Sync.Git;

/// <summary>Provides short-lived tokens for a Git server, such as the installation tokens of a GitHub App.</summary>
public interface ITokenSource
{
    /// <summary>The owner of the tokens, for use in messages. An example is <c>the GitHub App 4711 (installation 1)</c>.</summary>
    string Name { get; }

    string Username { get; }

    /// <summary>The fix to suggest if the server rejects a token. The text has no trailing period.</summary>
    string Remedy { get; }

    /// <summary>Returns a token, or an error if no token can be obtained. The token is valid for at least a few more minutes.</summary>
    Task<(string? Token, SyncError? Error)> GetTokenAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Waits briefly if the current token is so new that the server might not accept it yet. Call this method after a rejection.
    /// </summary>
    /// <returns>True if the caller should retry with the same token.</returns>
    Task<bool> TryWaitForTokenReplicationAsync(CancellationToken cancellationToken);

    /// <summary>Discards the cached token, so that the next token includes any newly granted permissions.</summary>
    void DiscardToken();
}
