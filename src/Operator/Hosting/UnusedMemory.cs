using System.Runtime.InteropServices;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Returns unused memory to the operating system after startup, and whenever the process has grown. A large change leaves as much garbage
/// as there are live objects, and an idle process allocates too little to trigger a full garbage collection. The runtime also ignores the
/// native memory of discarded certificates.
/// </summary>
internal static class UnusedMemory
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <summary>The growth since the last collection that triggers the next one. It exceeds the garbage of idle passes.</summary>
    private const long GrowthBytes = 48 << 20;

    /// <summary>Objects also become garbage without any growth, for example when clusters are removed.</summary>
    private const long MaxUncollectedBytes = 16L << 30;

    public static async Task ReleasePeriodicallyAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval);
        var workingSetThreshold = 0L;
        var allocatedBytesThreshold = MaxUncollectedBytes;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (Environment.WorkingSet > workingSetThreshold || GC.GetTotalAllocatedBytes() > allocatedBytesThreshold)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                TrimNativeHeap();

                // A collection takes time in proportion to the heap, so a larger heap may grow further.
                var growthAllowanceForHeap = GC.GetTotalMemory(forceFullCollection: false) / 16;
                workingSetThreshold = Environment.WorkingSet + GrowthBytes + growthAllowanceForHeap;
                allocatedBytesThreshold = GC.GetTotalAllocatedBytes() + MaxUncollectedBytes;
            }
        }
    }

    /// <summary>
    /// Returns the free pages between the long-lived allocations of OpenSSL, which glibc would otherwise keep. Other C libraries lack
    /// this function.
    /// </summary>
    private static void TrimNativeHeap()
    {
        if (NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "malloc_trim", out var address))
        {
            _ = Marshal.GetDelegateForFunctionPointer<MallocTrim>(address)(pad: 0);
        }
    }

    private delegate int MallocTrim(nuint pad);
}
