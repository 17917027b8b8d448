using System.Globalization;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>
/// The wall clock that one operator sees, which may jump, as after a wrong or late synchronization. Its monotonic clock is everybody's.
/// Debian's libfaketime does it, preloaded.
/// </summary>
internal sealed class OperatorClock
{
    private readonly string _library;
    private readonly string _file;

    /// <param name="binaries">Folder that scripts/binaries.sh filled.</param>
    /// <param name="file">Which the library reads once a second.</param>
    public OperatorClock(string binaries, string file)
    {
        _library = LibraryIn(binaries);
        _file = file;
        Jump(TimeSpan.Zero);
    }

    public static string LibraryIn(string binaries) => Path.Combine(binaries, "tools", "libfaketime.so.1");

    /// <summary>What a program has to be started with.</summary>
    public IReadOnlyList<string> Variables =>
        [
            $"LD_PRELOAD={_library}",
            $"FAKETIME_TIMESTAMP_FILE={_file}",
            "FAKETIME_CACHE_DURATION=1",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            // The library takes .NET's waits for waits on the wall clock otherwise, and they end at once.
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
        ];

    public bool IsRight { get; private set; }

    /// <param name="ahead">Of the true time; negative for behind, zero for right.</param>
    public void Jump(TimeSpan ahead)
    {
        IsRight = ahead == TimeSpan.Zero;

        // Whole at any moment: the library may read it just now.
        File.WriteAllText(_file + ".new", string.Create(CultureInfo.InvariantCulture, $"{ahead.TotalSeconds:+0;-0;+0}\n"));
        File.Move(_file + ".new", _file, overwrite: true);
    }
}
