using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>The disk and the memory of the operator, shared out among its repositories.</summary>
internal sealed class RepositoryBudgets
{
    private const string MemoryOption = "limits.memoryBytes";
    private const long Mebibyte = 1024 * 1024;

    /// <summary>What the operator's heap needs whatever it follows: the runtime, answers of pods, a reading's garbage.</summary>
    private const long OwnBytes = 128 * Mebibyte;

    /// <summary>A usual call of git takes a few megabytes.</summary>
    private const long LeastForGit = 16 * Mebibyte;

    private readonly SharedBudget _disk;
    private readonly ChildMemory _children;

    /// <param name="memoryBytes">Of the operator and its children together. 0 for the limit of its container.</param>
    public RepositoryBudgets(IReadOnlyCollection<string> repositories, long memoryBytes)
    {
        var memory = memoryBytes > 0 ? memoryBytes : MemoryOfContainer();
        _disk = new("disk", "limits.diskBytes", long.MaxValue / 2, sharedPart: 0.5, repositories);

        // The runtime lets its heap have three quarters of a container. One repository often has most clusters, so most is the pool.
        Memory = new("memory", MemoryOption, Math.Max((memory / 4 * 3) - OwnBytes, memory / 4), sharedPart: 0.25, repositories);

        // The last eighth is for what a child takes between two measurements.
        _children = new(memory / 8 * 7, Math.Max(Memory.Share, LeastForGit), MemoryOption);
    }

    /// <summary>For documents, clusters, statuses and pull requests.</summary>
    public SharedBudget Memory { get; }

    public RepositoryShare ShareOf(string repository) => new(repository, _disk[repository], _children);

    /// <summary>Sets the size of the state directory. A sixteenth stays free for what is not reserved: indexes, merges, commits.</summary>
    public void LimitDisk(long bytes) => _disk.Bytes = bytes / 16 * 15;

    /// <summary>The runtime calls nine tenths of the container's limit high, or of the machine's memory where there is no limit.</summary>
    private static long MemoryOfContainer() => GC.GetGCMemoryInfo().HighMemoryLoadThresholdBytes / 9 * 10;
}
