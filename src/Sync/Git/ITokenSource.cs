namespace GitOpsOperator.Sync.Git;

/// <summary>Makes short-lived tokens for a git server, as a forge does for an app.</summary>
public interface ITokenSource
{
    /// <summary>Whose tokens they are, for messages: <c>the GitHub App 4711 (installation 1)</c>.</summary>
    string Name { get; }

    /// <summary>The user name that the server expects with them.</summary>
    string Username { get; }

    /// <summary>What to do when the server refuses them, as a sentence without a full stop.</summary>
    string Remedy { get; }

    /// <summary>Returns a token that is valid for some minutes at least, or why there is none.</summary>
    Task<(string? Token, SyncError? Error)> GetAsync(CancellationToken cancellationToken);

    /// <summary>Drops the token, so that the next one has the permissions that were granted meanwhile.</summary>
    void Forget();
}
