using System.Security.Cryptography;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>The credentials for one call to a Git server.</summary>
internal sealed class GitLogin
{
    private readonly string _username;
    private readonly string? _token;

    private GitLogin(string username, string? token, string identity)
    {
        _username = username;
        _token = token;
        Id = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)));
    }

    /// <summary>
    /// A hash that identifies the credentials without revealing them. The hash changes when a credential file is replaced.
    /// </summary>
    public string Id { get; }

    /// <summary>The value of the <c>Authorization</c> header, or null if no token is configured.</summary>
    public string? Header => _token is null ? null : $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{_username}:{_token}"))}";

    /// <summary>Returns the current credentials, or an error if they are unavailable.</summary>
    public static async Task<(GitLogin? Login, SyncError? Error)> ReadAsync(RepositoryOptions options, CancellationToken cancellationToken)
    {
        if (RepositoryUrl.IsSsh(options.Url))
        {
            return CreateForSsh([options.SshKeyFile!, options.KnownHostsFile!]);
        }

        if (options.Tokens is { } tokenSource)
        {
            // Identify the credentials by the token source instead of the token. Otherwise, each token renewal would reset the backoff that
            // follows an authentication failure.
            var (issuedToken, error) = await tokenSource.GetTokenAsync(cancellationToken);
            if (error is not null)
            {
                return (null, error);
            }

            return (new GitLogin(tokenSource.Username, issuedToken, identity: tokenSource.Name), null);
        }

        try
        {
            var token = await AccessToken.ReadAsync(options.TokenFile, cancellationToken);
            return (new GitLogin(options.Username, token, identity: $"{options.Username} {token}"), null);
        }
        catch (UnusableTokenException exception)
        {
            return (null, new(SyncErrorKind.Auth, exception.Message));
        }
    }

    /// <summary>Removes the token from a text, in both its plain and its encoded forms.</summary>
    public string Redact(string text) => new Redaction(_username, _token).Redact(text);

    private static (GitLogin? Login, SyncError? Error) CreateForSsh(string[] credentialFiles)
    {
        if (Array.Find(credentialFiles, file => !File.Exists(file)) is { } missingFile)
        {
            return (null, new SyncError(SyncErrorKind.Auth, $"{missingFile} does not exist"));
        }

        var modificationTimes = credentialFiles.Select(file => $"{File.GetLastWriteTimeUtc(file):O}");
        return (new GitLogin(username: "", token: null, identity: string.Join(' ', modificationTimes)), null);
    }
}
