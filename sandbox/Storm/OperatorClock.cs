using System.Globalization;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>
/// Controls the wall clock of one operator process by preloading Debian's libfaketime. The clock can jump, as it does after a faulty or
/// late time synchronization. The monotonic clock is not affected.
/// </summary>
internal sealed class OperatorClock
{
    private readonly string _library;
    private readonly string _file;

    /// <param name="binaries">The directory that scripts/binaries.sh populated.</param>
    /// <param name="file">The file that holds the clock offset. The library reads it once per second.</param>
    public OperatorClock(string binaries, string file)
    {
        _library = LibraryIn(binaries);
        _file = file;
        Jump(TimeSpan.Zero);
    }

    public static string LibraryIn(string binaries) => Path.Combine(binaries, "tools", "libfaketime.so.1");

    /// <summary>The environment variables that make a program use this clock.</summary>
    public IReadOnlyList<string> Variables =>
        [
            $"LD_PRELOAD={_library}",
            $"FAKETIME_TIMESTAMP_FILE={_file}",
            "FAKETIME_CACHE_DURATION=1",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            // Without this setting, the library treats .NET's timed waits as wall-clock waits, and they return immediately.
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
        ];

    public bool IsRight { get; private set; }

    /// <summary>The number of times that the clock has been set.</summary>
    public int Jumps { get; private set; }

    /// <param name="ahead">The offset from the real time. A negative value sets the clock back, and zero restores it.</param>
    public void Jump(TimeSpan ahead)
    {
        Jumps++;
        IsRight = ahead == TimeSpan.Zero;

        // Replace the file atomically, because the library can read it at any time.
        File.WriteAllText(_file + ".new", string.Create(CultureInfo.InvariantCulture, $"{ahead.TotalSeconds:+0;-0;+0}\n"));
        File.Move(_file + ".new", _file, overwrite: true);
    }
}
