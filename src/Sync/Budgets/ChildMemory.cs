namespace GitOpsOperator.Sync.Budgets;

/// <summary>
/// Limits the combined memory usage of the operator and its child processes. If the total exceeds the limit, this class finds the
/// repository whose child processes use the most memory, and terminates the largest of those processes. A repository that is within its
/// guaranteed share is never affected.
/// </summary>
/// <remarks>
/// The kernel's resource limits apply only to individual processes, and exceeding a container's limit kills every process in the container.
/// This class measures actual usage instead of reserving memory. If each Git call reserved the most memory that the call could need, a few
/// unresponsive servers could block all other repositories.
/// </remarks>
/// <param name="bytes">The combined limit for the operator and its child processes.</param>
/// <param name="share">The number of bytes guaranteed to the child processes of each repository.</param>
/// <param name="option">The name of the option that sets the limit, for use in messages.</param>
public sealed class ChildMemory(long bytes, long share, string option)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(25);

    private readonly List<WatchedChild> _children = [];
    private bool _isWatching;

    /// <summary>Monitors a process and its descendants until the returned object is disposed.</summary>
    /// <param name="terminate">
    /// A callback that terminates the process tree. The callback is never invoked after the returned object is disposed.
    /// </param>
    public WatchedChild Watch(string repository, int process, Action terminate, string program = "git")
    {
        var child = new WatchedChild(repository, process, terminate, Unwatch) { Program = program };
        lock (_children)
        {
            _children.Add(child);
            if (!_isWatching)
            {
                // Use a dedicated thread, because the thread pool may be busy while a child process allocates memory.
                new Thread(WatchAll) { IsBackground = true, Name = "child memory" }.Start();
                _isWatching = true;
            }
        }

        return child;
    }

    private void Unwatch(WatchedChild child)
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
            // Monitor.Wait releases the lock while waiting. No code calls Monitor.Pulse, so each wait lasts the full interval.
            while (!Monitor.Wait(_children, Interval) && _children.Count > 0)
            {
                TerminateLargestIfOverLimit();
            }

            _isWatching = false;
        }
    }

    private void TerminateLargestIfOverLimit()
    {
        var usages = _children.ConvertAll(child => (Child: child, Bytes: ProcessMemory.MeasureTree(child.Process)));
        var largestRepository = usages.GroupBy(usage => usage.Child.Repository).MaxBy(repository => repository.Sum(usage => usage.Bytes))!;
        var usedBytes = largestRepository.Sum(usage => usage.Bytes);
        if (usedBytes <= share || usages.Sum(usage => usage.Bytes) + ProcessMemory.Measure(Environment.ProcessId) <= bytes)
        {
            return;
        }

        var victim = largestRepository.MaxBy(usage => usage.Bytes).Child;
        _children.Remove(victim);
        victim.Terminate(
            $"{victim.Program} was terminated because total memory use exceeded {option}. This repository is guaranteed only "
                + ByteCount.Format(share)
        );
    }
}

/// <summary>A process that <see cref="ChildMemory"/> watches.</summary>
public sealed class WatchedChild(string repository, int process, Action terminate, Action<WatchedChild> unwatch) : IDisposable
{
    private volatile string? _terminationReason;

    /// <summary>The reason that the process was terminated, or null if it was not terminated.</summary>
    public string? TerminationReason => _terminationReason;

    internal string Program { get; init; } = "";

    internal string Repository => repository;

    internal int Process => process;

    public void Dispose() => unwatch(this);

    internal void Terminate(string reason)
    {
        _terminationReason = reason;
        terminate();
    }
}
