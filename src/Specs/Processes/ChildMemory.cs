using System.Diagnostics;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Specs.Processes;

/// <summary>
/// Limits the combined memory usage of the operator and its child processes. If the total exceeds the limit, this class first terminates a
/// process that can be restarted later. Otherwise, it finds the repository whose child processes use the most memory, and terminates the
/// largest of those processes. A repository that is within its guaranteed share is never affected.
/// </summary>
/// <remarks>
/// The kernel's resource limits apply only to individual processes, and exceeding a container's limit kills every process in the container.
/// This class measures actual usage instead of reserving memory. If each Git call reserved the most memory that the call could need, a few
/// unresponsive servers could block all other repositories.
/// </remarks>
/// <param name="limitBytes">The combined limit for the operator and its child processes.</param>
/// <param name="shareBytes">The number of bytes guaranteed to the child processes of each repository.</param>
/// <param name="optionName">The name of the option that sets the limit, for use in messages.</param>
public sealed class ChildMemory(long limitBytes, long shareBytes, string optionName)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(25);

    private readonly List<WatchedChild> _children = [];
    private bool _isWatching;

    /// <summary>The longest wait for free memory, so that a long fetch cannot starve a restarted process.</summary>
    public TimeSpan MaxWait { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Waits until the memory is free, all child processes have exited, or <see cref="MaxWait"/> has elapsed.</summary>
    public async Task WaitForFreeMemoryAsync(long neededBytes, CancellationToken cancellationToken)
    {
        var startedAt = Stopwatch.GetTimestamp();
        while (MustWaitForChildren(neededBytes) && Stopwatch.GetElapsedTime(startedAt) < MaxWait)
        {
            await Task.Delay(Interval, cancellationToken);
        }
    }

    /// <summary>Monitors a process and its descendants until the returned object is disposed.</summary>
    /// <param name="terminate">
    /// A callback that terminates the process tree. The callback is never invoked after the returned object is disposed.
    /// </param>
    internal WatchedChild Watch(MemoryClaim claim, int processId, Action terminate)
    {
        var child = new WatchedChild(claim, processId, terminate, Unwatch);
        lock (_children)
        {
            _children.Add(child);
            if (!_isWatching)
            {
                // Use a dedicated thread, because the thread pool may be busy while a child process allocates memory.
                new Thread(EnforceLimitWhileChildrenRun) { IsBackground = true, Name = "child memory" }.Start();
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

    private void EnforceLimitWhileChildrenRun()
    {
        lock (_children)
        {
            // Monitor.Wait releases the lock while waiting. No code calls Monitor.Pulse, so each wait lasts the full interval.
            Monitor.Wait(_children, Interval);
            while (_children.Count > 0)
            {
                TerminateLargestIfOverLimit();
                Monitor.Wait(_children, Interval);
            }

            _isWatching = false;
        }
    }

    private bool MustWaitForChildren(long neededBytes)
    {
        lock (_children)
        {
            return _children.Count > 0 && GetTotalBytes(MeasureChildren()) + neededBytes > limitBytes;
        }
    }

    private void TerminateLargestIfOverLimit()
    {
        var usages = MeasureChildren();
        var victim = FindRestartableChild(usages) ?? FindChildOverShare(usages);
        if (victim is null || GetTotalBytes(usages) <= limitBytes)
        {
            return;
        }

        _children.Remove(victim);
        try
        {
            victim.Terminate(
                $"{victim.Claim.Program} was terminated because total memory use exceeded {optionName}. This repository is guaranteed only "
                    + ByteCount.Format(shareBytes)
            );
        }
        catch (AggregateException)
        {
            // Part of the process tree could not be killed. An unhandled exception on this thread would terminate the operator.
        }
    }

    /// <summary>A process that runs alone gains nothing from a restart, because no other process can free memory.</summary>
    private static WatchedChild? FindRestartableChild(List<Usage> usages) =>
        usages.Count > 1 ? usages.Where(usage => usage.Child.Claim.IsRestartable).MaxBy(usage => usage.Bytes)?.Child : null;

    private WatchedChild? FindChildOverShare(List<Usage> usages)
    {
        var largestRepository = usages
            .Where(usage => usage.Child.Claim.Repository is not null)
            .GroupBy(usage => usage.Child.Claim.Repository)
            .MaxBy(SumBytes);
        if (largestRepository is null || SumBytes(largestRepository) <= shareBytes)
        {
            return null;
        }

        return largestRepository.MaxBy(usage => usage.Bytes)!.Child;
    }

    private List<Usage> MeasureChildren() => _children.ConvertAll(child => new Usage(child, ProcessMemory.MeasureTree(child.ProcessId)));

    private static long GetTotalBytes(List<Usage> usages) => SumBytes(usages) + ProcessMemory.MeasureAnonymousBytes(Environment.ProcessId);

    private static long SumBytes(IEnumerable<Usage> usages) => usages.Sum(usage => usage.Bytes);

    private sealed record Usage(WatchedChild Child, long Bytes);
}

/// <summary>Counts a process toward the limit of a <see cref="ChildMemory"/>.</summary>
/// <param name="Program">The program's name, for use in messages.</param>
/// <param name="Repository">The repository whose share the process uses, or null if no share limits the process.</param>
public sealed record MemoryClaim(ChildMemory Memory, string Program, string? Repository)
{
    /// <summary>True if the caller runs the program again after a termination. Such a process is terminated first.</summary>
    public bool IsRestartable { get; init; }

    internal WatchedChild Watch(int processId, Action terminate) => Memory.Watch(this, processId, terminate);
}

/// <summary>A process that <see cref="ChildMemory"/> watches.</summary>
internal sealed class WatchedChild(MemoryClaim claim, int processId, Action terminate, Action<WatchedChild> unwatch) : IDisposable
{
    private volatile string? _terminationReason;

    /// <summary>The reason that the process was terminated, or null if it was not terminated.</summary>
    public string? TerminationReason => _terminationReason;

    public MemoryClaim Claim => claim;

    public int ProcessId => processId;

    public void Dispose() => unwatch(this);

    public void Terminate(string reason)
    {
        _terminationReason = reason;
        terminate();
    }
}
