namespace GitOpsOperator.Sync.Forges;

/// <summary>The forge of a repository's pull requests. Taken from the operator's configuration alone, never from a pull request.</summary>
public sealed record ForgeOptions
{
    /// <summary>Which forge it is: <see cref="IForgeKind.Name"/>.</summary>
    public required string Kind { get; init; }

    /// <summary>Root of the forge's API, which a token may be sent to.</summary>
    public required Uri Api { get; init; }

    /// <summary>The repository's name, in the form that this kind of forge uses.</summary>
    public required string Repository { get; init; }

    /// <summary>Read anew for every call, so that a rotated token is used at once. Not read where there is an <see cref="App"/>.</summary>
    public string TokenFile { get; init; } = "";

    /// <summary>The app to speak as, instead of by a token of a file.</summary>
    public ForgeAppOptions? App { get; init; }

    /// <summary>
    /// The login under which comments are made. Empty: the forge is asked. A forge may not tell for a token that an app's installation got
    /// elsewhere.
    /// </summary>
    public string Login { get; init; } = "";

    /// <summary>As <see cref="ProxyChoice"/> takes it.</summary>
    public string Proxy { get; init; } = "";

    /// <summary>
    /// File with authorities that are trusted beside the machine's, PEM; read anew for each connection. Null: the machine's alone.
    /// </summary>
    public string? CaFile { get; init; }

    /// <summary>Shared with other repositories, so that all keep to the limits of their token. Null: this one counts alone.</summary>
    public ForgeAccounts? Accounts { get; init; }

    /// <summary>Deadline of one request.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>Longest answer that is read, in bytes.</summary>
    public int MaxResponseBytes { get; init; } = 16 * 1024 * 1024;

    /// <summary>Least time between two requests that write something; the large forges ask for a second.</summary>
    public TimeSpan MinWriteInterval { get; init; } = TimeSpan.FromSeconds(1);
}

/// <summary>An app that is installed on a repository, where the forge knows such.</summary>
/// <param name="Id">The app's id, or its client id.</param>
/// <param name="Installation">The installation's number, as in the address of its settings.</param>
/// <param name="PrivateKeyFile">PEM, as the forge gives it; read whenever a token is made.</param>
public sealed record ForgeAppOptions(string Id, long Installation, string PrivateKeyFile);
