using System.Security.Cryptography;
using System.Text;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>The credentials of one call to a git server.</summary>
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

    /// <summary>Tells one login from another, and nothing of what is in it. A file that was exchanged is another login.</summary>
    public string Id { get; }

    /// <summary>The value of the header <c>Authorization</c>; null without a token.</summary>
    public string? Header => _token is null ? null : $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{_username}:{_token}"))}";

    /// <summary>Returns the credentials as they are now, or why there are none.</summary>
    public static async Task<(GitLogin? Login, SyncError? Error)> ReadAsync(RepositoryOptions options, CancellationToken cancellationToken)
    {
        if (RepositoryUrl.IsSsh(options.Url))
        {
            return ForSsh([options.SshKeyFile!, options.KnownHostsFile!]);
        }

        if (options.Tokens is { } source)
        {
            // Known by its source: a token that is made anew must not end the pause after a refusal.
            var (made, error) = await source.GetAsync(cancellationToken);
            return error is null ? (new(source.Username, made, source.Name), null) : (null, error);
        }

        try
        {
            var token = await AccessToken.ReadAsync(options.TokenFile, cancellationToken);
            return (new(options.Username, token, $"{options.Username} {token}"), null);
        }
        catch (UnusableTokenException e)
        {
            return (null, new(SyncErrorKind.Auth, e.Message));
        }
    }

    /// <summary>Returns a text without the token, in any of its forms.</summary>
    public string Redact(string text) => new Redaction(_username, _token).Apply(text);

    private static (GitLogin? Login, SyncError? Error) ForSsh(string[] files) =>
        Array.Find(files, file => !File.Exists(file)) is { } missing
            ? (null, new(SyncErrorKind.Auth, $"{missing} does not exist"))
            : (new("", null, string.Join(' ', files.Select(file => $"{File.GetLastWriteTimeUtc(file):O}"))), null);
}
