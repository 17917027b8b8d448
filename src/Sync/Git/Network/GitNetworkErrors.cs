namespace GitOpsOperator.Sync.Git.Network;

/// <summary>Classifies a <c>git</c> failure by its error output, because Git uses the same exit code for all failures.</summary>
internal static partial class GitNetworkErrors
{
    public const string UnsupportedObjectFormatMessage = "the repository uses SHA-256 object IDs, but only SHA-1 is supported";

    private const int MaxLines = 3;

    /// <summary>
    /// The maximum length of a line in Git's output. Longer lines are dropped instead of truncated. Truncation could cut a token in two,
    /// and redaction would not recognize the partial token.
    /// </summary>
    private const int MaxLineLength = 500;

    /// <summary>The message fragments that identify each kind of error. The first match wins.</summary>
    private static readonly (string Text, SyncErrorKind Kind)[] ErrorKindsByFragment =
    [
        ("couldn't find remote ref", SyncErrorKind.RefMissing),
        ("proxy", SyncErrorKind.Unreachable),
        ("could not read Username", SyncErrorKind.Auth),
        ("could not read Password", SyncErrorKind.Auth),
        ("Authentication failed", SyncErrorKind.Auth),
        // These two messages mean that the local or the remote repository is missing objects.
        ("did not send all necessary objects", SyncErrorKind.Refused),
        ("not our ref", SyncErrorKind.Refused),
        ("does not appear to be a git repository", SyncErrorKind.NotFound),
        ("not found", SyncErrorKind.NotFound),
        ("unable to access", SyncErrorKind.Unreachable),
        ("RPC failed", SyncErrorKind.Unreachable),
        ("early EOF", SyncErrorKind.Unreachable),
        ("unexpected disconnect", SyncErrorKind.Unreachable),
        ("hung up", SyncErrorKind.Unreachable),
    ];

    /// <summary>Message fragments that indicate that Git cannot find one of its helper programs.</summary>
    private static readonly string[] MissingProgramMessages = ["cannot run ssh", "is not a git command", "unable to find remote helper"];

    /// <summary>Message fragments that can indicate a corrupt local repository.</summary>
    private static readonly string[] CorruptionMessages =
    [
        "not a git repository",
        "bad config",
        "bad object",
        "valid object",
        "object file",
        "loose object",
        "packfile",
        "objects/pack/",
        "cannot read existing object",
        "packed object",
        "index file",
        "is corrupt",
        "cannot lock ref",
        "unable to create",
        "unable to resolve reference",
        "did not send all necessary objects",
    ];

    /// <summary>The prefixes of lines that do not help to explain a failure.</summary>
    private static readonly string[] NoisePrefixes =
    [
        "Please make sure you have the correct access rights",
        "and the repository exists.",
        "fatal: Could not read from remote repository.",
        "fatal: the remote end hung up unexpectedly",
        "fatal: early EOF",
        "fatal: fetch-pack: invalid index-pack output",
        "error: failed to push some refs",
        "hint:",
        "From ",
        "To ",
        "@",
    ];

    /// <param name="output">The standard error output of the process.</param>
    public static GitNetworkReply ToReply(string output, bool isSsh, RepositoryLimits limits)
    {
        var trustedText = RemoveUntrustedText(output);
        if (FindLocalFailure(output, trustedText, limits) is { } localFailure)
        {
            return localFailure;
        }

        if (ContainsText(trustedText, "mismatched algorithms") || ContainsText(trustedText, "unknown object format"))
        {
            return new() { Error = SyncErrorKind.Unsupported, Message = UnsupportedObjectFormatMessage };
        }

        var reason = ExtractReason(output);
        var httpStatus = FindHttpStatus(trustedText);
        var sshErrorKind = isSsh ? SshErrors.Classify(trustedText, reason) : null;
        var errorKind = httpStatus is null ? sshErrorKind : ClassifyHttpStatus(httpStatus.Value);
        return new()
        {
            Error = errorKind ?? ClassifyErrorOutput(trustedText),
            Message = reason,
            MayBeCorruption = MayBeCorruption(output),
            IsRateLimit = httpStatus == 429,
        };
    }

