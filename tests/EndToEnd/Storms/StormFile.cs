namespace GitOpsOperator.EndToEnd.Tests;

/// <summary>What is wrong with a file in git.</summary>
internal enum StormFlaw
{
    None,
    Typo,
    Refused,
}

/// <summary>A file of <see cref="MonitoringStorm"/>. Each version of it has a number that a process shows when it runs it.</summary>
/// <param name="server">The server that it is for: <c>prometheus</c> or <c>alertmanager</c>.</param>
/// <param name="text">Returns the text of a version.</param>
/// <param name="refusals">Each returns a text that can be read, and that a tool or a running server refuses.</param>
internal sealed class StormFile(string name, string server, Func<int, string> text, params IReadOnlyList<Func<int, string>> refusals)
{
    /// <summary>The version of a file that does not exist.</summary>
    public const int Absent = 0;

    /// <summary>The version that ran at the last rest, and the good ones that were committed after it.</summary>
    private readonly List<int> _good = [Absent];

    public string Name => name;

    public string Server => server;

    /// <summary>Whether it is the server's own document. A change of that restarts the pods.</summary>
    public bool IsServer => name == server;

    public bool IsRemovable { get; init; }

    public StormFlaw Flaw { get; set; }

    public int LastGood => _good[^1];

    public IReadOnlyList<Func<int, string>> Refusals => refusals;

    public string Text(int version) => text(version);

    public void AddGood(int version)
    {
        Flaw = StormFlaw.None;
        _good.Add(version);
    }

    /// <summary>From now on no older version may run.</summary>
    public void NoteRunning(int version) => _good.RemoveRange(0, _good.IndexOf(version));

    /// <summary>
    /// Returns the versions that may run at a rest: the last good one. While a flaw keeps the file as it was, that may also be an earlier
    /// one, because the flaw may have come before the operator saw the last good one.
    /// </summary>
    public IReadOnlyList<int> Allowed(IReadOnlyList<StormFile> all)
    {
        var isServerFlawed = all.Any(file => file.Name == server && file.Flaw != StormFlaw.None);

        // The document of a removed file may have moved into one that cannot be read.
        var mayHaveMoved = LastGood == Absent && all.Any(file => file.Flaw == StormFlaw.Typo);
        return Flaw != StormFlaw.None || isServerFlawed || mayHaveMoved ? [.. _good.Distinct()] : [LastGood];
    }
}
