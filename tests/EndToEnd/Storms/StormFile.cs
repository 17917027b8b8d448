namespace GitOpsOperator.EndToEnd.Tests.Storms;

/// <summary>The kind of error that a file in Git contains.</summary>
internal enum StormFileError
{
    None,
    Typo,
    Refused,
}

/// <summary>
/// Represents a file that <see cref="MonitoringStorm"/> changes. Each version has a number that appears in the API of a server that has
/// loaded it.
/// </summary>
/// <param name="server">The server that uses the file: <c>prometheus</c> or <c>alertmanager</c>.</param>
/// <param name="text">Returns the text of a version.</param>
/// <param name="refusals">Functions that each return a well-formed manifest that a validation tool or a running server rejects.</param>
internal sealed class StormFile(string name, string server, Func<int, string> text, params IReadOnlyList<Func<int, string>> refusals)
{
    /// <summary>The version of a file that does not exist.</summary>
    public const int Absent = 0;

    /// <summary>
    /// The version that was active at the last checkpoint, followed by the valid versions that were committed since then.
    /// </summary>
    private readonly List<int> _good = [Absent];

    public string Name => name;

    public string Server => server;

    /// <summary>True if the file is the Prometheus or Alertmanager manifest itself. Changing such a file restarts the pods.</summary>
    public bool IsServer => name == server;

    public bool IsRemovable { get; init; }

    public StormFileError Flaw { get; set; }

    public int LastGood => _good[^1];

    public IReadOnlyList<Func<int, string>> Refusals => refusals;

    public string Text(int version) => text(version);

    public void AddGood(int version)
    {
        Flaw = StormFileError.None;
        _good.Add(version);
    }

    /// <summary>Records the active version. Older versions are no longer allowed after this call.</summary>
    public void NoteRunning(int version) => _good.RemoveRange(0, _good.IndexOf(version));

    /// <summary>
    /// Returns the versions that may be active at a checkpoint. Normally, only the last valid version is allowed. If an error freezes the
    /// file, earlier versions are also allowed, because the operator may not have seen the last valid version before the error.
    /// </summary>
    public IReadOnlyList<int> Allowed(IReadOnlyList<StormFile> all)
    {
        var isServerFlawed = all.Any(file => file.Name == server && file.Flaw != StormFileError.None);

        // The operator keeps a removed resource while any file is unreadable, because the manifest might have moved into that file.
        var mayHaveMoved = LastGood == Absent && all.Any(file => file.Flaw == StormFileError.Typo);
        return Flaw != StormFileError.None || isServerFlawed || mayHaveMoved ? [.. _good.Distinct()] : [LastGood];
    }
}
