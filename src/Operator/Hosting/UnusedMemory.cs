namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Returns unused memory to the operating system when the operator is idle. A commit that changes 1,000 clusters leaves a heap that is
/// twice the size of its live objects. An idle process allocates too little to trigger a garbage collection, so it would keep that memory
/// indefinitely.
/// </summary>
internal static class UnusedMemory
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The operator counts as idle if it allocates fewer bytes than this in one interval. A metrics scrape for 1,000 clusters allocates a
    /// tenth of this amount. A commit that changes those clusters allocates ten times this amount.
    /// </summary>
    private const long Rest = 512 << 20;

    /// <summary>The number of reclaimable bytes that justifies a collection pause of about 0.1 seconds.</summary>
    private const long Worth = 48 << 20;

    /// <summary>
    /// The number of allocated bytes after which an idle operator collects garbage regardless of the reclaimable amount. The runtime does
    /// not know that long-lived objects have become garbage until it collects them.
    /// </summary>
    private const long Much = 4L << 30;

    public static async Task GiveBackAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval);
        var before = GC.GetTotalAllocatedBytes();
        var collected = 0L;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            var allocated = GC.GetTotalAllocatedBytes();
            var known = GC.GetGCMemoryInfo(GCKind.Any);
            var unused = known.TotalCommittedBytes - (known.HeapSizeBytes - known.FragmentedBytes);
            if (allocated - before < Rest && (unused > Worth || allocated - collected > Much))
            {
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
                collected = allocated;
            }

            before = allocated;
        }
    }
}
