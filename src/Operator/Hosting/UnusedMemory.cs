using System.Runtime.InteropServices;

namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Returns unused memory to the operating system when the operator is idle. After a commit that changes 1,000 clusters, the heap is twice
/// as large as the objects that are still in use. An idle process allocates too little to trigger a garbage collection, so it would keep
/// that memory indefinitely.
/// </summary>
internal static class UnusedMemory
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The operator counts as idle if it allocates fewer than this many bytes in 30 seconds. A metrics scrape for 1,000 clusters allocates
    /// a tenth of this amount. A commit that changes 1,000 clusters allocates ten times this amount.
    /// </summary>
    private const long MaxIdleBytes = 512 << 20;

    /// <summary>
    /// The minimum number of unused heap bytes that triggers a garbage collection. The collection pauses the process for about 0.1 seconds.
    /// </summary>
    private const long MinUnusedBytes = 48 << 20;

    /// <summary>
    /// After allocating this many bytes, an idle operator collects garbage even if little memory appears unused. The runtime cannot detect
    /// that long-lived objects are garbage until it runs a collection.
    /// </summary>
    private const long MaxUncollectedBytes = 4L << 30;

    public static async Task ReleasePeriodicallyAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval);
        var bytesAtLastTick = GC.GetTotalAllocatedBytes();
        var bytesAtLastGc = 0L;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var totalBytes = GC.GetTotalAllocatedBytes();
            var memory = GC.GetGCMemoryInfo(GCKind.Any);
            var unusedBytes = memory.TotalCommittedBytes - (memory.HeapSizeBytes - memory.FragmentedBytes);
            var isIdle = totalBytes - bytesAtLastTick < MaxIdleBytes;
            var isWorthCollecting = unusedBytes > MinUnusedBytes || totalBytes - bytesAtLastGc > MaxUncollectedBytes;
            if (isIdle && isWorthCollecting)
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                TrimNativeHeap();
                bytesAtLastGc = totalBytes;
            }

            bytesAtLastTick = totalBytes;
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
