using GitOpsOperator.Specs.Processes;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Divides the operator's disk space and memory among its repositories.</summary>
internal sealed class RepositoryBudgets
{
    private const string MemoryOption = "limits.memoryBytes";
    private const long Mebibyte = 1024 * 1024;

    /// <summary>
    /// The heap size that the operator needs regardless of its repositories. It covers the runtime, responses from pods and temporary
    /// allocations.
    /// </summary>
    private const long BaseHeapBytes = 128 * Mebibyte;

    /// <summary>The minimum memory for Git. A typical Git process uses a few megabytes.</summary>
    private const long MinGitBytes = 16 * Mebibyte;

    private readonly SharedBudget _disk;

    /// <param name="memoryBytes">
    /// The combined memory limit of the operator and its child processes, or 0 to use the container's limit.
    /// </param>
    public RepositoryBudgets(IReadOnlyCollection<string> repositories, long memoryBytes)
    {
        var totalBytes = memoryBytes > 0 ? memoryBytes : GetContainerMemory();
        _disk = new("disk", "limits.diskBytes", long.MaxValue / 2, guaranteedFraction: 0.5, repositories);

        // The runtime limits the heap to 75% of the container's memory. Most of the memory budget is shared among all repositories, because
        // one repository often has most of the clusters.
        var heapBytes = Math.Max((totalBytes / 4 * 3) - BaseHeapBytes, totalBytes / 4);
        Memory = new("memory", MemoryOption, heapBytes, guaranteedFraction: 0.25, repositories);

        // Keep one eighth of the memory free, because a child process can grow between two measurements of its size.
        ChildMemory = new(totalBytes / 8 * 7, Math.Max(Memory.Share, MinGitBytes), MemoryOption);
    }

    /// <summary>The memory budget for manifests, clusters, statuses and pull requests.</summary>
    public SharedBudget Memory { get; }

    /// <summary>The combined memory limit of the operator and its child processes.</summary>
    public ChildMemory ChildMemory { get; }

    public RepositoryShare GetShare(string repository) => new(repository, _disk[repository], ChildMemory);

    /// <summary>
    /// Sets the disk budget from the size of the state directory. One sixteenth of the space is kept free for data that the budget does not
    /// track, such as Git indexes, merges and commits.
    /// </summary>
    public void LimitDisk(long bytes) => _disk.Bytes = bytes / 16 * 15;

    /// <summary>
    /// Derives the memory limit from the runtime's high-load threshold. The threshold is 90% of the container's limit, or of the machine's
    /// memory if the container has no limit.
    /// </summary>
    private static long GetContainerMemory() => GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes / 9 * 10;
}
