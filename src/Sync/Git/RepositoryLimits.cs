using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Git;

/// <summary>What one repository may cost. Beyond a limit nothing of it changes, and the error names the limit.</summary>
public sealed record RepositoryLimits
{
    /// <summary>The rule of the finding about a file that is not read because of its size.</summary>
    public const string FileTooLargeRule = "file-too-large";

    /// <summary>The largest file that is checked for manifests or passed to Kustomize.</summary>
    internal const int MaxInspectedFileBytes = 16 * 1024 * 1024;

    /// <summary>The least memory with which git can work.</summary>
    private const long MinMemoryBytes = 64L * 1024 * 1024;

    /// <summary>YAML files that are read.</summary>
    public int MaxFiles { get; init; } = 10_000;

    /// <summary>Size of one of them; a larger one is a finding.</summary>
    public int MaxFileBytes { get; init; } = 1024 * 1024;

    /// <summary>Size of all of them together.</summary>
    public long MaxTotalBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Entries read in all, of every kind: small trees can be nested into one of billions of entries.</summary>
    public int MaxTreeEntries { get; init; } = 200_000;

    /// <summary>Folders within folders.</summary>
    public int MaxTreeDepth { get; init; } = 64;

    /// <summary>Bytes that one fetch may transfer, the first of all of them included.</summary>
    public long MaxFetchBytes { get; init; } = 512L * 1024 * 1024;

    /// <summary>Memory for each <c>git</c> or <c>kustomize</c> process. Git unpacks each file in memory.</summary>
    public long MaxMemoryBytes { get; init; } = 384L * 1024 * 1024;

    /// <summary>Up to which size of the mirror on disk pull requests are fetched into it. What is followed is fetched whatever it
    /// holds.</summary>
    public long MaxMirrorBytes { get; init; } = 1024L * 1024 * 1024;

    /// <summary>Commits read to find the one that last changed a file.</summary>
    public int MaxHistoryCommits { get; init; } = 50_000;

    /// <summary>
    /// Seconds of CPU time to parse the manifests of one revision. Its Kustomize builds get the same amount. A pull request gets a quarter.
    /// </summary>
    public int MaxReadSeconds { get; init; } = 60;

    /// <summary>The total size of the files that one reading inspects without keeping them, such as the inputs of builds.</summary>
    internal long MaxInspectedBytes => Math.Min(MaxTotalBytes, long.MaxValue / 4) * 4;

    /// <summary>Returns why a file of this size is not read. Null if it is read.</summary>
    public string? ExplainTooLarge(long bytes)
    {
        if (bytes <= MaxFileBytes)
        {
            return null;
        }

        var otherWays =
            bytes > new ReadingLimits().FileBytes
                ? "or name it in .gitopsignore"
                : "name it in .gitopsignore, or have the operator's configuration allow more (repositories.limits.maxFileBytes)";
        return $"the file has {bytes} bytes; at most {MaxFileBytes} are read. Split it, {otherWays}";
    }

    internal IEnumerable<string> Validate()
    {
        (string Name, long Value)[] limits =
        [
            ("maxFiles", MaxFiles),
            ("maxFileBytes", MaxFileBytes),
            ("maxTotalBytes", MaxTotalBytes),
            ("maxTreeEntries", MaxTreeEntries),
            ("maxTreeDepth", MaxTreeDepth),
            ("maxFetchBytes", MaxFetchBytes),
            ("maxMemoryBytes", MaxMemoryBytes),
            ("maxMirrorBytes", MaxMirrorBytes),
            ("maxHistoryCommits", MaxHistoryCommits),
            ("maxReadSeconds", MaxReadSeconds),
        ];
        return limits
            .Select(limit => (limit.Name, limit.Value, Least: limit.Name == "maxMemoryBytes" ? MinMemoryBytes : 1))
            .Where(limit => limit.Value < limit.Least)
            .Select(limit => $"limits.{limit.Name} is {limit.Value}; it must be at least {limit.Least}");
    }
}
