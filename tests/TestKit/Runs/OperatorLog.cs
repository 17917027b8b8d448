using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace GitOpsOperator.TestKit.Runs;

/// <summary>The lines that the operator process has printed, across restarts.</summary>
internal sealed partial class OperatorLog
{
    private const int TailLines = 40;

    private readonly ConcurrentQueue<(long At, string Line)> _entries = new();
    private readonly ConcurrentDictionary<string, bool> _messages = new();

    private event Action<string>? LineAdded;

    public IEnumerable<string> Lines => _entries.Select(entry => entry.Line);

    /// <summary>
    /// The number of distinct lines, ignoring times, failure counts and replica IDs. Endless retries or restarts do not raise it.
    /// </summary>
    public int DistinctMessages => _messages.Count;

    /// <summary>The last lines, for failure messages.</summary>
    public string Tail =>
        string.Join(
            '\n',
            _entries.TakeLast(TailLines).Select(entry => string.Create(CultureInfo.InvariantCulture, $"{entry.At} {entry.Line}"))
        );

    public void Add(string line)
    {
        _entries.Enqueue((TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), line));
        _messages[VaryingText().Replace(line, "")] = true;
        LineAdded?.Invoke(line);
    }

    /// <summary>Returns the Unix times, in milliseconds, of the lines that contain <paramref name="text"/>.</summary>
    public IReadOnlyList<long> FindTimes(string text) =>
        [.. _entries.Where(entry => entry.Line.Contains(text, StringComparison.Ordinal)).Select(entry => entry.At)];

    /// <summary>Waits for a matching line that is printed after this call.</summary>
    public async Task<string> NextAsync(Predicate<string> matches, CancellationToken cancellationToken)
    {
        var found = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        LineAdded += Listen;
        try
        {
            return await found.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            LineAdded -= Listen;
        }

        void Listen(string line)
        {
            if (matches(line))
            {
                found.TrySetResult(line);
            }
        }
    }

    [GeneratedRegex(@"\d\d:\d\d:\d\d(\.\d+)?|\b\d+(\.\d+)? ?(ms|s|m)\b|_[0-9a-f]{8}\b|\d+ in a row")]
    private static partial Regex VaryingText();
}
