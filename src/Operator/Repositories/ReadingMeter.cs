using System.Runtime.InteropServices;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Aborts a read operation that exceeds its memory or CPU time budget. Disposing of the meter releases its reserved memory.
/// </summary>
/// <param name="subject">
/// The name of the content that is being read. The name must be capitalized, because it starts an error message.
/// </param>
internal sealed class ReadingMeter(string subject, BudgetAccount account) : IReadingMeter, IDisposable
{
    /// <summary>CLOCK_THREAD_CPUTIME_ID, whose value differs between macOS and Linux.</summary>
    private static readonly int ThreadClock = OperatingSystem.IsMacOS() ? 16 : 3;

    private readonly BudgetClaim _claim = account.CreateTemporaryClaim();
    private readonly TimeSpan _startCpuTime = GetThreadCpuTime();
    private long _spentBytes;

    /// <summary>
    /// The number of bytes that the read operation may use for free. Only additional bytes count against the repository's memory budget.
    /// </summary>
    public long CreditBytes { get; init; }

    public long MaxBytes { get; init; } = long.MaxValue;

    /// <summary>
    /// The CPU time limit for the read operation. CPU time is measured per thread, so the limit must be null if the operation switches
    /// threads. A wall-clock limit would cause failures on a busy node.
    /// </summary>
    public TimeSpan? MaxTime { get; init; }

    /// <summary>
    /// A callback that reserves memory for the parsed manifests after the read operation finishes. The callback throws if the memory budget
    /// is insufficient.
    /// </summary>
    public Action<DesiredState>? ReserveMemory { get; init; }

    public long SpentBytes => _spentBytes;

    /// <exception cref="OverBudgetException">The read has exceeded its budget.</exception>
    public void TrackMemory(long bytes)
    {
        ThrowIfCpuTimeExceeded();

        _spentBytes += bytes;
        var chargedBytes = Math.Max(0, _spentBytes - CreditBytes);
        var isReserved = _spentBytes <= MaxBytes && _claim.TryResize(chargedBytes);
        if (!isReserved)
        {
            _claim.Set(0);
            throw CreateOverBudgetError(subject, account, Math.Min(MaxBytes, account.AvailableBytes));
        }
    }

    private void ThrowIfCpuTimeExceeded()
    {
        if (GetThreadCpuTime() - _startCpuTime > MaxTime)
        {
            throw new OverBudgetException(
                $"{subject} takes more than {MaxTime.Value.TotalSeconds:0.##} s of CPU time to read, so no changes are applied. "
                    + "Reduce the number or complexity of the manifests, or raise limits.maxReadSeconds."
            );
        }
    }

    public void FinishReading(DesiredState state)
    {
        if (ReserveMemory is not null)
        {
            _claim.Set(0);
            ReserveMemory(state);
        }
    }

    public void Dispose() => _claim.Dispose();

    public static OverBudgetException CreateOverBudgetError(string subject, BudgetAccount account, long freeBytes) =>
        new(
            $"{subject} is too large: {account.DescribeShortage(freeBytes)}. No changes are applied. "
                + "Reduce the number or size of the manifests and open pull requests, or increase the operator's memory."
        );

    private static TimeSpan GetThreadCpuTime()
    {
        if (ReadClock(ThreadClock, out var time) != 0)
        {
            throw new IOException($"Cannot read the CPU time of the current thread (errno {Marshal.GetLastPInvokeError()}).");
        }

        return TimeSpan.FromSeconds(time.Seconds) + TimeSpan.FromTicks(time.Nanoseconds / TimeSpan.NanosecondsPerTick);
    }

    [DllImport("libc", EntryPoint = "clock_gettime", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int ReadClock(int clock, out TimeSpec time);

    [StructLayout(LayoutKind.Sequential)]
    private struct TimeSpec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
