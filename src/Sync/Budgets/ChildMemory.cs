namespace GitOpsOperator.Sync.Budgets;

/// <summary>
/// Keeps the child processes of all repositories within the memory that this process leaves. When they pass it together, the largest call
/// of the repository that uses most is ended. A repository within its share is never ended.
/// </summary>
/// <remarks>
/// The kernel limits single processes only, and at a container's limit it kills all of them. Reserving the most that a call may need would
/// let a few silent servers keep every other repository waiting. So what the calls really use is measured.
/// </remarks>
/// <param name="bytes">For this process and its children together.</param>
/// <param name="share">Bytes that the children of each repository can count on.</param>
/// <param name="option">The option that sets the limit, for messages.</param>
public sealed class ChildMemory(long bytes, long share, string option)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(25);

    private readonly List<WatchedChild> _children = [];
    private bool _isWatching;

    /// <summary>Watches a process and its children until the result is disposed.</summary>
    /// <param name="end">Ends them. It is not called after the result was disposed.</param>
    public WatchedChild Watch(string repository, int process, Action end, string program = "git")
    {
        var child = new WatchedChild(repository, process, end, Forget) { Program = program };
        lock (_children)
        {
            _children.Add(child);
            if (!_isWatching)
            {
                // A thread of its own: the pool may be busy just when a child grows.
                new Thread(WatchAll) { IsBackground = true, Name = "child memory" }.Start();
                _isWatching = true;
            }
        }

        return child;
    }

    private void Forget(WatchedChild child)
    {
        lock (_children)
        {
            _children.Remove(child);
        }
    }

    private void WatchAll()
    {
        lock (_children)
        {
            // The lock is free during each wait, and nothing ends a wait early.
            while (!Monitor.Wait(_children, Interval) && _children.Count > 0)
            {
                EndLargest();
            }

            _isWatching = false;
        }
    }

    private void EndLargest()
    {
        var calls = _children.ConvertAll(child => (Child: child, Bytes: ProcessMemory.MeasureTree(child.Process)));
        var largest = calls.GroupBy(call => call.Child.Repository).MaxBy(repository => repository.Sum(call => call.Bytes))!;
        var used = largest.Sum(call => call.Bytes);
        if (used <= share || calls.Sum(call => call.Bytes) + ProcessMemory.Measure(Environment.ProcessId) <= bytes)
        {
            return;
        }

        var ended = largest.MaxBy(call => call.Bytes).Child;
        _children.Remove(ended);
        ended.End(
            $"{ended.Program} took more memory than {option} leaves beside the operator and other repositories; this repository's share is "
                + ByteCount.Format(share)
        );
    }
}

/// <summary>A process that <see cref="ChildMemory"/> watches.</summary>
public sealed class WatchedChild(string repository, int process, Action end, Action<WatchedChild> forget) : IDisposable
{
    private volatile string? _excess;

    /// <summary>Why it was ended. Null if it was not.</summary>
    public string? Excess => _excess;

    internal string Program { get; init; } = "";

    internal string Repository => repository;

    internal int Process => process;

    public void Dispose() => forget(this);

    internal void End(string reason)
    {
        _excess = reason;
        end();
    }
}
