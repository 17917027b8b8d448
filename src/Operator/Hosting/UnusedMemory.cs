namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// Gives memory back once all is at rest. A commit that changes a thousand clusters leaves a heap of twice what it holds, and while little
/// more is allocated nothing makes the runtime collect it: it would count for as long as nothing happens.
/// </summary>
internal static class UnusedMemory
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Bytes allocated within an interval up to which all is at rest. One scrape of a thousand clusters' metrics takes a tenth of it, and a
    /// commit that changes them ten times as much.
    /// </summary>
    private const long Rest = 512 << 20;

    /// <summary>Bytes to give back for which a pause of a tenth of a second is worth it.</summary>
    private const long Worth = 48 << 20;

    /// <summary>
    /// Bytes allocated since the last time after which it is worth it in any case. What has become garbage long after it was made is not
    /// known before it is collected.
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