    private static GitNetworkReply? FindLocalFailure(string output, string trustedText, RepositoryLimits limits)
    {
        if (ContainsText(trustedText, "out of memory") || ContainsText(trustedText, "cannot allocate memory"))
        {
            return new()
            {
                Error = SyncErrorKind.TooLarge,
                Message = $"unpacking the repository exceeds the memory limit of {limits.MaxMemoryBytes} bytes (limits.maxMemoryBytes)",
            };
        }

        if (Array.Exists(MissingProgramMessages, fragment => ContainsText(trustedText, fragment)))
        {
            return new() { Error = SyncErrorKind.Local, Message = $"{ExtractReason(output)}. {GitProgram.InstallationAdvice}" };
        }

        if (UnknownUser.IsReportedIn(trustedText))
        {
            return new() { Error = SyncErrorKind.Local, Message = $"{ExtractReason(output)}. {UnknownUser.Remedy}" };
        }

        return null;
    }

    public static SyncErrorKind ClassifyHttpStatus(int status) =>
        status switch
        {
            401 or 403 => SyncErrorKind.Auth,
            404 or 410 => SyncErrorKind.NotFound,
            429 or >= 500 => SyncErrorKind.Busy,
            < 400 => SyncErrorKind.Refused,
            _ => SyncErrorKind.Unreachable,
        };

    /// <summary>
    /// Returns true if rebuilding the mirror could fix the error. The output must indicate corrupt local data rather than a disk problem.
    /// </summary>
    public static bool MayBeCorruption(string output)
    {
        var trustedText = RemoveUntrustedText(output);
        return !LibGit2.IsResourceError(trustedText) && Array.Exists(CorruptionMessages, text => ContainsText(trustedText, text));
    }

    /// <summary>An unrecognized error counts as <c>Unreachable</c>, because the remote did not respond like a Git server.</summary>
    private static SyncErrorKind ClassifyErrorOutput(string output)
    {
        if (LibGit2.IsResourceError(output))
        {
            return SyncErrorKind.Local;
        }

        foreach (var (fragment, kind) in ErrorKindsByFragment)
        {
            if (ContainsText(output, fragment))
            {
                return kind;
            }
        }

        return MayBeCorruption(output) ? SyncErrorKind.Local : SyncErrorKind.Unreachable;
    }

    /// <summary>Extracts the cause from the output of Git, SSH and the server, omitting progress lines and hints.</summary>
    public static string ExtractReason(string output)
    {
        var lines = output
            .Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Where(line => !IsProgress(line) && !IsNoise(line))
            .Select(RemoveSeverityPrefixes)
            .Where(line => line.Length <= MaxLineLength && line.Any(char.IsLetterOrDigit))
            .ToList();
        return string.Join("; ", lines.TakeLast(MaxLines));
    }

    /// <summary>Returns the last line of the output, such as a progress report, or null if the output is blank.</summary>
    public static string? GetLastLine(string output)
    {
        var lines = output.Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return lines.Length == 0 ? null : Redaction.Sanitize(lines[^1]);
    }

    private static bool IsNoise(string line) => Array.Exists(NoisePrefixes, prefix => line.StartsWith(prefix, StringComparison.Ordinal));

    private static bool IsProgress(string line) =>
        line.Contains("% (", StringComparison.Ordinal)
        || line.StartsWith("remote: Enumerating", StringComparison.Ordinal)
        || line.StartsWith("remote: Total", StringComparison.Ordinal);

    private static string RemoveSeverityPrefixes(string line)
    {
        foreach (var prefix in (string[])["fatal: ", "error: ", "remote:"])
        {
            if (line.StartsWith(prefix, StringComparison.Ordinal))
            {
                line = line[prefix.Length..].Trim();
            }
        }

        return line;
    }

    /// <summary>Removes server messages, URLs and quoted names from the output, because they can contain arbitrary text.</summary>
    private static string RemoveUntrustedText(string output)
    {
        var lines = output.Split(['\n', '\r']).Where(line => !line.StartsWith("remote:", StringComparison.Ordinal));
        return QuotedNameOrUrlPattern().Replace(string.Join('\n', lines), "");
    }

    private static int? FindHttpStatus(string output) =>
        StatusPattern().Match(output) is { Success: true } match ? int.Parse(match.ValueSpan, CultureInfo.InvariantCulture) : null;

    [GeneratedRegex(@"(?<=\s)'[^'\n]*'|\w+://\S+")]
    private static partial Regex QuotedNameOrUrlPattern();

    [GeneratedRegex(@"(?<=returned error: )\d{3}\b")]
    private static partial Regex StatusPattern();

    private static bool ContainsText(string output, string text) => output.Contains(text, StringComparison.OrdinalIgnoreCase);
}
