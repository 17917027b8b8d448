using GitOpsOperator.Sync.Budgets;
using GitOpsOperator.Sync.Git.Network;

namespace GitOpsOperator.Sync.Git;

/// <summary>The configuration of one repository that the operator follows.</summary>
public sealed record RepositoryOptions
{
    /// <summary>An absolute path, or a URL with the scheme file, http, https or ssh. The URL must not contain a password.</summary>
    public required string Url { get; init; }

    /// <summary>Other URLs under which Flux and Argo CD sources may refer to this repository.</summary>
    public IReadOnlyList<string> FormerUrls { get; init; } = [];

    /// <summary>The names and server URLs of this Kubernetes cluster in Argo CD.</summary>
    public IReadOnlyList<string> ArgoDestinations { get; init; } = [];

    /// <summary>The short or full name of a branch or tag (<c>main</c>, <c>refs/tags/v1</c>), or a 40-digit commit ID.</summary>
    public string Ref { get; init; } = "refs/heads/main";

    /// <summary>The folder or single file from which manifests are read. An empty string selects the whole repository.</summary>
    public string Path { get; init; } = "";

    /// <summary>The username that is sent with the token from <see cref="TokenFile"/>.</summary>
    public string Username { get; init; } = "git";

    /// <summary>
    /// The file that contains the token or password, or null if no file is used. The file is read for every call, so a rotated token takes
    /// effect immediately.
    /// </summary>
    public string? TokenFile { get; init; }

    /// <summary>The source of short-lived tokens, or null to use the token file.</summary>
    public ITokenSource? Tokens { get; init; }

    /// <summary>
    /// The path of an SSH private key without a passphrase. The key is required for SSH URLs and ignored for other URLs. The SSH client
    /// reads it on every call.
    /// </summary>
    public string? SshKeyFile { get; init; }

    /// <summary>
    /// The path of a file with the SSH server's host keys in <c>ssh-keyscan</c> format. A server that presents a different key is rejected.
    /// </summary>
    public string? KnownHostsFile { get; init; }

    /// <summary>
    /// The path of a PEM file with the CAs to trust for HTTPS instead of the system's CAs. If null, the system's CAs are used.
    /// </summary>
    public string? CaFile { get; init; }

    /// <summary>The proxy setting, in the format that <see cref="ProxyChoice"/> accepts.</summary>
    public string Proxy { get; init; } = "";

    /// <summary>
    /// The path of an <c>allowed_signers</c> file with the SSH keys that are trusted to sign commits. If null, no SSH key is trusted.
    /// </summary>
    public string? KeysFile { get; init; }

    /// <summary>
    /// The path of a file with the ASCII-armored OpenPGP keys that are trusted to sign commits. If null, no OpenPGP key is trusted.
    /// </summary>
    public string? OpenPgpKeysFile { get; init; }

    /// <summary>True if the operator accepts only signed commits.</summary>
    public bool IsSigned => KeysFile is not null || OpenPgpKeysFile is not null;

    /// <summary>
    /// The maximum time to wait for data from the server. A call that keeps receiving data can run for up to 20 times this duration.
    /// </summary>
    public TimeSpan NetworkTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// True if the operator accepts a branch tip that does not descend from the last accepted commit. The default is false, because a force
    /// push can silently revert changes that were already rolled out.
    /// </summary>
    public bool AllowRewrite { get; init; }

    public RepositoryLimits Limits { get; init; } = new();

    public StatusAuthor StatusAuthor { get; init; } = new();

    /// <summary>The repository's part of the shared disk and memory budgets. Null if no budgets apply, as in CLI commands.</summary>
    public RepositoryShare? Share { get; init; }

    /// <summary>
    /// Returns all validation errors, each as a sentence that names the option. The list is empty if the options are valid.
    /// </summary>
    public IReadOnlyList<string> Validate()
    {
        var errors = new List<string>();
        if (RepositoryUrl.FindError(Url) is { } urlError)
        {
            errors.Add(urlError);
        }
        else if (RepositoryUrl.IsSsh(Url))
        {
            errors.AddRange(ValidateSshFile("sshKeyFile", SshKeyFile).Concat(ValidateSshFile("knownHostsFile", KnownHostsFile)));
        }

        if (!RefSelector.IsValidRef(Ref))
        {
            errors.Add(
                $"ref '{Redaction.Sanitize(Ref)}' is invalid. Specify a branch (main), a tag (refs/tags/v1) or a full commit SHA. "
                    + "Names can contain letters, digits and these characters: . _ / + = @ # ( ) , ! % -"
            );
        }

        if (Path.Length > 0 && EntryName.FindPathError(Path) is { } pathError)
        {
            errors.Add(
                $"path '{Redaction.Sanitize(Path)}' {pathError}. Specify a folder relative to the repository root, such as clusters/prod"
            );
        }

        if (NetworkTimeout < TimeSpan.FromMilliseconds(100) || NetworkTimeout > TimeSpan.FromMinutes(30))
        {
            errors.Add($"timeout {NetworkTimeout} is out of range. Specify a value between 100 ms and 30 minutes");
        }

        if (Username.Length == 0 || Username.Any(char.IsControl) || Username.Contains(':'))
        {
            errors.Add("username is invalid for HTTP authentication. It must not be empty or contain colons or control characters");
        }

        if (ProxyChoice.FindError(Proxy) is { } proxyError)
        {
            errors.Add(proxyError);
        }

        errors.AddRange(ValidateKeysFile("keys", KeysFile));
        errors.AddRange(ValidateKeysFile("openPgpKeys", OpenPgpKeysFile));

        errors.AddRange(Limits.Validate());
        errors.AddRange(StatusAuthor.Validate());
        return errors;
    }

    private static IEnumerable<string> ValidateKeysFile(string optionName, string? file)
    {
        if (file is not null && !System.IO.Path.IsPathRooted(file))
        {
            yield return $"verify.{optionName} '{Redaction.Sanitize(file)}' must be an absolute path";
        }
    }

    private static IEnumerable<string> ValidateSshFile(string optionName, string? file)
    {
        if (file is null)
        {
            return [$"{optionName} is missing. An SSH URL requires both a private key and a known hosts file"];
        }

        return SshCommand.IsSafeUnquotedPath(file)
            ? []
            : [$"{optionName} '{Redaction.Sanitize(file)}' must be an absolute path without spaces or special characters"];
    }
}
